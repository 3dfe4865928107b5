// Handshakes ("Nodes handshake" in the cluster specification):
//
// 1. An operator tells A to MEET B. A adds B under a random id and sends MEET.
// 2. B answers. It adds A under a random id as well, connects to A and sends PING.
// 3. Each side learns the other's id from the PONG to its own message.
// 4. The other nodes learn of the new node by gossip.
//
// Differences from Redis 7.0:
//
// - The MEET and the PING are repeated until they are answered. Afterwards each side makes sure
//   that the other one knows it (meet-retries.ts). So a broken connection does not leave one side
//   knowing the other but not the reverse.
// - A MEET of a forgotten node that is still running is ignored.
// - In step 2 only A may answer at A's address. Otherwise a node of another cluster that got this
//   address meanwhile would merge the two clusters.

import type { BusHeader, PingMessage } from '@slotmesh/cluster-bus';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
} from '@slotmesh/topology';
import { announcedAddress, isPresent, moveMember, samePlace } from '../addresses/address.ts';
import { noteClaim } from '../addresses/candidates.ts';
import { sendPing } from '../links/ping.ts';
import { isDuplicateProbe } from '../messages/process-identity.ts';
import { type GossipContext, randomId } from '../state/context.ts';
import {
  HANDSHAKES_MAX,
  handshakeTimeoutMs,
  INBOUND_HANDSHAKES_MAX,
  KNOWN_NODES_MAX,
} from '../state/limits.ts';

/**
 * Up to this number of nodes, each one tells all others at once when it has got to know a new one. In
 * larger clusters that would be too many messages, and the nodes hear of each other by gossip.
 */
const ANNOUNCED_SIZE_MAX = 16;

/** The result of an order to meet a node. */
export type MeetOutcome = 'started' | 'inProgress' | 'limit';

/**
 * Adds a node of which only the address is known. `meet`: an operator ordered it, so the node gets
 * a MEET.
 */
export function startHandshake(
  context: GossipContext,
  address: NodeAddress,
  meet: boolean,
): MeetOutcome {
  const { topology, nowMs } = context;
  const known = handshakeWith(context, address);
  if (known !== NO_NODE) {
    if (meet) noteOrder(context, known);
    return 'inProgress';
  }
  const handshakesMax = meet ? HANDSHAKES_MAX : INBOUND_HANDSHAKES_MAX;
  if (context.handshakes >= handshakesMax || topology.size >= KNOWN_NODES_MAX) return 'limit';
  const id = randomId(context.random);
  const node = topology.addNode({ id, address, createdMs: nowMs, handshake: true });
  context.handshakes++;
  if (meet) noteOrder(context, node);
  return 'started';
}

function noteOrder({ topology, meetOrderedMs, nowMs }: GossipContext, node: NodeIndex): void {
  topology.setStatus(node, StatusBit.meet, true);
  meetOrderedMs.set(node, nowMs);
}

/**
 * Looks for a duplicate of this node at an address. Only a process with this node's id can complete
 * the handshake.
 */
export function probeForDuplicate(context: GossipContext, address: NodeAddress): void {
  const { topology, claimedIds } = context;
  if (startHandshake(context, address, false) !== 'started') return;
  claimedIds.set(handshakeWith(context, address), topology.idOf(topology.self));
}

function handshakeWith(context: GossipContext, address: NodeAddress): NodeIndex {
  const { topology } = context;
  if (context.handshakes === 0) return NO_NODE;
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (!topology.has(node) || !topology.hasStatus(node, StatusBit.handshake)) continue;
    const { host, port, busPort } = topology.addressOf(node);
    if (host === address.host && port === address.port && busPort === address.busPort) return node;
  }
  return NO_NODE;
}

/**
 * Handles the MEET of a stranger: adds it in handshake, so that this node connects to it and asks
 * for its id.
 */
export function acceptMeet(context: GossipContext, link: LinkId, message: PingMessage): void {
  const { blacklist, nowMs } = context;
  const { header } = message;
  // A forgotten node that is still running knows other nodes and gossips about them. A node that
  // knows no other was reset, and an operator adds it again on purpose.
  if (blacklist.has(header.sender, nowMs)) {
    if (message.gossip.length > 0) {
      context.ignore('forgottenNode');
      return;
    }
    pardon(context, header.sender);
  }
  const address = announcedAddress(context, link, header);
  if (address.host === '' || address.busPort === 0) {
    context.ignore('malformedEntry');
    return;
  }
  if (startHandshake(context, address, false) === 'limit') context.ignore('limit');
  else context.claimedIds.set(handshakeWith(context, address), header.sender);
}

/**
 * Completes a handshake with the answer on this node's own link. Returns the node, now under its
 * own id, or NO_NODE if the row was removed: the answering node is already known, is this node
 * itself, or is banned.
 */
export function completeHandshake(
  context: GossipContext,
  link: LinkId,
  header: BusHeader,
): NodeIndex {
  const { topology, links, blacklist, dirty, nowMs } = context;
  const node = links.nodeOf(link);
  const isOrdered = topology.hasStatus(node, StatusBit.meet);
  const caller = context.claimedIds.get(node);
  if (!isOrdered && caller !== undefined && caller !== header.sender) {
    context.ignore('unexpectedNode');
    context.removeNode(node);
    return NO_NODE;
  }
  const known = topology.find(header.sender);
  if (known !== NO_NODE) {
    if (known !== topology.self) {
      const address = announcedAddress(context, link, header);
      // The member has answered at the address that an operator typed. It keeps its known one if it still works there.
      if (isOrdered && !isPresent(context, known) && samePlace(address, topology.addressOf(node))) {
        moveMember(context, known, address);
      } else noteClaim(context, known, address, false);
      // The operator may have met the node again because it does not know this one.
      const metMs = context.meetOrderedMs.get(node) ?? 0;
      if (isOrdered && context.proofs.receivedMs(known) < metMs) {
        topology.setStatus(known, StatusBit.meet, true);
      }
    }
    context.removeNode(node);
    return NO_NODE;
  }
  // FORGET may have been ordered after MEET.
  if (
    isOrdered &&
    !blacklist.wasForgottenAfter(header.sender, context.meetOrderedMs.get(node) ?? 0)
  ) {
    pardon(context, header.sender);
  }
  if (blacklist.has(header.sender, nowMs)) {
    context.ignore('forgottenNode');
    context.removeNode(node);
    return NO_NODE;
  }
  topology.renameNode(node, header.sender);
  topology.setStatus(node, StatusBit.handshake, false);
  context.handshakes--;
  context.claimedIds.delete(node);
  context.meetOrderedMs.delete(node);
  topology.setStatus(node, StatusBit.meet, true);
  dirty.save = true;
  // The next message shows the other node that it is known here, and it relies on that.
  dirty.durable = true;
  dirty.state = true;
  if (topology.size <= ANNOUNCED_SIZE_MAX) dirty.broadcast = true;
  const address = topology.addressOf(node);
  context.notice({ kind: 'nodeJoined', id: header.sender, address });
  return node;
}

/** Lets a node back in. The bans at other nodes last no longer than this pardon. */
function pardon(context: GossipContext, id: string): void {
  const { blacklist, options, nowMs } = context;
  blacklist.pardon(id, nowMs + options.blacklistTtlS * 1000);
}

/**
 * Ends a handshake that took too long, and repeats an unanswered MEET or PING. Returns true if the
 * row was removed. `resumedMs`: when this process last resumed after a pause. The time of a
 * handshake starts there, or one that began just before the pause would never be tried.
 */
export function watchHandshake(
  context: GossipContext,
  node: NodeIndex,
  resumedMs: number,
): boolean {
  const { topology, options, nowMs } = context;
  const timeoutMs = handshakeTimeoutMs(options.nodeTimeoutMs);
  if (nowMs - Math.max(topology.createdMs(node), resumedMs) > timeoutMs) {
    if (!isDuplicateProbe(context, node)) {
      context.notice({ kind: 'handshakeTimedOut', address: topology.addressOf(node) });
    }
    context.removeNode(node);
    return true;
  }
  const link = topology.outboundLink(node);
  if (link !== NO_LINK && nowMs - topology.pingSentMs(node) > timeoutMs / 4) {
    sendPing(context, link, topology.hasStatus(node, StatusBit.meet) ? 'meet' : 'ping');
  }
  return false;
}
