// Ends a cycle of replicas.
//
// 1. A is the primary and B its replica. A fails, and B is elected.
// 2. B fails. A returns with an old file, which says that A follows B; B returns with an old file,
//    which says that B follows A.
// 3. Each waits for a primary, and there is none. In Redis and Valkey this lasts until an operator
//    resets a node.
//
// Here the node with the smallest id in the cycle becomes a primary again. During a handover there
// may seem to be a cycle for a moment, because a node's messages arrive on two links. So the cycle
// must have lasted for a node timeout.

import { NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/**
 * Handles the claim of this replica's primary that it follows `above`, which follows this node
 * directly or through others.
 */
export function checkCycle(context: GossipContext, primary: NodeIndex, above: NodeIndex): void {
  const { replicationCycle, options, nowMs } = context;
  if (replicationCycle.primary !== primary) {
    replicationCycle.primary = primary;
    replicationCycle.sinceMs = nowMs;
    return;
  }
  if (nowMs - replicationCycle.sinceMs <= options.nodeTimeoutMs || !hasSmallestId(context, above))
    return;
  replicationCycle.primary = NO_NODE;
  context.news.push({ kind: 'replicationCycle' });
}

/**
 * Whether this node has the smallest id of the cycle: this node, its primary, and the chain from
 * `above` down to this node.
 */
function hasSmallestId({ topology, replicationCycle }: GossipContext, above: NodeIndex): boolean {
  const { self } = topology;
  const own = topology.idOf(self);
  if (topology.idOf(replicationCycle.primary) < own) return false;
  for (let node = above; node !== self; node = topology.primaryOf(node)) {
    if (topology.idOf(node) < own) return false;
  }
  return true;
}
