// Counts of keys in all databases together.

import type { Database, Keyspace } from '@slotmesh/keyspace';

export function sumOver(keyspace: Keyspace, of: (database: Database) => number): number {
  return keyspace.databases.reduce((sum, database) => sum + of(database), 0);
}
