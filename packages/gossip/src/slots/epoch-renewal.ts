// Ends the state in which votes against this primary are in use (lease-answers.ts), if no replica
// has won by them. The primary takes a new, greater config epoch. A winner of the old votes would
// then claim the slots with a smaller epoch, and lose.
//
// The primary must wait until all of this holds:
//
// - No replica can win by these votes any more: candidates use votes for a limited time.
// - A replica that did win has lost its lease again. It may have taken writes for a node timeout
//   without being heard.
// - A majority of the voters answers. They would know a winner, and say so.

import { type BusHeader, MessageFlag } from '@slotmesh/cluster-bus';
import { CLOCK_RATE_SAFETY, type NodeIndex, voteValidityMs } from '@slotmesh/topology';
import { majorityAnsweredMs } from '../lease/majority.ts';
import type { GossipContext } from '../state/context.ts';
import { takeEpoch } from './config-epoch.ts';

/**
 * Notes whether the answer of a voter says that it has voted against this node. `sentMs`: when the
 * answered PING was sent.
 */
export function noteVoteAgainstUs(
  context: GossipContext,
  voter: NodeIndex,
  { messageFlags }: BusHeader,
  sentMs: number,
): void {
  const { votesAgainstUs, nowMs } = context;
  if ((messageFlags & MessageFlag.votedAgainst) === 0) {
    votesAgainstUs.delete(voter);
    return;
  }
  const known = votesAgainstUs.get(voter);
  if (known === undefined) votesAgainstUs.set(voter, { sinceMs: nowMs, sentMs });
  else known.sentMs = sentMs;
}

/** Takes a new config epoch when the conditions above hold. */
export function renewEpoch(context: GossipContext): void {
  const { topology, votesAgainstUs, dirty } = context;
  if (!topology.isVoter(topology.self) || context.hasSteppedDown) {
    votesAgainstUs.clear();
    return;
  }
  if (context.handover.count > 0) return;
  if (!isVoteObsolete(context) || !isMajorityReachable(context)) return;
  if (!takeEpoch(context, 1)) return;
  dirty.broadcast = true;
  votesAgainstUs.clear();
  context.notice({ kind: 'epochRenewed', configEpoch: topology.configEpochOf(topology.self) });
}

/** Whether a vote against this node is so old that no winner can still take writes by it. */
function isVoteObsolete({ topology, votesAgainstUs, options, nowMs }: GossipContext): boolean {
  const { nodeTimeoutMs } = options;
  const goodMs = (voteValidityMs(nodeTimeoutMs) + nodeTimeoutMs) / CLOCK_RATE_SAFETY;
  for (const [voter, { sinceMs, sentMs }] of votesAgainstUs) {
    if (nowMs - sentMs > nodeTimeoutMs || !topology.has(voter)) votesAgainstUs.delete(voter);
    else if (nowMs - sinceMs > goodMs && topology.isVoter(voter)) return true;
  }
  return false;
}

/** Whether a majority of the voters answers, whatever they say about votes. */
function isMajorityReachable({ topology, votesAgainstUs, options, nowMs }: GossipContext): boolean {
  const answeredMs = majorityAnsweredMs(topology, (voter) =>
    Math.max(topology.pingAnsweredMs(voter), votesAgainstUs.get(voter)?.sentMs ?? 0),
  );
  return answeredMs > nowMs - options.nodeTimeoutMs;
}
