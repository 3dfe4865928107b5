// The keys of simulated applications. There are few in each slot, so that clients meet each other all the time.

import type { CommandGroup } from '@slotmesh/command-table';
import { keyForSlot } from '@slotmesh/crc16-slots';
import type { Dice } from '../random.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';

const KEYS_PER_TYPE = 2;

/** The keys of a slot in one database. */
export class DatabaseKeys {
  readonly slot: number;
  readonly all: readonly string[];
  readonly #byType: ReadonlyMap<CommandGroup, readonly string[]>;
  readonly #prefix: string;
  readonly #tag: string;

  constructor(slot: number, types: readonly CommandGroup[], database = 0) {
    this.slot = slot;
    this.#prefix = database === 0 ? APPLICATION_PREFIX : `${APPLICATION_PREFIX}${database}:`;
    this.#tag = `{${keyForSlot(slot)}}`;
    const keysOf = (type: string): string[] =>
      Array.from({ length: KEYS_PER_TYPE }, (_, i) => this.named(`${type}${i}`));
    this.#byType = new Map(types.map((type) => [type, keysOf(type)]));
    this.all = [...this.#byType.values()].flat();
  }

  /** The keys that mostly hold this type; all keys for a group without a type. */
  of(group: CommandGroup): readonly string[] {
    return this.#byType.get(group) ?? this.all;
  }

  /** A name in this slot. */
  named(name: string): string {
    return `${this.#prefix}${name}${this.#tag}`;
  }
}

/** The keys of a slot in all databases. */
export class SlotKeys {
  readonly slot: number;
  readonly all: readonly string[];
  /** A shard channel in the slot. */
  readonly channel: string;
  readonly byDatabase: readonly DatabaseKeys[];

  constructor(slot: number, types: readonly CommandGroup[], databases = 1) {
    this.slot = slot;
    this.byDatabase = Array.from({ length: databases }, (_, i) => new DatabaseKeys(slot, types, i));
    this.all = this.byDatabase.flatMap(({ all }) => all);
    this.channel = this.named('news');
  }

  /** Those of one database. A run with one database draws nothing, so its seed keeps its meaning. */
  pick(dice: Dice): DatabaseKeys {
    return this.byDatabase.length === 1 ? this.byDatabase[0] : dice.pick(this.byDatabase);
  }

  /** A name in this slot, in database 0. */
  named(name: string): string {
    return this.byDatabase[0].named(name);
  }
}
