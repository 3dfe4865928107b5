// The part of S10 for key events. Where a single shard has notifications on, some numbers of messages.ts are not published. They are the
// names of keys that the publisher writes, so the subscriber gets them as events, in one order with the published numbers.

import { primaryOf } from '../../durable-writes/shards.ts';
import type { ExemptionName } from '../../history/exemptions.ts';
import { demand } from '../../join-runs/rules.ts';
import { stateOf } from '../../judge/key-state.ts';
import type { Dice } from '../../random.ts';
import { APPLICATION_PREFIX, tagOf } from '../../world/keys.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';
import type { Outages } from './outages.ts';

const CHANNEL = '__keyevent@0__:setrange';
const KEY_PREFIX = `${APPLICATION_PREFIX}event`;

/** A write that is not judged yet. */
interface Write {
  readonly key: string;
  readonly lossOf: () => ExemptionName | null;
  isReported: boolean;
}

export class KeyEvents {
  /** Empty if the run has no numbered events. */
  readonly channels: readonly string[];
  readonly #scene: Scene;
  readonly #outages: Outages;
  readonly #slot: number;
  readonly #dice: Dice;
  readonly #writes = new Map<number, Write>();

  constructor(scene: Scene, outages: Outages, slot: number) {
    const { singleShard, directives } = scene.world.options;
    this.channels = singleShard && directives?.['notify-keyspace-events'] ? [CHANNEL] : [];
    this.#scene = scene;
    this.#outages = outages;
    this.#slot = slot;
    this.#dice = scene.world.dice(`key events ${slot}`);
  }

  /** The command that makes a number an event. Null: the number is to be published. */
  commandFor(number: number): string[] | null {
    if (this.channels.length === 0 || this.#dice.chance(0.5)) return null;
    const key = this.#keyOf(number);
    this.#writes.set(number, {
      key,
      lossOf: this.#outages.watchLoss(this.#slot),
      isReported: false,
    });
    return ['SETRANGE', key, '0', 'x'];
  }

  #keyOf(number: number): string {
    return `${KEY_PREFIX}${number}{${tagOf(this.#slot)}}`;
  }

  /** The number in a message or an event. Null for an event of another key. */
  take(channel: string, text: string): number | null {
    if (channel !== CHANNEL) return Number(text);
    const number = Number.parseInt(text.slice(KEY_PREFIX.length), 10);
    if (text !== this.#keyOf(number)) return null;
    const write = this.#writes.get(number);
    if (write !== undefined) write.isReported = true;
    return number;
  }

  /** S9, in a cluster at rest: an event shows that its write has run, so the write has to stay, also without a reply. */
  judge(): void {
    const { world } = this.#scene;
    const primary = primaryOf(world, this.#slot) as SimulatedNode;
    const lost = [...this.#writes.values()].filter(
      ({ key, isReported }) => isReported && !this.#has(primary, key),
    );
    this.#writes.clear();
    for (const { key, lossOf } of lost) {
      const loss = lossOf();
      if (loss === null) demand('S9', `a subscriber has an event of ${key}, which the shard lacks`);
      else world.history.tally.excuse('S9', loss);
    }
  }

  /** For S3: whether a node has one of these writes that another node lacks. */
  isAhead(node: SimulatedNode, other: SimulatedNode): boolean {
    const writes = [...this.#writes.values()];
    return writes.some(({ key }) => this.#has(node, key) && !this.#has(other, key));
  }

  #has({ server: { keyspace } }: SimulatedNode, key: string): boolean {
    return stateOf({ keyspace, database: 0, slot: this.#slot }, key, 0).value.endsWith(' x');
  }
}
