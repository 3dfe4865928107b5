// The keys of simulated applications. There are few in each slot, so that clients meet each other all the time.

import type { Dice } from '../random.ts';
import { APPLICATION_PREFIX, tagOf } from '../world/keys.ts';
import type { Group } from './catalog.ts';

const KEYS_PER_TYPE = 2;

/** The keys of a slot in one database. */
export interface DatabaseKeys {
  readonly slot: number;
  readonly all: readonly string[];
  /** The keys that mostly hold a type. */
  readonly byType: ReadonlyMap<Group, readonly string[]>;
}

/** The keys of a slot in all databases. */
export class SlotKeys {
  readonly slot: number;
  readonly all: readonly string[];
  /** A shard channel in the slot. */
  readonly channel: string;
  readonly byDatabase: readonly DatabaseKeys[];

  constructor(slot: number, types: readonly Group[], databases = 1) {
    this.slot = slot;
    this.byDatabase = Array.from({ length: databases }, (_, database) => {
      const keysOf = (type: string): string[] =>
        Array.from({ length: KEYS_PER_TYPE }, (_, i) => this.named(`${type}${i}`, database));
      const byType = new Map(types.map((type) => [type, keysOf(type)]));
      return { slot, byType, all: [...byType.values()].flat() };
    });
    this.all = this.byDatabase.flatMap(({ all }) => all);
    this.channel = this.named('news');
  }

  /** Those of one database. A run with one database draws nothing, so its seed keeps its meaning. */
  pick(dice: Dice): DatabaseKeys {
    return this.byDatabase.length === 1 ? this.byDatabase[0] : dice.pick(this.byDatabase);
  }

  /** A name in this slot. */
  named(name: string, database = 0): string {
    const prefix = database === 0 ? '' : `${database}:`;
    return `${APPLICATION_PREFIX}${prefix}${name}{${tagOf(this.slot)}}`;
  }
}
