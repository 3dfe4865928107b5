// Counts of keys in all databases together.

import type { Database, Keyspace } from '@slotmesh/keyspace';

export function sumOver(keyspace: Keyspace, of: (database: Database) => number): number {
  let sum = 0;
  for (const database of keyspace.databases) sum += of(database);
  return sum;
}
