// The keyspace, whose databases also have their older members.

import type { Collections } from '@slotmesh/collections';
import { MemoryDatabase } from '../memory-database.ts';
import { MemoryKeyspace } from '../memory-keyspace.ts';
import type { Shared } from '../shared.ts';

/** A `Keyspace` in the memory of this process. */
export class PublicKeyspace extends MemoryKeyspace {
  protected override createDatabase(
    number: number,
    slotCount: number,
    shared: Shared,
  ): MemoryDatabase {
    return new PublicDatabase(this.collections, number, slotCount, shared);
  }
}

class PublicDatabase extends MemoryDatabase {
  /** For the older constructors of `DatasetLoader` and `DatasetWriter`, which are given databases only. */
  readonly collections: Collections;

  constructor(collections: Collections, ...rest: ConstructorParameters<typeof MemoryDatabase>) {
    super(...rest);
    this.collections = collections;
  }

  get foundStructure(): null {
    return null;
  }

  setCompact(): never {
    throw removed('setCompact', 'setCollection');
  }

  setStructure(): never {
    throw removed('setStructure', 'createCollection');
  }

  changing(): never {
    throw removed('changing', 'foundCell');
  }
}

function removed(name: string, successor: string): Error {
  const message = `Database.${name} is not supported: use Database.${successor} with @slotmesh/collections`;
  return Object.assign(new Error(message), { code: 'REMOVED' });
}
