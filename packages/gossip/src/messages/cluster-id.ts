// Keeps a cluster that has an id from merging with another.
//
// The id travels as a gossip entry about a node without an address, which Redis, Valkey and earlier releases skip. An extension would not
// do, because the first messages on a link have none.

import { type GossipEntry, NodeFlag, type PingMessage } from '@slotmesh/cluster-bus';
import { NO_NODE } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/** In the field of the host. */
const MARK = 'cluster-id';

export function clusterIdEntry(id: string): GossipEntry {
  const address = { host: MARK, port: 0, altPort: 0, busPort: 0 };
  return { node: id, flags: NodeFlag.noAddress, pingSentS: 0, pongReceivedS: 0, ...address };
}

/** For a message of an unknown node. One without an id is welcome only if it brings neither slots nor other nodes. */
export function isOfOtherCluster(
  { options: { clusterId }, topology }: GossipContext,
  { header, gossip }: PingMessage,
): boolean {
  if (clusterId === undefined) return false;
  const entry = gossip.find(({ host }) => host === MARK);
  if (entry !== undefined) return entry.node !== clusterId;
  if (clusterId === '') return false;
  const isUnknown = (id: string): boolean => id !== header.sender && topology.find(id) === NO_NODE;
  const bringsSlots = header.replicaOf ? isUnknown(header.replicaOf) : header.slots.count > 0;
  return bringsSlots || gossip.some(({ node }) => isUnknown(node));
}
