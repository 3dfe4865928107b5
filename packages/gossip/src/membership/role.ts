// Whether a node is a primary or a replica, and of which primary. The node's own word counts,
// unless the message is older than what the node has said since on its other link.

import { type BusHeader, MessageFlag, NodeFlag } from '@slotmesh/cluster-bus';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { followInOpenSlots } from './open-slots.ts';
import { checkCycle } from './replication-cycle.ts';

/**
 * Whether a message was written before the sender got the config epoch that this node knows.
 * A node sends on two links, and their messages may overtake each other. A node's current epoch is
 * never below its own config epoch, so a header with a smaller one is older.
 *
 * A promoted replica has its new current epoch at once, but calls itself a replica until it has saved
 * its claim. With durable writes its flag shows that it is a primary already. Otherwise such a message
 * gives the sender's slots to a primary with a smaller config epoch. An operator can bring that about
 * too, so the message counts as stale only for a node timeout after the promotion.
 */
export function isStaleConfig(
  context: GossipContext,
  sender: NodeIndex,
  header: BusHeader,
): boolean {
  const { topology } = context;
  const knownEpoch = topology.configEpochOf(sender);
  if (header.currentEpoch < knownEpoch) return true;
  if (header.replicaOf === null || header.configEpoch >= knownEpoch) return false;
  if (!topology.isVoter(sender)) return false;
  if ((header.messageFlags & MessageFlag.durableWrites) !== 0) return true;
  const promotedMs = context.promotedMs.get(sender) ?? Number.NEGATIVE_INFINITY;
  if (context.nowMs - promotedMs > context.options.nodeTimeoutMs) return false;
  return header.slots.intersection(topology.slotsOf(sender)).count > 0;
}

/** Takes over flags that a node may set about itself at any time. */
export function copyFlags(context: GossipContext, sender: NodeIndex, header: BusHeader): void {
  const { topology } = context;
  const { flags } = header;
  topology.setStatus(sender, StatusBit.noFailover, (flags & NodeFlag.noFailover) !== 0);
  topology.setStatus(sender, StatusBit.myPrimaryFail, (flags & NodeFlag.myPrimaryFail) !== 0);
}

/** Takes over the sender's role. */
export function updateRole(context: GossipContext, sender: NodeIndex, header: BusHeader): void {
  const { topology, dirty } = context;
  if (header.replicaOf === null) {
    if (topology.isReplica(sender)) {
      becomePrimary(context, sender);
      // The epoch that it told as a replica was its primary's.
      topology.setConfigEpoch(sender, header.configEpoch);
      // After CLUSTER RESET it knows nobody, so it sends no extension with its new shard id.
      if (header.slots.count === 0) topology.setShardId(sender, '');
    }
    return;
  }
  const primary = topology.find(header.replicaOf);
  if (topology.isPrimary(sender)) {
    topology.setStatus(sender, StatusBit.migrateTo, false);
    topology.setReplicaOf(sender, NO_NODE);
    dirty.save = true;
    dirty.state = true;
  }
  if (primary === NO_NODE || primary === sender || topology.primaryOf(sender) === primary) return;
  if (!breakCycle(context, sender, primary, header)) {
    checkCycle(context, sender, primary);
    return;
  }
  context.endCycle(sender);
  topology.setReplicaOf(sender, primary);
  followInOpenSlots(topology, sender, primary);
  dirty.save = true;
}

/** Makes a node a primary in the table. A former replica shows that its shard can have replicas. */
export function becomePrimary(context: GossipContext, node: NodeIndex): void {
  const { topology, dirty } = context;
  if (topology.primaryOf(node) !== NO_NODE) topology.setStatus(node, StatusBit.migrateTo, true);
  context.endCycle(node);
  context.promotedMs.set(node, context.nowMs);
  topology.setPrimary(node);
  dirty.save = true;
  dirty.state = true;
}

/**
 * Keeps the table free of cycles when the sender says that it follows `primary`. Returns false if
 * this node itself would have to become a primary: other nodes do not decide that.
 *
 * 1. A is a primary, and B follows A.
 * 2. B takes over, and A follows B.
 * 3. This node hears A first. In its table B still follows A, so B must have become a primary.
 *
 * In a longer cycle the primary of the node that follows the sender is unknown from now on. In step
 * 3 A also tells the config epoch of B, if B has slots. It marks older messages of B, which still
 * say that B is a replica, as outdated.
 */
function breakCycle(
  context: GossipContext,
  sender: NodeIndex,
  primary: NodeIndex,
  { slots, configEpoch }: BusHeader,
): boolean {
  const { topology } = context;
  for (let above = primary; above !== NO_NODE; above = topology.primaryOf(above)) {
    if (topology.primaryOf(above) !== sender) continue;
    if (above === topology.self) return false;
    if (above === primary) {
      becomePrimary(context, above);
      if (slots.count > 0 && configEpoch > topology.configEpochOf(above)) {
        topology.setConfigEpoch(above, configEpoch);
      }
    } else topology.setReplicaOf(above, NO_NODE);
    return true;
  }
  return true;
}
