// The data that a recommended setup has beside those of its clients.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { bytesOf } from '../applications/line.ts';
import { countUp } from '../collections.ts';
import { primaryOf } from '../durable-writes/shards.ts';
import { firstFault, type Verdict } from '../invariants/invariant.ts';
import type { Story } from '../story.ts';
import { findKey } from '../world/element-reader.ts';
import { APPLICATION_PREFIX, tagOf } from '../world/keys.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { FULL_SIZE_BYTES } from '../world/slow-work.ts';
import type { Scene } from './scene.ts';

/** The `maxmemory` of a run with a full memory. */
export const FULL_MEMORY_BYTES: number = 3 * 1024 * 1024;
const BALLAST_KEYS = 16;
const FILLER_BYTES = 16 * 1024;
const SLOTS_PER_COMMAND = 2048;

function keyOf(name: string, slot: number): string {
  return `${APPLICATION_PREFIX}${name}{${tagOf(slot)}}`;
}

export class Filling {
  readonly #scene: Scene;
  readonly #kept: (readonly [key: string, slot: number])[] = [];

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Does nothing the second time. */
  *fill(): Story {
    const { world, slots } = this.#scene;
    if (this.#kept.length > 0) return;
    for (const slot of slots) yield* this.#addBallast(slot);
    if (world.options.fill === 'slots') yield* this.#fillSlots();
    if (world.options.fill === 'memory') yield* this.#fillMemory(slots[0]);
  }

  /** The values are random, so that a snapshot cannot compress them. */
  *#addBallast(slot: number): Story {
    const dice = this.#scene.world.dice('ballast');
    const codes = Array.from({ length: FULL_SIZE_BYTES / BALLAST_KEYS }, () =>
      dice.between(48, 122),
    );
    const keys = Array.from(
      { length: BALLAST_KEYS },
      (_, i) => [keyOf(`ballast${i}`, slot), slot] as const,
    );
    yield* this.#set(keys, String.fromCharCode(...codes));
  }

  *#fillSlots(): Story {
    for (let first = 0; first < SLOT_COUNT; first += SLOTS_PER_COMMAND) {
      const slots = Array.from({ length: SLOTS_PER_COMMAND }, (_, i) => first + i);
      yield* this.#set(
        slots.map((slot) => [keyOf('', slot), slot]),
        '1',
      );
    }
  }

  *#set(keys: readonly (readonly [string, number])[], value: string): Story {
    yield* this.#scene.insist([['MSET', ...keys.flatMap(([key]) => [key, value])]]);
    this.#kept.push(...keys);
  }

  /** A store refuses the last writes, and a cache evicts for them. Deleting one key then leaves the clients a little room. */
  *#fillMemory(slot: number): Story {
    const scene = this.#scene;
    const keys = Array.from({ length: FULL_MEMORY_BYTES / FILLER_BYTES }, (_, i) =>
      keyOf(`filler${i}`, slot),
    );
    const replies = yield* scene.insist(
      keys.map((key) => ['SETRANGE', key, `${FILLER_BYTES}`, 'x']),
    );
    if (replies.at(-1) instanceof ReplyError) countUp(scene.outcomes, 'full stores');
    yield* scene.insist([['DEL', keys[0]]]);
  }

  /** S6, in a cluster at rest. */
  verdict(): Verdict {
    const { world } = this.#scene;
    if (world.options.cache) return null;
    return firstFault(this.#kept, ([key, slot]) => {
      const { server, index } = primaryOf(world, slot) as SimulatedNode;
      return !findKey(server.keyspace.databases[0], slot, bytesOf(key)) && `${index} lacks ${key}`;
    });
  }
}
