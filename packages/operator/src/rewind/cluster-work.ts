// Runs the tasks that a rewind shares with `restore`, over the rewind's connections and with its kinds of errors.

import { type ClusterTask, MigrationError } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import { isLive, type LiveNode } from '../admin/survey.ts';
import { ImportError } from '../import/errors.ts';
import type { Job } from '../import/job.ts';
import { ownersOfAll } from '../import/target.ts';
import type { Task } from '../import/tasks.ts';

/** A node has refused a write, because it is full. */
export class MemoryFull extends ImportError {}

/** `work` gets a fresh survey in which each slot has one primary. @throws Disruption, ImportError, a MigrationError that passes */
export function* onCluster<T>(
  { target }: Job,
  work: (cluster: ClusterAccess, primaries: LiveNode[], nodes: LiveNode[]) => ClusterTask<T>,
): Task<T> {
  const nodes = yield* target.nodes();
  const primaries = ownersOfAll(nodes, 'the cluster').filter(isLive);
  try {
    return yield* target.perform((cluster) => work(cluster, primaries, nodes.filter(isLive)));
  } catch (error) {
    if (!(error instanceof MigrationError) || error.isPassing) throw error;
    const Failure = error.code === 'TARGET_OUT_OF_MEMORY' ? MemoryFull : ImportError;
    throw new Failure('IMPORT_FAILED', error.message);
  }
}
