// The keyspace, whose databases also have their older members.

import { MemoryDatabase } from '../memory-database.ts';
import { MemoryKeyspace } from '../memory-keyspace.ts';
import type { Shared } from '../shared.ts';

/** A `Keyspace` in the memory of this process. */
export class PublicKeyspace extends MemoryKeyspace {
  /** `Server.keyspace` is an instance of the base class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: `this` may be a program's subclass, which keeps the usual test
    if (this !== PublicKeyspace) return super[Symbol.hasInstance](value);
    return value instanceof MemoryKeyspace;
  }

  protected override createDatabase(
    number: number,
    slotCount: number,
    shared: Shared,
  ): MemoryDatabase {
    return new PublicDatabase(number, slotCount, shared);
  }
}

class PublicDatabase extends MemoryDatabase {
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
