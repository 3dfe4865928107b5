// Finds members that have moved. An address changes only when the member has answered there.
//
// Claims, gossip, host names and former addresses are only candidates. While a member does not answer at its known address, each
// candidate gets a PING on an extra link. That link belongs to no member: it carries no token, and only the id and the address in the
// PONG are read. So a wrong candidate costs one connection. Redis believes a claim at once, so one forged PING misleads it.

import type { BusMessage } from '@slotmesh/cluster-bus';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
} from '@slotmesh/topology';
import { hasHadItsTime } from '../links/patience.ts';
import { noteSighting } from '../messages/sightings.ts';
import { type Candidate, type GossipContext, Source } from '../state/context.ts';
import {
  CANDIDATE_LINKS_MAX,
  CANDIDATES_MAX,
  handshakeTimeoutMs,
  RECONNECT_PAUSE_MS_MAX,
  RELOCATION_DIVISOR,
} from '../state/limits.ts';
import { announcedAddress, isGone, moveMember, sameAddress, samePlace } from './address.ts';

const HOST_NAME = /^[A-Za-z0-9.-]+$/;

/** Notes an address at which a member may be. A full list drops the candidate that was not mentioned for longest. */
export function addCandidate(
  context: GossipContext,
  node: NodeIndex,
  { host, port, altPort, busPort }: NodeAddress,
  source: Source,
  dueMs = 0,
): void {
  const list = context.candidates.get(node) ?? [];
  context.candidates.set(node, list);
  const known = list.find(({ address }) => address.host === host && address.busPort === busPort);
  const toldMs = context.nowMs;
  if (known === undefined) {
    if (list.length === CANDIDATES_MAX) {
      context.dropLink(list.sort((a, b) => b.toldMs - a.toldMs).pop()?.link ?? NO_LINK);
    }
    const address = { host, port, altPort, busPort };
    list.push({ node, address, source, toldMs, dueMs, link: NO_LINK });
  } else if (source > known.source) Object.assign(known, { source, toldMs, dueMs });
  else if (source === known.source) known.toldMs = toldMs;
}

/**
 * Handles the address that a message in a member's name announces. Unless the link is proven, the sender is the member after a move,
 * another process with its id (duplicate-id.ts), or an unknown peer.
 */
export function noteClaim(
  context: GossipContext,
  node: NodeIndex,
  address: NodeAddress,
  isProven: boolean,
): void {
  const known = context.topology.addressOf(node);
  if (address.host === '' || (isProven ? sameAddress : samePlace)(address, known)) return;
  addCandidate(context, node, address, isProven ? Source.member : Source.hearsay);
  if (!isProven) noteSighting(context, node, address);
  // An operator may announce a port before it is forwarded, so the member can also confirm new ports at its known one.
  else if (address.host === known.host) addCandidate(context, node, known, Source.member);
}

/** Adds the host names of missing members, and the addresses that members have left: members may have got each other's. */
export function addGuesses(context: GossipContext): void {
  const { topology } = context;
  let unused = topology.formerAddresses;
  let first = NO_NODE;
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (node === topology.self || !context.isMember(node)) continue;
    if (isGone(context, node)) {
      const address = { ...topology.addressOf(node), host: topology.labelsOf(node).hostname };
      if (HOST_NAME.test(address.host) && address.busPort !== 0) {
        addCandidate(context, node, address, Source.name);
      }
      if (first === NO_NODE) first = node;
    } else if (unused.length > 0) {
      unused = unused.filter((one) => !samePlace(one, topology.addressOf(node)));
    }
  }
  // The answer of any missing member counts, so one search serves all.
  if (first !== NO_NODE) for (const one of unused) addCandidate(context, first, one, Source.former);
}

/** Drops stale candidates and links, and connects to the candidates that are due, from the source `least` upwards. */
export function tryCandidates(context: GossipContext, least: Source): void {
  const { candidates, links, options, nowMs } = context;
  const timeoutMs = handshakeTimeoutMs(options.nodeTimeoutMs);
  const free = [...CANDIDATE_LINKS_MAX];
  const due: Candidate[] = [];
  for (const [node, list] of candidates) {
    const fresh = list.filter((one) => links.has(one.link) || nowMs - one.toldMs <= 2 * timeoutMs);
    if (fresh.length === 0) candidates.delete(node);
    else candidates.set(node, fresh);
    for (const one of fresh) {
      const { link, source } = one;
      if (links.has(link)) {
        if (hasHadItsTime(context, link, node, timeoutMs)) context.dropLink(link);
        else free[source]--;
      } else if (source >= least && one.dueMs <= nowMs && mayMove(context, node, one))
        due.push(one);
    }
  }
  if (context.duplicates.standsAside) return;
  for (const one of due.sort((a, b) => a.dueMs - b.dueMs)) {
    if (free[one.source]-- <= 0) continue;
    one.link = links.addOutbound(NO_NODE, nowMs);
    one.dueMs =
      nowMs + options.nodeTimeoutMs / (one.source === Source.former ? 1 : RELOCATION_DIVISOR);
    context.push({ kind: 'connect', link: one.link, address: one.address });
  }
}

/** A member that answers at its known address keeps it, unless the member itself announces another. */
function mayMove(context: GossipContext, node: NodeIndex, candidate: Candidate): boolean {
  return (candidate.source === Source.member && candidate.node === node) || isGone(context, node);
}

export function candidateOn({ candidates }: GossipContext, link: LinkId): Candidate | undefined {
  return [...candidates.values()].flat().find((one) => one.link === link);
}

/** Handles the first message on the link to a candidate, and closes the link. */
export function onCandidateAnswer(context: GossipContext, link: LinkId, message: BusMessage): void {
  const { topology, links, nowMs } = context;
  const candidate = candidateOn(context, link) as Candidate;
  const header = message.kind === 'pong' ? message.header : null;
  const node = header === null ? NO_NODE : topology.find(header.sender);
  const address = header && announcedAddress(context, link, header);
  context.dropLink(link);
  if (address === null || node === NO_NODE || node === topology.self) return;
  if (!mayMove(context, node, candidate) || address.host === '') return;
  const { host, busPort } = candidate.address;
  if (
    address.host === host &&
    (address.busPort === busPort || candidate.source === Source.member)
  ) {
    moveMember(context, node, address);
  } else if (!samePlace(address, topology.addressOf(node))) {
    // The member may just have restarted, and its name may lead to another of its addresses, such as 127.0.1.1. The known one goes first.
    addCandidate(context, node, address, Source.hearsay, nowMs + RECONNECT_PAUSE_MS_MAX / 2);
  }
  // An attempt to connect may be waiting to repeat a lost packet.
  if (!links.isUp(topology.outboundLink(node))) context.dropOutboundLink(node);
  context.reconnectNow.add(node);
}
