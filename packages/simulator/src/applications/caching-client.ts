// A client with CLIENT TRACKING. It keeps what it has read until the node invalidates the key or the connection ends (C15).

import { type Reply, ReplyError } from '@slotmesh/resp';
import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import { meaningOf } from '../judge/replies.ts';
import type { Dice } from '../random.ts';
import { readsOf } from '../workload/catalog.ts';
import type { Step } from '../workload/operation.ts';
import type { Place } from '../world/contract.ts';
import { APPLICATION_PREFIX, databaseOf, selecting } from '../world/keys.ts';
import type { Line } from './line.ts';
import { redirectionIn } from './line.ts';
import type { Surroundings } from './surroundings.ts';

interface Entry {
  readonly line: Line;
  readonly read: Step;
  readonly reply: Reply;
  readonly atMs: number;
}

const READ_EVERY_MS = 100;
const REPLICA_CHANCE = 0.3;

export class CachingClient {
  readonly #parts: Surroundings;
  readonly #mode: readonly string[];
  /** By host and database. */
  readonly #lines = new Map<string, Line>();
  readonly #cache = new Map<string, Entry>();
  readonly #readsReplicas: boolean;

  constructor(parts: Surroundings, dice: Dice) {
    this.#parts = parts;
    this.#mode = dice.chance(0.25) ? ['BCAST', 'PREFIX', APPLICATION_PREFIX] : [];
    this.#readsReplicas = dice.chance(REPLICA_CHANCE);
    const { world, slots, model, timers } = parts;
    const pauseMs = (): number => dice.exponential(READ_EVERY_MS);
    timers.repeat(pauseMs, () => {
      const key = dice.pick(dice.pick(slots).keys.all);
      const [read] = readsOf(key, model.typeOf(key));
      if (!this.#cache.has(key)) this.#read(read, dice.pick(world.nodes).place, false);
    });
  }

  /** To be called when nothing is written any more, and invalidations have had time to arrive. */
  staleEntry(): Verdict {
    const { model, wallMs } = this.#parts;
    return firstFault(this.#cache.values(), ({ read, reply, line, atMs }) => {
      const cached = meaningOf(read.command, reply);
      const actual = meaningOf(read.command, model.call(read.words, wallMs(), 3));
      if (cached === actual) return null;
      return `${line.address} keeps ${cached} for ${read.words.join(' ')} since ${atMs} ms, and it is ${actual}`;
    });
  }

  #read(read: Step, place: Place, isAsk: boolean): void {
    const line = this.#lineTo(place, databaseOf(read.keys[0]));
    line.send([...(isAsk ? [['ASKING']] : []), read.words], (replies) => {
      const redirection = redirectionIn(replies ?? []);
      const reply = replies?.at(-1);
      if (redirection !== null && !isAsk) {
        this.#read(read, redirection.place, redirection.isAsk);
      } else if (reply !== undefined && !(reply instanceof ReplyError)) {
        this.#cache.set(read.keys[0], { line, read, reply, atMs: this.#parts.world.nowMs });
      }
    });
  }

  #lineTo(place: Place, database: number): Line {
    const name = `${place.host} ${database}`;
    const known = this.#lines.get(name);
    if (known?.isOpen) return known;
    const line: Line = this.#parts.connect(place, {
      pushed: ({ kind, items: [, keys] }) => {
        if (kind === 'invalidate') this.#forget(line, Array.isArray(keys) ? keys : null);
      },
      closed: () => this.#forget(line, null),
    });
    const tracking = ['CLIENT', 'TRACKING', 'ON', ...this.#mode];
    const greeting = [['HELLO', '3'], tracking, ...(this.#readsReplicas ? [['READONLY']] : [])];
    line.send([...greeting, ...selecting(database)], (replies) => {
      if (replies?.some((reply) => reply instanceof ReplyError)) line.leave();
    });
    this.#lines.set(name, line);
    return line;
  }

  /** `keys` null = all that were read on that connection. */
  #forget(line: Line, keys: readonly Reply[] | null): void {
    for (const [key, entry] of this.#cache) {
      if (entry.line === line && (keys?.includes(key) ?? true)) this.#cache.delete(key);
    }
  }
}
