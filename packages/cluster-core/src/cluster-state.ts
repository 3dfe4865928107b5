// The state of the cluster as this node sees it (`cluster_state` in CLUSTER INFO): ok if a majority
// of the voters is reachable and, with cluster-require-full-coverage, all slots are served. A shard with
// durable writes needs no majority.
//
// After a restart, and after it was cut off with a minority, a primary waits before it calls the
// cluster ok. Other nodes need that time to tell it that it was replaced. It does not wait if no
// other node can have replaced it.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { Topology } from '@slotmesh/topology';
import type { ClusterOptions } from './contract.ts';

export class ClusterState {
  /**
   * When the process started. If the saved table had no other node, there is nothing to wait for.
   */
  readonly #restartedMs: Millis;
  /** When this node last had no majority. */
  #minorityMs: Millis = Number.NEGATIVE_INFINITY;
  /** What the table lacked at the last {@link update}; null = nothing. */
  downReason: 'minority' | 'slotNotServed' | null = null;
  /** False in a shard with durable writes. */
  needsMajority = true;

  /** `topology`: the table with which the node starts. */
  constructor(nowMs: Millis, topology: Topology) {
    this.#restartedMs = topology.size === 1 ? Number.NEGATIVE_INFINITY : nowMs;
  }

  /** Ends the wait that follows a time in the minority. */
  forgetMinority(): void {
    this.#minorityMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Computes the table's `clusterState`. Returns true if it changed. `mayServe`: whether this node
   * may serve the slots that its table says are its own.
   */
  update(nowMs: Millis, topology: Topology, options: ClusterOptions, mayServe: boolean): boolean {
    const isPrimary = topology.isPrimary(topology.self);
    const isRestarting = nowMs - this.#restartedMs < options.writableDelayMs;
    if (isPrimary && topology.clusterState === 'fail' && isRestarting) return false;
    const { voters, majority, reachableVoters, servedSlots } = topology.census;
    // A minority marks no owner as failed, so it cannot count on full coverage.
    const isExcused = !this.needsMajority && !options.requireFullCoverage;
    const hasMajority = reachableVoters >= majority || isExcused;
    const isCovered = !options.requireFullCoverage || servedSlots === SLOT_COUNT;
    // Without voters no node serves any slot yet: this is a new cluster, not a minority.
    const isMinority = !hasMajority && voters > 0;
    if (isMinority) this.#minorityMs = nowMs;
    this.downReason = isMinority ? 'minority' : isCovered || voters === 0 ? null : 'slotNotServed';
    const isOk = mayServe && hasMajority && isCovered;
    const state = isOk ? 'ok' : 'fail';
    if (state === topology.clusterState) return false;
    const { nodeTimeoutMs, rejoinDelayMsMin, rejoinDelayMsMax } = options;
    const rejoinMs = clamp(nodeTimeoutMs, rejoinDelayMsMin, rejoinDelayMsMax);
    if (isOk && isPrimary && nowMs - this.#minorityMs < rejoinMs) return false;
    topology.clusterState = state;
    topology.revision++;
    return true;
  }
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
