// Which answers to PINGs extend the write lease of a primary.
//
// A voter still answers the PINGs of a primary that it has voted against. Such an answer must not
// extend the lease, or acknowledged writes are lost:
//
// 1. Primary A is paused. Its replica B asks for votes, and the voters C, D and E vote for B.
// 2. B wins. It cannot tell anyone yet, because its disk is slow or it is cut off.
// 3. A continues. C, D and E answer its PINGs, and A acknowledges writes.
// 4. The other nodes hear B. A's slots are B's now, and the writes of step 3 are gone.
//
// So a vote is in use until the primary's config epoch has reached the epoch of the vote. Time
// alone does not end it; see epoch-renewal.ts. Voters that run this package mark their answers
// meanwhile. For redis-server and Valkey see votes-against-us.ts.

import { type BusHeader, MessageFlag } from '@slotmesh/cluster-bus';
import { type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/** Whether a PONG on this node's own link extends the lease. */
export function countsForLease(context: GossipContext, header: BusHeader): boolean {
  const { topology, options, nowMs, voteWatch } = context;
  if (!options.lease) return true;
  if ((header.messageFlags & MessageFlag.leaseAware) !== 0) {
    return (header.messageFlags & MessageFlag.uncounted) === 0;
  }
  return voteWatch.isSafe(header.currentEpoch, topology, nowMs, options.nodeTimeoutMs);
}

/**
 * The flags of an answer to `node`; 0 = the answer extends its lease. `asked`: the header of the
 * PING that is answered, null if there was none.
 */
export function answerMarks(
  context: GossipContext,
  node: NodeIndex,
  asked: BusHeader | null,
): number {
  const { topology } = context;
  // The primary that this node replaced may still answer as well: see succession.ts.
  if (topology.succession !== null) return MessageFlag.uncounted;
  // This node may vote against it at any moment, without waiting for the lease to expire.
  if (topology.hasStatus(node, StatusBit.steppedDown)) return MessageFlag.uncounted;
  if (asked !== null && isReplaced(context, node, asked)) return MessageFlag.uncounted;
  // Both sides know that the slots of the vote are gone. Without a lease the node could never take new ones.
  if (asked?.slots.count === 0 && !topology.isVoter(node)) return 0;
  const isInUse =
    topology.configEpochOf(node) < topology.votedEpoch(node) && topology.isPrimary(node);
  return isInUse ? MessageFlag.uncounted | MessageFlag.votedAgainst : 0;
}

/**
 * Whether an unknown node claims slots of a member. A forgotten replica does after its promotion. No member takes that claim, so with a
 * lease the node would acknowledge writes beside the owner.
 */
export function claimsOwnedSlots({ topology }: GossipContext, asked: BusHeader): boolean {
  if ((asked.messageFlags & MessageFlag.leaseAware) === 0) return false;
  return [...topology.nodes()].some((owner) => topology.slotsOf(owner).intersects(asked.slots));
}

/**
 * Whether another primary has taken the slots of the asking one. The asking one does not know it
 * yet, for example after a pause, and would take writes until it hears it.
 */
function isReplaced({ topology }: GossipContext, node: NodeIndex, asked: BusHeader): boolean {
  if (topology.isVoter(node)) return false;
  // A loop over owners, not slots: this runs for every PING of a replica, whose header has the
  // slots of its primary.
  for (let i = 0; i < topology.indexLimit; i++) {
    const owner = i as NodeIndex;
    if (!topology.has(owner) || topology.configEpochOf(owner) <= asked.configEpoch) continue;
    if (topology.slotsOf(owner).intersects(asked.slots)) return true;
  }
  return false;
}
