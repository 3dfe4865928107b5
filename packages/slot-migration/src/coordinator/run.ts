// What one run on a cluster consists of: access to the nodes, limits, progress, and the ways to stop it.

import { ClusterAccess } from './cluster-access.ts';
import { KeyMover } from './key-mover.ts';
import {
  type CoordinatorOptions,
  coordinatorOptionsOf,
  limitsOf,
  type MigrationLimits,
} from './limits.ts';
import { type MigrationProgress, ProgressMeter } from './progress.ts';
import type { MigrationParts } from './retry.ts';

/** How a migration has ended. */
export interface MigrationResult {
  /** `cancelled` and `timeLimit`: it has stopped before the end. `move` leaves no slot open then. */
  readonly outcome: 'done' | 'cancelled' | 'timeLimit';
  readonly progress: MigrationProgress;
}

/** The state that all steps of one migration or operation share. */
export class Run implements MigrationParts {
  readonly limits: MigrationLimits;
  readonly cluster: ClusterAccess;
  readonly meter: ProgressMeter;
  readonly keys: KeyMover;
  readonly note: (text: string) => void;
  #startMs = 0;
  #isCancelled = false;

  /** @throws PlanError `INVALID_NUMBER` for a wrong limit */
  constructor(given: CoordinatorOptions) {
    const options = coordinatorOptionsOf(given);
    this.limits = limitsOf(options);
    this.cluster = new ClusterAccess(options.seeds, this.limits.replyTimeoutMs);
    this.meter = new ProgressMeter(this.cluster, options.onProgress ?? (() => undefined));
    this.keys = new KeyMover(this.cluster, this.limits, this.meter);
    this.note = options.onNote ?? (() => undefined);
  }

  /** The time limit counts from the last answer of a node. */
  start(): void {
    this.#startMs = this.cluster.nowMs;
  }

  cancel(): void {
    this.#isCancelled = true;
  }

  readonly isStopped = (): boolean =>
    this.#isCancelled || this.cluster.nowMs - this.#startMs >= this.limits.timeLimitMs;

  /** `isFinished`: nothing is left to do. */
  result(isFinished: boolean = this.meter.progress.slotsLeft === 0): MigrationResult {
    const { progress } = this.meter;
    if (isFinished || !this.isStopped()) return { outcome: 'done', progress };
    return { outcome: this.#isCancelled ? 'cancelled' : 'timeLimit', progress };
  }
}
