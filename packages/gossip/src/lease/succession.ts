// When a replica that was elected begins to count as a voter. If it did at once, there could be two
// majorities:
//
// 1. A, B and C are the primaries. All three vote for D, a replica of A.
// 2. The network is cut before A and B hear that D has won. C and D are on the other side.
// 3. A and B are two of three primaries, as they see it. So are C and D. Both sides would elect
//    replicas, in the same epoch, and take writes for the same slots.
//
// So D waits until A follows it, or until so many other voters know D that there is no majority
// without one of them. Meanwhile D does not vote, its answers extend no lease, and its own lease
// ends a node timeout after the election.

import type { GossipContext } from '../state/context.ts';
import { othersAnsweredMs } from './majority.ts';

/** Ends the wait if the condition above holds. */
export function watchSuccession({ topology, dirty }: GossipContext): void {
  const { succession, census } = topology;
  if (succession === null) return;
  // Without these there are fewer than a majority. With one voter there is no other one to ask.
  const needed = Math.min(census.voters - census.majority + 1, census.voters - 1);
  const isKnown = othersAnsweredMs(topology, needed) >= succession.sinceMs;
  if (!isKnown && !topology.isReplica(succession.predecessor)) return;
  topology.succession = null;
  // The predecessor may have voted in any epoch that is known by now.
  topology.lastVoteEpoch = topology.currentEpoch;
  dirty.save = true;
}
