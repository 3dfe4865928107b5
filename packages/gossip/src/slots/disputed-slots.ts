// Slots of this node that other nodes attribute to an owner that this node has not heard yet.
//
// 1. A is away for a long time, and B wins its slots.
// 2. A returns. C tells it that the slots are B's.
// 3. A has not heard B. It keeps the slots in its table, but serves nothing until it hears B or has
//    missed B for a node timeout.
//
// See `onUpdate` in slot-claim.ts for the reason to keep the slots in step 3.

import type { NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/**
 * Whether this node still waits to hear a node for the first time. It waits for a node timeout,
 * from the moment when it learned of the node or could first ask it.
 */
export function isFirstContactPending(context: GossipContext, node: NodeIndex): boolean {
  const { topology, links, options, nowMs } = context;
  if (topology.dataReceivedMs(node) !== 0) return false;
  const link = topology.outboundLink(node);
  const askedMs = links.isUp(link) ? links.pingSentMs(link) : 0;
  const sinceMs = Math.max(topology.createdMs(node), askedMs, context.listensSinceMs ?? 0);
  return nowMs - sinceMs <= options.nodeTimeoutMs;
}

/** Notes that an owner that was not heard yet is said to have slots of this node. */
export function addDispute({ disputes, dirty }: GossipContext, owner: NodeIndex): void {
  disputes.add(owner);
  dirty.state = true;
}

/** Whether any slots are disputed. A dispute ends when its owner is heard or missed. */
export function hasDisputedSlots(context: GossipContext): boolean {
  const { topology, disputes } = context;
  for (const owner of disputes) {
    if (!topology.has(owner) || !isFirstContactPending(context, owner)) disputes.delete(owner);
  }
  return disputes.size > 0;
}
