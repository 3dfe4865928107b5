// Node addresses: how this node learns its own address, and how the address of a member changes or
// is lost. candidates.ts decides when a member has moved.

import type { BusHeader } from '@slotmesh/cluster-bus';
import { wrongType } from '@slotmesh/crc16-slots/internal';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
} from '@slotmesh/topology';
import { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';
import { noteSighting } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import { RELOCATION_DIVISOR } from '../state/limits.ts';

const NOWHERE: NodeAddress = { host: '', port: 0, altPort: 0, busPort: 0 };
const FORMER_ADDRESSES_MAX = 16;

/** The address of a caller. Without a bus port it gets the usual one, as in CLUSTER MEET. */
export function withBusPort(address: NodeAddress): NodeAddress {
  if (address?.busPort !== undefined) return address;
  const port = Number(address?.port);
  if (!port) throw wrongType('an address', '{ host, port, altPort, busPort }', address);
  return { ...NOWHERE, ...address, port, busPort: port + BUS_PORT_OFFSET };
}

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

/** Whether a member answers at its known address. */
export function isPresent(context: GossipContext, node: NodeIndex): boolean {
  const link = context.topology.outboundLink(node);
  return context.links.isUp(link) && context.links.answerCount(link) > 0 && !isGone(context, node);
}

/** Whether a member has no known address, or has not answered there for a while. */
export function isGone({ topology, options, nowMs }: GossipContext, node: NodeIndex): boolean {
  if (topology.hasStatus(node, StatusBit.noAddress)) return true;
  const pingSentMs = topology.pingSentMs(node);
  return pingSentMs !== 0 && nowMs - pingSentMs > options.nodeTimeoutMs / RELOCATION_DIVISOR;
}

/** Stores the address at which a member has just answered a PING of this node. No other function gives a member a new address. */
export function moveMember(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  const { topology, dirty } = context;
  const former = topology.addressOf(node);
  context.dropCandidates(node);
  if (sameAddress(former, address)) return;
  topology.setAddress(node, address);
  dirty.save = true;
  if (samePlace(former, address)) return;
  // The id may pass to another process. The process at the former address cannot speak for the member any more.
  if (!isPresent(context, node)) {
    context.proofs.forget(node);
    context.dropInboundLink(node);
  }
  noteSighting(context, node, former);
  noteFormerAddress(context, former);
  topology.setStatus(node, StatusBit.noAddress, false);
  context.dropOutboundLink(node);
  dirty.state = true;
  context.notice({ kind: 'addressChanged', id: topology.idOf(node), address });
}

/**
 * Marks a node's address as wrong, because another node answers there. The node counts as unanswered
 * from now on, and becomes pfail unless it is found elsewhere.
 */
export function loseAddress(context: GossipContext, node: NodeIndex): void {
  const { topology, dirty, nowMs } = context;
  if (topology.pingSentMs(node) === 0) topology.setPingSent(node, nowMs);
  noteFormerAddress(context, topology.addressOf(node));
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
