// Hot path: per packet. Only a primary announces its slots. A node that is cut off from the successor of a failed primary would leave
// the slots with the failed one for as long as the cut lasts: it would stop serving, or send clients there. Its gossip shows that, and
// any member that knows the successor answers with an UPDATE.

import { type GossipEntry, NodeFlag, type PingMessage } from '@slotmesh/cluster-bus';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import { isOfSameShard } from '../membership/open-slots.ts';
import { Agreement } from '../state/agreements.ts';
import type { GossipContext } from '../state/context.ts';
import { sendUpdate } from './slot-claim.ts';

const FAILED_PRIMARY: number = NodeFlag.primary | NodeFlag.fail;

/** Sends at most one UPDATE. The entries have a random order, so each successor gets its turn. */
export function tellOfSuccessor(
  context: GossipContext,
  peer: NodeIndex,
  { header, gossip }: PingMessage,
): void {
  const { topology, agreements } = context;
  // An entry does not say whether its node has slots. The digest covers that, and so does the state of the cluster.
  const mayLackNews = agreements.readsDigests(peer)
    ? agreements.with(peer) !== Agreement.full
    : header.clusterState === 'fail';
  if (!mayLackNews) return;
  for (let i = 0; i < gossip.length; i++) {
    if ((gossip[i].flags & FAILED_PRIMARY) !== FAILED_PRIMARY) continue;
    const successor = successorOf(topology, gossip[i]);
    if (successor === NO_NODE || successor === peer || successor === topology.self) continue;
    sendUpdate(context, peer, successor);
    return;
  }
}

/** The owner of the slots of this node's shard, or {@link NO_NODE} if the node is the owner itself. */
function successorOf(topology: Topology, entry: GossipEntry): NodeIndex {
  const former = topology.find(entry.node);
  if (former === NO_NODE || topology.isVoter(former)) return NO_NODE;
  for (const node of topology.nodes()) {
    if (!topology.isVoter(node)) continue;
    if (node === topology.primaryOf(former) || isOfSameShard(topology, former, node)) return node;
  }
  return NO_NODE;
}
