// Finds and removes the staging keys without the id of a run. The tools of 0.7.0 write them, and so does a run without a mark.
//
// Nothing says whose such a key is, and a live run would publish the rest of a value whose beginning was deleted. So a run looks only in
// the slots of its own keys, and deletes only a key that has stopped growing.

import type { ClusterTask } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import { unlessForbidden } from './forbidden.ts';
import type { KeyCommand } from './key-commands.ts';
import { commandOn, type KeyName } from './key-scan.ts';
import { writerOf } from './slot-writer.ts';
import { stagingKeyOf } from './staging.ts';

/** A live run adds to its value, or renames it, many times in this period. */
const IDLE_MS = 2000;

/** A slot of one database. */
export type Place = Omit<KeyCommand, 'command'>;

/** Changes nothing. @throws MigrationError */
export function* sharedStagingKeys(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  places: readonly Place[],
): ClusterTask<KeyName[]> {
  const names = places.map(({ slot, database }) => ({ database, key: stagingKeyOf(slot) }));
  if (names.length === 0) return [];
  const lookup = writerOf(cluster, primaries)(names.map((name) => commandOn(['EXISTS'], name)));
  const replies = yield* unlessForbidden(lookup, []);
  return names.filter((_, i) => replies[i] === 1);
}

/** @throws MigrationError */
export function* removeIdle(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  names: readonly KeyName[],
): ClusterTask<void> {
  if (names.length === 0) return;
  const send = writerOf(cluster, primaries);
  const sizes = () =>
    unlessForbidden(send(names.map((name) => commandOn(['MEMORY', 'USAGE'], name))), []);
  const before = yield* sizes();
  yield* cluster.wait(IDLE_MS);
  const after = yield* sizes();
  const idle = names.filter((_, i) => after[i] !== null && after[i] === before[i]);
  yield* send(idle.map((name) => commandOn(['UNLINK'], name)));
}
