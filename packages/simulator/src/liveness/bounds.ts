// How long a cluster may take: the time limits of the safety rules, plus the delays of the simulated network, clocks and disks.
// All in virtual ms.

import { recoveryWaitMsMax } from '@slotmesh/cluster-core';
import type { RecordedWorld } from '../history/history.ts';
import type { SimulationOptions } from '../options.ts';
import { isSamePlace, knows } from '../tables.ts';
import type { World } from '../world/contract.ts';

/** L1: from the end of the last fault until all tables agree. */
export function convergenceBoundMs(options: SimulationOptions): number {
  const { nodeTimeoutMs } = options.cluster;
  // Delays that the rules impose: after a rejoin, after a start, and for a handshake.
  const waitsMs = 5000 + 2000 + Math.max(nodeTimeoutMs, 1000);
  // Replicas add to it: a primary that has lost its data waits for them, and elections may be in progress.
  const failoverMs = recoveryWaitMsMax(nodeTimeoutMs) + 4 * Math.max(nodeTimeoutMs, 1000);
  return slowest(options, 2.5 * nodeTimeoutMs + waitsMs + failoverMs);
}

/**
 * Added to L1 if nodes have wrong addresses of each other. Gossip changes the address of a node only after the node looks like
 * failing. By then it may be marked as failed, and a primary stays so for a while.
 */
export function rediscoveryMs({ nodes, options }: World): number {
  const isAnyLost = nodes.some((node) => {
    return nodes.some((other) => {
      if (other === node || !knows(node, other)) return false;
      const { topology } = node;
      return !isSamePlace(topology.addressOf(topology.find(other.id)), other.place);
    });
  });
  return isAnyLost ? slowest(options, 3 * options.cluster.nodeTimeoutMs) : 0;
}

/**
 * Added to L1 while a primary waits that has started without its data, and with a longer node timeout than that of the run. D7
 * demands the whole wait, also if the timeout is shortened meanwhile.
 */
export function longerRecoveryMs({ history, options, nowMs }: RecordedWorld): number {
  const usualMs = recoveryWaitMsMax(options.cluster.nodeTimeoutMs);
  let longerMs = 0;
  for (const [node, { atMs, nodeTimeoutMs }] of history.stepDowns) {
    if (!node.isUp || !node.core.hasSteppedDown) continue;
    const extraMs = (recoveryWaitMsMax(nodeTimeoutMs) - usualMs) / options.clockRate.min;
    longerMs = Math.max(longerMs, Math.ceil(extraMs - (nowMs - atMs)));
  }
  return longerMs;
}

/** L6: from the first MEET until all nodes know each other. */
export function formationBoundMs(options: SimulationOptions): number {
  const { nodeTimeoutMs } = options.cluster;
  // One handshake may be cut for two node timeouts, and the tool repeats it afterwards.
  const cutMs = 2 * nodeTimeoutMs + 2 * Math.max(nodeTimeoutMs, 1000) + 1000;
  return slowest(options, 2 * nodeTimeoutMs + 7000 + options.nodes * 100 + cutMs);
}

/** From agreement about the roles until every replica has the data of its primary. */
export function replicationBoundMs(options: SimulationOptions): number {
  const { machine } = options.replication;
  const { timeoutMs = 60_000, disklessSyncDelayMs = 5000 } = machine;
  // A half-open link has to time out, a refused synchronization is retried, and two snapshots may follow each other.
  return slowest(options, 2 * timeoutMs + 2 * disklessSyncDelayMs + 20_000);
}

/** Q6: from agreement until primaries without replicas have some again. The replicas may move one after the other. */
export function migrationBoundMs({ nodes, options }: World): number {
  return slowest(options, nodes.length * 7000 + 2 * options.cluster.nodeTimeoutMs);
}

/** L7: until a migration of slots has ended. A target waits for a minute for a source that has gone. */
export function slotMigrationBoundMs(options: SimulationOptions): number {
  return slowest(options, 70_000 + 4 * options.cluster.nodeTimeoutMs);
}

/** How long the tables must stay equal once they agree. */
export function restMs(options: SimulationOptions): number {
  return slowest(options, 2 * options.cluster.nodeTimeoutMs);
}

/** Extends a time limit by slow clocks, and by messages and saves in progress. */
export function slowest({ clockRate, delay, disk }: SimulationOptions, forMs: number): number {
  const roundTripMs = 2 * (delay.minMs + 6 * delay.meanMs);
  const saveMs = disk.minMs + 6 * disk.meanMs;
  return Math.ceil(forMs / clockRate.min + 4 * (roundTripMs + saveMs));
}

/** A server tries to save its table again after this time at the latest. */
export const SAVE_RETRY_MS = 10_000;
