// Carries out migrations of slots with commands that every server of Redis Cluster has.

import type { ClusterView } from '../plan/cluster-view.ts';
import type { FixOptions } from '../plan/fix.ts';
import type { SlotMetric } from '../plan/slot-load.ts';
import type { CoordinatorOptions } from './limits.ts';
import { moveAll } from './moves.ts';
import { repairCluster, viewsWithEveryCount } from './repair.ts';
import { type MigrationResult, Run } from './run.ts';
import { readSlotLoads } from './slot-loads.ts';
import type { SlotMove } from './slot-move.ts';
import type { ClusterTask } from './task.ts';

/**
 * Moves slots between the primaries of a cluster while clients use them.
 *
 * It has no connections and no clock. Each method returns a {@link ClusterTask}, which yields what to send and when to
 * wait. Run one task at a time, and one coordinator per cluster.
 *
 * It keeps nothing that would have to be saved: the open slots of the cluster tell where a migration has stopped. Every
 * migration first finishes or closes the slots that an earlier one has left open, whatever its plan was.
 */
export class MigrationCoordinator {
  readonly #run: Run;

  /** @throws PlanError `INVALID_NUMBER` for a wrong limit */
  constructor(options: CoordinatorOptions) {
    this.#run = new Run(options);
  }

  /**
   * Reads what `planFix` needs: the views of all primaries that answer, with the number of their keys in questionable slots
   * and in slots of other nodes.
   */
  *readViews(): ClusterTask<ClusterView[]> {
    const { cluster } = this.#run;
    yield* cluster.look();
    return yield* viewsWithEveryCount(cluster);
  }

  /**
   * Reads the loads for `planRebalance`: the keys of every slot, and the bytes if all primaries tell them (Redis from 8.2
   * on).
   */
  *readLoads(): ClusterTask<Partial<Record<SlotMetric, Float64Array>>> {
    const { cluster } = this.#run;
    yield* cluster.look();
    return yield* readSlotLoads(cluster);
  }

  /**
   * Moves slots, in the order of the steps: atomically between two nodes that have the same kind of atomic migration, and
   * otherwise key by key. The target first gets the function libraries that it lacks.
   *
   * Slots that are at their destination already are left out, and so are slots that an interrupted migration was moving
   * elsewhere: it is finished instead.
   * @throws MigrationError
   */
  *move(steps: readonly SlotMove[]): ClusterTask<MigrationResult> {
    yield* this.#start();
    yield* moveAll(this.#run, steps);
    return this.#run.result();
  }

  /**
   * Repairs the cluster as `planFix` proposes. Plans again after each error that passes, because the cluster has changed
   * by then.
   * @throws MigrationError
   */
  *fix(options: FixOptions = {}): ClusterTask<MigrationResult> {
    yield* this.#start();
    yield* repairCluster(this.#run, options);
    return this.#run.result();
  }

  /**
   * Stops `move` after the current batch of keys, and `fix` after the current step. An atomic migration is cancelled. Open
   * slots without keys on the target go back to the source, and the others are finished. To stop at once, end the task: the
   * next one closes the slots.
   */
  cancel(): void {
    this.#run.cancel();
  }

  *#start(): ClusterTask<void> {
    yield* this.#run.cluster.look();
    this.#run.start();
  }
}
