// Repeats work that fails for reasons that pass by themselves.

import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import type { KeyMover } from './key-mover.ts';
import type { MigrationLimits } from './limits.ts';
import type { ProgressMeter } from './progress.ts';
import type { ClusterTask } from './task.ts';

/** What all parts of a migration share. */
export interface MigrationParts {
  readonly cluster: ClusterAccess;
  readonly limits: MigrationLimits;
  readonly meter: ProgressMeter;
  readonly keys: KeyMover;
  /** Whether the run was cancelled, or has reached its time limit. */
  readonly isStopped: () => boolean;
  readonly note: (text: string) => void;
  /** A refused atomic migration is an error. A failover can lose keys that move one by one. */
  readonly isAtomicOnly?: boolean;
}

const RETRY_DELAY_MS = 250;
const POLL_DELAY_MS_MIN = 10;

/** How long to wait before the next poll, after `waitedMs` of polling. A short wait is noticed soon, and a long one costs little. */
export function pollDelayMs(waitedMs: number): number {
  return Math.min(Math.max(waitedMs / 8, POLL_DELAY_MS_MIN), 2 * RETRY_DELAY_MS);
}

/**
 * Runs `work` until it succeeds. Before each further attempt, looks at the cluster again: a replica may have replaced one
 * of the nodes. So `work` has to begin with the state of the cluster, and must not rely on what an earlier attempt did.
 * Work that closes slots has to continue after the run was stopped. Other work passes `givesUp`.
 * @throws MigrationError if the error does not pass by itself, no key has moved for `patienceMs`, or `givesUp` returns true
 */
export function* retry<T>(
  parts: MigrationParts,
  work: () => ClusterTask<T>,
  givesUp: () => boolean = () => false,
): ClusterTask<T> {
  const { cluster, limits, meter } = parts;
  let failingSinceMs: number | null = null;
  let { keysDone } = meter.progress;
  while (true) {
    try {
      if (failingSinceMs !== null) yield* cluster.look();
      return yield* work();
    } catch (error) {
      if (!(error instanceof MigrationError && error.isPassing) || givesUp()) throw error;
      const hasMoved = meter.progress.keysDone > keysDone;
      keysDone = meter.progress.keysDone;
      if (failingSinceMs === null || hasMoved) failingSinceMs = cluster.nowMs;
      if (cluster.nowMs - failingSinceMs >= limits.patienceMs) throw error;
      meter.failed(error.message);
      yield* cluster.wait(RETRY_DELAY_MS);
    }
  }
}
