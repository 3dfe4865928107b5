// Other addresses at which members were seen. The member is told about them in gossip entries about
// itself, which Redis and Valkey ignore. So two processes with one id find each other
// (duplicate-id.ts).

import { type GossipEntry, NodeFlag } from '@slotmesh/cluster-bus';
import type { NodeAddress, NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/** Remembers an address that was claimed in a member's name, or that the member has left. */
export function noteSighting(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  if (address.host !== '') context.sightings.set(node, { address, sinceMs: context.nowMs });
}

/** Adds the sighting of the receiver, if there is one, to a gossip section. */
export function addSightings(
  context: GossipContext,
  receiver: NodeIndex,
  entries: GossipEntry[],
): void {
  const { sightings, options, nowMs } = context;
  const sighting = sightings.get(receiver);
  if (sighting === undefined) return;
  if (nowMs - sighting.sinceMs > options.nodeTimeoutMs) sightings.delete(receiver);
  else entries.push(addressEntry(context, receiver, sighting.address));
}

/**
 * An entry that tells the receiver where this node knows its id to be. It goes to a process that
 * uses the id from another address.
 */
export function knownAddressEntry(context: GossipContext, node: NodeIndex): GossipEntry {
  const { topology } = context;
  return { ...addressEntry(context, node, topology.addressOf(node)), pongReceivedS: KNOWN_ADDRESS };
}

/** Marks such an entry, in the field for the time of the last PONG. */
const KNOWN_ADDRESS = 1;

/** Whether an entry about its receiver tells the known address, and not just a sighting. */
export function saysKnownAddress(entry: GossipEntry): boolean {
  return entry.pongReceivedS === KNOWN_ADDRESS;
}

/** A gossip entry that says only where a node is. */
export function addressEntry(
  { topology }: GossipContext,
  node: NodeIndex,
  { host, port, altPort, busPort }: NodeAddress,
): GossipEntry {
  const flags = topology.isReplica(node) ? NodeFlag.replica : NodeFlag.primary;
  const id = topology.idOf(node);
  return { node: id, flags, pingSentS: 0, pongReceivedS: 0, host, port, altPort, busPort };
}
