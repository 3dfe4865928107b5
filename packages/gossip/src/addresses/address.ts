// Node addresses: how this node learns its own address, how it notices that another node has moved,
// and what it does when another node answers at a known address.

import type { BusHeader } from '@slotmesh/cluster-bus';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
} from '@slotmesh/topology';
import { noteMove } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';

const NOWHERE: NodeAddress = { host: '', port: 0, altPort: 0, busPort: 0 };
const FORMER_ADDRESSES_MAX = 16;

/** The address at which the sender of a message listens. `host` is '' if it is unknown. */
export function announcedAddress(
  { links }: GossipContext,
  link: LinkId,
  { host, port, altPort, busPort }: BusHeader,
): NodeAddress {
  return { host: host === '' ? links.remoteHost(link) : host, port, altPort, busPort };
}

export function sameAddress(a: NodeAddress, b: NodeAddress): boolean {
  return samePlace(a, b) && a.altPort === b.altPort;
}

/** Whether both addresses lead to the same bus port. The second client port does not matter. */
export function samePlace(a: NodeAddress, b: NodeAddress): boolean {
  return a.host === b.host && a.port === b.port && a.busPort === b.busPort;
}

/** Remembers an address that a member may have left, because another member may get it. */
export function noteFormerAddress({ topology }: GossipContext, address: NodeAddress): void {
  if (address.host === '') return;
  const others = topology.formerAddresses.filter((one) => !samePlace(one, address));
  topology.formerAddresses = [{ ...address }, ...others].slice(0, FORMER_ADDRESSES_MAX);
}

/**
 * Updates a member's address from a PING: the announced host, or else the host that the link comes
 * from.
 * A link that the member opened shows where the member is now. This node's own link to the member
 * leads to the known address, so nothing can be learned from it.
 */
export function updateAddress(
  context: GossipContext,
  node: NodeIndex,
  link: LinkId,
  header: BusHeader,
): void {
  const { topology } = context;
  if (link === topology.outboundLink(node)) return;
  const address = announcedAddress(context, link, header);
  if (address.host === '') return;
  const former = topology.addressOf(node);
  if (!samePlace(former, address)) noteMove(context, node, former);
  moveNode(context, node, address);
}

/**
 * Changes a node's address in the table. If the bus port is elsewhere now, the old link is dropped
 * and the next tick connects to the new address.
 */
export function moveNode(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  const { topology, dirty } = context;
  const former = topology.addressOf(node);
  if (sameAddress(former, address)) return;
  topology.setAddress(node, address);
  dirty.save = true;
  if (samePlace(former, address)) return;
  noteFormerAddress(context, former);
  topology.setStatus(node, StatusBit.noAddress, false);
  context.dropOutboundLink(node);
  dirty.state = true;
  context.notice({ kind: 'addressChanged', id: topology.idOf(node), address });
}

/**
 * Marks a node's address as wrong, because another node answers there.
 * The node counts as unanswered from now on. It becomes pfail unless the node itself or gossip
 * tells its new address. A wrong claim proves nothing about the address before it, which returns.
 */
export function loseAddress(context: GossipContext, node: NodeIndex): void {
  const { topology, sightings, dirty, nowMs } = context;
  if (topology.pingSentMs(node) === 0) topology.setPingSent(node, nowMs);
  const former = sightings.get(node);
  if (former?.isFallback && !samePlace(former.address, topology.addressOf(node))) {
    sightings.delete(node);
    moveNode(context, node, former.address);
    return;
  }
  topology.setStatus(node, StatusBit.noAddress, true);
  // A search by host name needs the ports.
  const hasName = topology.labelsOf(node).hostname !== '';
  topology.setAddress(node, hasName ? { ...topology.addressOf(node), host: '' } : NOWHERE);
  context.dropOutboundLink(node);
  dirty.save = true;
  context.notice({ kind: 'addressLost', id: topology.idOf(node) });
}

/** Whether its primary has opened a link to this node, and this node's own host is not a stale one from its file. */
export function isReachedByPrimary(context: GossipContext): boolean {
  const { topology, links, options, isOwnHostConfirmed } = context;
  const primary = topology.primaryOf(topology.self);
  const link = primary === NO_NODE ? NO_LINK : topology.inboundLink(primary);
  if (link === NO_LINK) return false;
  if (isOwnHostConfirmed || options.announce.host !== '') return true;
  return links.localHost(link) === topology.addressOf(topology.self).host;
}

/**
 * Learns this node's own host from the local end of a link that another node opened.
 * A MEET goes to the address that an operator typed, so it overrides the known host. A PING only
 * fills in an unknown host. The first PING of a member after a start is an exception: the saved
 * host may be that of another machine.
 */
export function learnOwnHost(
  context: GossipContext,
  link: LinkId,
  isMeet: boolean,
  isFromMember: boolean,
): void {
  const { topology, links, options, dirty } = context;
  if (options.announce.host !== '') return;
  const own = topology.addressOf(topology.self);
  const isFirst = isFromMember && !context.isOwnHostConfirmed;
  if (isFromMember) context.isOwnHostConfirmed = true;
  if (!isMeet && !isFirst && own.host !== '') return;
  const host = links.localHost(link);
  if (host === '' || host === own.host) return;
  noteFormerAddress(context, own);
  topology.setAddress(topology.self, { ...own, host });
  dirty.save = true;
  context.notice({ kind: 'ownAddressLearned', host });
}
