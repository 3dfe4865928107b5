// Which member an inbound link belongs to.
//
// The bus has no passwords. Any stranger that reaches the bus port can send epochs, slots,
// failures, votes and handovers in a member's name. So a message counts as a member's only on two
// kinds of links:
//
// - A link that this node opened to the member's address, and on which the member answers.
// - An inbound link that the member has proven to be its own.
//
// The proof: A sends B a secret token on the link that A opened to B, where only B can read it. B
// repeats the token on its own link to A. The tokens travel in a gossip entry that a node writes
// about itself, which Redis and Valkey ignore. It takes one message each way when a link is opened,
// and nothing afterwards. Messages that arrive before the proof are held back (held-messages.ts).
//
// Redis and Valkey cannot prove their links. Their links are believed if they come from the host at
// which the node answers, or from elsewhere (NAT) while there is no link from that host.

import {
  type BusHeader,
  type BusMessage,
  type GossipEntry,
  MessageFlag,
  NodeFlag,
} from '@slotmesh/cluster-bus';
import { type LinkId, NO_LINK, type NodeIndex } from '@slotmesh/topology';
import { extensionsFor } from '../messages/extensions.ts';
import { buildHeader } from '../messages/header.ts';
import type { GossipContext } from '../state/context.ts';
import { PROOF_DEMAND_PAUSE_MS, pingIntervalMs, STALE_ATTEMPT_MS } from '../state/limits.ts';
import { isInbound } from '../state/link-table.ts';
import { ProofSupport } from '../state/peer-proofs.ts';

const HIGH = 2 ** 32;
const UNPROVEN_PAUSE_SHARE = 3 / 4;

/** What a node says about the links between it and the receiver. */
interface Proof {
  /** The token that the sender gives to the receiver. */
  readonly token: number;
  /** The token that the receiver gave to the sender; 0 = the sender does not have it. */
  readonly echo: number;
  /** The receiver's link to the sender is not proven yet: the sender asks for its token. */
  readonly isDemanded: boolean;
}

/** The gossip entry that carries the proof to a member. */
export function proofEntry(
  { topology, proofs }: GossipContext,
  node: NodeIndex,
  echo: number = proofs.receivedFrom(node),
  isDemanded: boolean = topology.inboundLink(node) === NO_LINK,
): GossipEntry {
  const token = proofs.givenTo(node);
  return {
    node: topology.idOf(topology.self),
    // Redis and Valkey ignore an entry without an address.
    flags: NodeFlag.noAddress,
    host: '',
    pingSentS: token % HIGH,
    port: Math.floor(token / HIGH),
    pongReceivedS: echo % HIGH,
    altPort: Math.floor(echo / HIGH),
    busPort: isDemanded ? 1 : 0,
  };
}

function readProof(entry: GossipEntry): Proof | null {
  if (entry.host !== '' || (entry.flags & NodeFlag.noAddress) === 0) return null;
  const token = entry.port * HIGH + entry.pingSentS;
  if (token === 0) return null;
  const echo = entry.altPort * HIGH + entry.pongReceivedS;
  return { token, echo, isDemanded: entry.busPort !== 0 };
}

/**
 * Sends a member the proof on this node's own link, and asks for the member's if its link is not
 * proven.
 */
export function sendProof(
  context: GossipContext,
  node: NodeIndex,
  echo?: number,
  isDemanded?: boolean,
): void {
  const { topology, links, proofs, nowMs } = context;
  const link = topology.outboundLink(node);
  if (link === NO_LINK || !links.isUp(link)) return;
  proofs.setDemanded(node, nowMs);
  context.send(link, {
    kind: 'pong',
    header: buildHeader(context),
    gossip: [proofEntry(context, node, echo, isDemanded)],
    extensions: extensionsFor(context, node),
  });
}

/** Handles the entry that a member wrote about itself. It may ask for a proof. */
export function onEntryOfSender(
  context: GossipContext,
  sender: NodeIndex,
  entry: GossipEntry,
): void {
  const proof = readProof(entry);
  if (proof === null) return;
  context.noteKnownBy(sender);
  context.proofs.setReceived(sender, proof.token, context.nowMs);
  if (proof.isDemanded) sendProof(context, sender);
}

/**
 * Tries to attribute an inbound link to the member in whose name a message came. Returns true if
 * the link is the member's from now on.
 */
export function claimLink(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: BusMessage,
): boolean {
  const { topology, proofs } = context;
  if (!isInbound(link)) return false;
  if (proofs.support(sender) === ProofSupport.no) {
    if (!isPlausibleLink(context, link, sender)) return false;
    attachInboundLink(context, sender, link);
    return true;
  }
  const proof = proofIn(message, topology.idOf(sender));
  if (proof === null) {
    demandProof(context, sender);
    return false;
  }
  if (proof.echo !== 0 && proof.echo === proofs.givenTo(sender)) {
    attachInboundLink(context, sender, link);
    return true;
  }
  dropStaleAttempt(context, sender, link);
  if (topology.outboundLink(sender) === NO_LINK) context.reconnectNow.add(sender);
  else if (proof.isDemanded) {
    // A PONG with a wrong token answers a demand that has reached the wrong node, for example after two nodes have swapped their
    // addresses. Another demand would get the same answer, without end.
    const isWrongAnswer = message.kind === 'pong' && proof.echo !== 0;
    // The demand may come from a stranger, but only the member can read the answer.
    sendProof(context, sender, proof.token, !isWrongAnswer);
  }
  return false;
}

/**
 * The member seems to be back. An attempt to connect from the time when it was down may wait for seconds until it sends its next packet.
 * An attempt that began after the member had opened `inbound` is only slow.
 */
function dropStaleAttempt(context: GossipContext, node: NodeIndex, inbound: LinkId): void {
  const { topology, links, nowMs } = context;
  const link = topology.outboundLink(node);
  if (link === NO_LINK || links.isUp(link)) return;
  const createdMs = links.createdMs(link);
  if (createdMs < links.createdMs(inbound) && nowMs - createdMs > STALE_ATTEMPT_MS) {
    context.dropLink(link);
  }
}

function proofIn(message: BusMessage, sender: string): Proof | null {
  if (message.kind !== 'ping' && message.kind !== 'pong') return null;
  const entry = message.gossip.find(({ node }) => node === sender);
  return entry === undefined ? null : readProof(entry);
}

function demandProof(context: GossipContext, node: NodeIndex): void {
  const { topology, proofs, nowMs } = context;
  if (topology.outboundLink(node) === NO_LINK) context.reconnectNow.add(node);
  else if (nowMs - proofs.demandedMs(node) >= PROOF_DEMAND_PAUSE_MS) {
    sendProof(context, node, undefined, true);
  }
}

/**
 * Notes whether a member that answered on this node's own link can prove its links. `isNew`: it has
 * just joined. It gets the proof at once, so that it stops repeating its MEET.
 */
export function noteSupport(
  context: GossipContext,
  node: NodeIndex,
  header: BusHeader,
  isNew: boolean,
): void {
  const { topology, proofs } = context;
  const provesLinks = (header.messageFlags & MessageFlag.linkProofs) !== 0;
  proofs.setSupport(node, provesLinks ? ProofSupport.yes : ProofSupport.no);
  if (!provesLinks) return;
  if (isNew) sendProof(context, node);
  else if (topology.inboundLink(node) === NO_LINK) demandProof(context, node);
}

/**
 * The least time between an answer of a member and the next PING. Until the member's token has arrived, its answers extend no lease,
 * and a primary would ask again at each tick. The pause grows with the wait, because the likely cause is an overloaded machine.
 */
export function unprovenPauseMs(context: GossipContext, node: NodeIndex): number {
  const { topology, links, proofs, options, nowMs } = context;
  if (proofs.receivedFrom(node) !== 0 || proofs.support(node) !== ProofSupport.yes) return 0;
  const waitedMs = nowMs - links.createdMs(topology.outboundLink(node));
  return Math.min(UNPROVEN_PAUSE_SHARE * waitedMs, pingIntervalMs(options) / 2);
}

/** Whether a link may belong to a member that cannot prove it. */
function isPlausibleLink(context: GossipContext, link: LinkId, node: NodeIndex): boolean {
  const { topology } = context;
  if (topology.isPfail(node) || topology.isFail(node)) return false;
  const former = topology.inboundLink(node);
  return (
    former === NO_LINK ||
    comesFromNode(context, link, node) ||
    !comesFromNode(context, former, node)
  );
}

/** Whether a link comes from the host at which the member answers. */
export function comesFromNode(
  { topology, links }: GossipContext,
  link: LinkId,
  node: NodeIndex,
): boolean {
  const host = links.remoteHost(link);
  const own = topology.outboundLink(node);
  return (
    host === topology.addressOf(node).host || (links.isUp(own) && host === links.remoteHost(own))
  );
}

/**
 * Attributes an inbound link to a node. A node has one link to this node. If there is an older one,
 * it is dead, though this side has not noticed.
 */
function attachInboundLink(context: GossipContext, node: NodeIndex, link: LinkId): void {
  const { topology, links } = context;
  const former = topology.inboundLink(node);
  if (former === link) return;
  context.releaseInboundLink(link);
  if (former !== NO_LINK) context.dropLink(former);
  context.claimedHeaders.delete(link);
  links.setNode(link, node);
  topology.setInboundLink(node, link);
}
