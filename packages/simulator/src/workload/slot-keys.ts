// The keys of simulated applications. There are few in each slot, so that clients meet each other all the time.

import type { CommandGroup } from '@slotmesh/command-table';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { APPLICATION_PREFIX } from '../world/keys.ts';

const KEYS_PER_TYPE = 2;

export class SlotKeys {
  readonly slot: number;
  readonly all: readonly string[];
  /** A shard channel in the slot. */
  readonly channel: string;
  readonly #byType: ReadonlyMap<CommandGroup, readonly string[]>;
  readonly #tag: string;

  constructor(slot: number, types: readonly CommandGroup[]) {
    this.slot = slot;
    this.#tag = `{${keyForSlot(slot)}}`;
    const keysOf = (type: string): string[] =>
      Array.from({ length: KEYS_PER_TYPE }, (_, i) => this.named(`${type}${i}`));
    this.#byType = new Map(types.map((type) => [type, keysOf(type)]));
    this.all = [...this.#byType.values()].flat();
    this.channel = this.named('news');
  }

  /** The keys that mostly hold this type; all keys for a group without a type. */
  of(group: CommandGroup): readonly string[] {
    return this.#byType.get(group) ?? this.all;
  }

  /** A name in this slot. */
  named(name: string): string {
    return `${APPLICATION_PREFIX}${name}${this.#tag}`;
  }
}
