// The state of the cluster as this node sees it (`cluster_state` in CLUSTER INFO): ok if
// `decideAnswering` of the failover package lets it answer.
//
// After a restart, and after it was cut off with a minority, a primary waits before it calls the
// cluster ok. Other nodes need that time to tell it that it was replaced. It does not wait if no
// other node can have replaced it.

import type { Answering } from '@slotmesh/failover/internal';
import type { Millis } from '@slotmesh/machine';
import type { Topology } from '@slotmesh/topology';
import type { ClusterOptions } from './contract.ts';

export class ClusterState {
  /**
   * When the process started. If the saved table had no other node, there is nothing to wait for.
   */
  #restartedMs: Millis;
  /** When this node last had no majority. */
  #minorityMs: Millis = Number.NEGATIVE_INFINITY;
  /** What the table lacked at the last {@link update}; null = nothing. */
  downReason: 'minority' | 'slotNotServed' | null = null;

  /** `topology`: the table with which the node starts. */
  constructor(nowMs: Millis, topology: Topology) {
    this.#restartedMs = topology.size === 1 ? Number.NEGATIVE_INFINITY : nowMs;
  }

  /** A primary learns nothing while it loads its files. If the load has used up much of the wait, the wait begins again. */
  loaded(nowMs: Millis, topology: Topology, { writableDelayMs }: ClusterOptions): void {
    if (!Number.isFinite(this.#restartedMs) || writableDelayMs === 0) return;
    if (nowMs - this.#restartedMs < writableDelayMs / 2) return;
    this.#restartedMs = nowMs;
    topology.clusterState = 'fail';
    topology.revision++;
  }

  /** Computes the table's `clusterState`. Returns true if it changed. */
  update(
    nowMs: Millis,
    topology: Topology,
    options: ClusterOptions,
    answering: Answering,
  ): boolean {
    if (!answering.waitsAfterMinority) this.#minorityMs = Number.NEGATIVE_INFINITY;
    const isPrimary = topology.isPrimary(topology.self);
    const isRestarting = nowMs - this.#restartedMs < options.writableDelayMs;
    if (isPrimary && topology.clusterState === 'fail' && isRestarting) return false;
    this.downReason = answering.downReason;
    if (this.downReason === 'minority') this.#minorityMs = nowMs;
    const isOk = answering.mayAnswer;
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
