// The epoch in which a replica of a failed primary asks for votes. A voter votes once in an epoch, so candidates that take the next
// epoch at the same moment split the votes, and usually none of them wins.
//
// So while several primaries are failing, the epochs are dealt out among the shards: with n voters, the shard whose slots come k-th
// uses only epochs that leave the remainder k when divided by n. A failover changes neither n nor k, so candidates need not agree on
// which primaries have failed, or on the current epoch. Voters accept the requests in any order (open-epochs.ts).

import type { Millis } from '@slotmesh/machine';
import { epochAfter, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { FailoverOptions } from './contract.ts';
import { electionRetryMs } from './limits.ts';

/** The epoch for an automatic failover of `topology.self`; null if none is left. */
export function electionEpoch(
  topology: Topology,
  options: FailoverOptions,
  nowMs: Millis,
): number | null {
  const primary = topology.primaryOf(topology.self);
  const voters = [...topology.nodes()].filter((node) => topology.isVoter(node));
  if (!sharesEpochs(topology, options, voters, nowMs)) return epochAfter(topology, 1);
  const { first } = topology.slotsOf(primary);
  const place = voters.filter((node) => topology.slotsOf(node).first < first).length;
  const next = (topology.currentEpoch + 1) % voters.length;
  const skipped = (place - next + voters.length) % voters.length;
  return epochAfter(topology, 1 + skipped) ?? epochAfter(topology, 1);
}

/** Whether other shards may hold elections now, and epochs may be skipped. */
function sharesEpochs(
  topology: Topology,
  { lease, nodeTimeoutMs }: FailoverOptions,
  voters: readonly NodeIndex[],
  nowMs: Millis,
): boolean {
  const primary = topology.primaryOf(topology.self);
  // Elections that fail for days must not use up epochs: a node that joins or returns follows only a limited jump.
  if (nowMs - topology.failTimeMs(primary) > electionRetryMs(nodeTimeoutMs)) return false;
  const isFailing = (node: NodeIndex): boolean => topology.isFail(node) || topology.isPfail(node);
  if (!voters.some((node) => node !== primary && isFailing(node))) return false;
  // After an epoch without a winner, the answers of redis-server and Valkey extend no lease for a while (votes-against-us.ts of gossip).
  const isAware = (node: NodeIndex): boolean => topology.hasStatus(node, StatusBit.leaseAware);
  return !lease || voters.every((node) => isFailing(node) || isAware(node));
}
