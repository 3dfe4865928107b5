/** The members that a database had in 0.1.0. Programs also reach the databases of a server, so every database has them. */
export class RetiredMembers {
  /** @deprecated Use `foundCell`. */
  get foundStructure(): null {
    return null;
  }

  /** @deprecated Use `setCollection`. */
  setCompact(): never {
    throw removed('setCompact', 'setCollection');
  }

  /** @deprecated Use `createCollection`. */
  setStructure(): never {
    throw removed('setStructure', 'createCollection');
  }

  /** @deprecated Use `foundCell`. */
  changing(): never {
    throw removed('changing', 'foundCell');
  }
}

function removed(name: string, successor: string): Error {
  const message = `Database.${name} is not supported: use Database.${successor} with @slotmesh/collections`;
  return Object.assign(new Error(message), { code: 'REMOVED' });
}
