// Hot path: per packet. Handles a message from the bus. The order is that of redis-server, and
// peers rely on it: first the header, then the answer to a PING, then everything that can be
// learned.

import {
  type BusHeader,
  type BusMessage,
  MessageFlag,
  NodeFlag,
  type PingMessage,
} from '@slotmesh/cluster-bus';
import { unreachable } from '@slotmesh/machine';
import { type LinkId, NO_LINK, NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import {
  announcedAddress,
  learnOwnHost,
  loseAddress,
  noteFormerAddress,
  samePlace,
} from './addresses/address.ts';
import { noteClaim, onCandidateAnswer } from './addresses/candidates.ts';
import { noteReachable, onFail, withdrawReports } from './failure.ts';
import { claimsOwnedSlots, countsForLease } from './lease/lease-answers.ts';
import { claimLink, comesFromNode, noteSupport } from './links/link-proof.ts';
import { sendPing } from './links/ping.ts';
import { askIfBack, noteQuestion } from './links/turns.ts';
import { noteLateness } from './links/warnings.ts';
import { onOwnIdAnswer, onOwnIdPing } from './membership/duplicate-id.ts';
import { acceptMeet, completeHandshake } from './membership/handshake.ts';
import { notePingOfIntroduced } from './membership/meet-retries.ts';
import { copyFlags, isStaleConfig, updateRole } from './membership/role.ts';
import { isOfOtherCluster } from './messages/cluster-id.ts';
import { noteDigest } from './messages/digest.ts';
import { processExtensions } from './messages/extensions.ts';
import { isSaneEpoch, observeHeader, takeConfigEpoch } from './messages/header.ts';
import { identityEntry } from './messages/process-identity.ts';
import { deliver } from './messages/publish.ts';
import { knownAddressEntry } from './messages/sightings.ts';
import { mergeGossip } from './received-gossip.ts';
import { resolveCollision } from './slots/config-epoch.ts';
import { noteVoteAgainstUs } from './slots/epoch-renewal.ts';
import { passSlotsOn, slotsHandedOver } from './slots/former-primary.ts';
import { correctCandidate, onUpdate, processSlotClaim } from './slots/slot-claim.ts';
import { noteAcceptsSlots } from './slots/slot-defence.ts';
import { tellOfSuccessor } from './slots/unheard-successor.ts';
import type { GossipContext } from './state/context.ts';
import { isInbound } from './state/link-table.ts';
import { ProofSupport } from './state/peer-proofs.ts';
import { awaitProof } from './step-down.ts';

/** Handles one message of a link. No message that a peer can send makes it throw. */
export function receive(context: GossipContext, link: LinkId, message: BusMessage): void {
  if (!context.links.has(link)) {
    context.ignore('closedLink');
    return;
  }
  context.counts.countReceived(message.kind);
  if (!isInbound(link) && context.links.nodeOf(link) === NO_NODE) {
    onCandidateAnswer(context, link, message);
    return;
  }
  const { header } = message;
  if (header === null) receiveLight(context, link, message);
  else receiveNamed(context, link, message, header);
}

/** Handles a message that names its sender. */
function receiveNamed(
  context: GossipContext,
  link: LinkId,
  message: BusMessage,
  header: BusHeader,
): void {
  const { topology, links } = context;
  const sender = topology.find(header.sender);
  if (isInbound(link) && links.nodeOf(link) === NO_NODE) context.claimedHeaders.set(link, header);
  if (sender === topology.self) {
    receiveFromSelf(context, link, message);
    return;
  }
  if (sender === NO_NODE || links.nodeOf(link) === sender) {
    receiveBelieved(context, link, sender, message, header);
    return;
  }
  if (!claimLink(context, link, sender, message)) {
    awaitProof(context, sender, header.offset);
    receiveUnproven(context, link, sender, message);
    return;
  }
  receiveHeld(context, link, sender);
  receiveBelieved(context, link, sender, message, header);
}

/** Handles the messages that a member sent before its link was proven. */
function receiveHeld(context: GossipContext, link: LinkId, sender: NodeIndex): void {
  const id = context.topology.idOf(sender);
  for (const message of context.held.take(link)) {
    const { header } = message;
    // A step-down is over once its sender follows another node, which this node may have learned on its own link meanwhile.
    if (message.kind === 'fail' && message.node === id && context.topology.isReplica(sender))
      continue;
    if (header?.sender === id) receiveBelieved(context, link, sender, message, header);
  }
}

/** Handles a message of a member on a link that is known to be the member's, or of a stranger. */
function receiveBelieved(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: BusMessage,
  header: BusHeader,
): void {
  if (!isSaneEpoch(context, Math.max(header.currentEpoch, header.configEpoch))) {
    context.ignore('epochJump');
    return;
  }
  if (sender !== NO_NODE) {
    noteSignOfLife(context, link, sender);
    observeHeader(context, sender, header);
  }
  dispatch(context, link, sender, message);
}

function noteSignOfLife(context: GossipContext, link: LinkId, sender: NodeIndex): void {
  if (!isSignOfLife(context, link, sender)) return;
  context.topology.setDataReceived(sender, context.nowMs);
  context.links.noteHeard(link, context.nowMs);
}

/**
 * Whether the message shows that a member is alive. An inbound link does not, if the member cannot
 * prove its links: a stranger could keep a dead member from being marked as failed.
 */
function isSignOfLife({ proofs }: GossipContext, link: LinkId, sender: NodeIndex): boolean {
  return !isInbound(link) || proofs.support(sender) !== ProofSupport.no;
}

/**
 * Handles a message in a member's name on a link that is not known to be the member's. Nothing that
 * it says counts. A PING is answered; a message that is sent only once is held back until the link
 * is proven.
 */
function receiveUnproven(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: BusMessage,
): void {
  context.ignore('unprovenLink');
  if (!isInbound(link)) {
    if (isPing(message) && message.kind === 'pong') {
      receiveOtherMember(context, link, sender, message.header);
    }
    return;
  }
  if (!isPing(message)) {
    if (!context.held.add(link, message)) context.ignore('limit');
    return;
  }
  if (message.kind === 'pong' || context.duplicates.standsAside) return;
  const address = announcedAddress(context, link, message.header);
  const isElsewhere = !samePlace(address, context.topology.addressOf(sender));
  noteClaim(context, sender, address, false);
  // A copy of the member's machine may announce the member's host.
  const isSecond =
    context.topology.inboundLink(sender) !== NO_LINK && !comesFromNode(context, link, sender);
  const more = isElsewhere || isSecond ? [knownAddressEntry(context, sender)] : [];
  sendPing(context, link, 'pong', more, message.header);
  learnOwnHost(context, link, message.kind === 'meet', false);
}

/**
 * Handles the answer of another member than the expected one on this node's own link. The answer
 * counts if the member is known to have that address.
 */
function receiveOtherMember(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  header: BusHeader,
): void {
  const { topology, links } = context;
  const node = links.nodeOf(link);
  if (!topology.hasStatus(node, StatusBit.handshake)) {
    loseAddress(context, node);
    return;
  }
  const address = topology.addressOf(node);
  completeHandshake(context, link, header);
  if (!samePlace(address, topology.addressOf(sender))) return;
  if (!isSaneEpoch(context, Math.max(header.currentEpoch, header.configEpoch))) return;
  context.topology.setDataReceived(sender, context.nowMs);
  observeHeader(context, sender, header);
  learnConfig(context, sender, header);
}

function dispatch(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: BusMessage,
): void {
  if (sender === NO_NODE && (!isPing(message) || isOfOtherCluster(context, message))) {
    context.ignore('unknownSender');
    return;
  }
  switch (message.kind) {
    case 'ping':
    case 'pong':
    case 'meet':
      receivePing(context, link, sender, message);
      break;
    case 'fail':
      onFail(context, message);
      break;
    case 'update':
      onUpdate(context, message);
      break;
    case 'publish':
    case 'publishShard':
      deliver(context, message);
      break;
    case 'failoverAuthRequest':
      correctCandidate(context, sender, message.header);
      context.news.push({ kind: 'message', sender, message });
      break;
    case 'failoverAuthAck':
    case 'manualFailoverStart':
      context.news.push({ kind: 'message', sender, message });
      break;
    case 'failoverAuthNack':
    case 'module':
    case 'unknown':
      context.ignore('notForGossip');
      break;
    default:
      unreachable(message);
  }
}

/** The message types that a stranger may send. */
function isPing(message: BusMessage): message is PingMessage {
  return message.kind === 'ping' || message.kind === 'pong' || message.kind === 'meet';
}

/**
 * Handles a message with a light header, which does not name its sender. The link has to tell. If
 * that is not proven yet, the message gets the last header of the link, and waits like any other.
 * A link that has had no header is closed.
 */
function receiveLight(context: GossipContext, link: LinkId, message: BusMessage): void {
  const { topology, links } = context;
  const sender = links.nodeOf(link);
  const header = sender === NO_NODE ? context.claimedHeaders.get(link) : undefined;
  if (header !== undefined) {
    receiveNamed(context, link, { ...message, header }, header);
    return;
  }
  if (sender === NO_NODE || topology.hasStatus(sender, StatusBit.handshake)) {
    context.ignore('unknownSender');
    context.dropLink(link);
    return;
  }
  noteSignOfLife(context, link, sender);
  if (message.kind === 'publish' || message.kind === 'publishShard') deliver(context, message);
  else context.ignore('notForGossip');
}

/**
 * Handles a message with this node's own id: an operator had this node meet itself, or another
 * process uses its id.
 */
function receiveFromSelf(context: GossipContext, link: LinkId, message: BusMessage): void {
  const { topology, links } = context;
  context.ignore('ownId');
  if (message.kind === 'ping' || message.kind === 'meet') {
    sendPing(context, link, 'pong', [identityEntry(context)]);
    onOwnIdPing(context, link, message);
    return;
  }
  const node = links.nodeOf(link);
  if (message.kind !== 'pong' || node === NO_NODE || isInbound(link)) return;
  onOwnIdAnswer(context, topology.addressOf(node), message.gossip);
  if (topology.hasStatus(node, StatusBit.handshake)) {
    completeHandshake(context, link, message.header);
  } else {
    // The two may have swapped their addresses.
    noteFormerAddress(context, topology.addressOf(topology.self));
    loseAddress(context, node);
  }
}

function receivePing(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: PingMessage,
): void {
  if (sender !== NO_NODE) noteDigest(context, sender, message);
  if (message.kind === 'pong') {
    receivePong(context, link, sender, message);
    return;
  }
  const isNewcomer = sender === NO_NODE && !claimsOwnedSlots(context, message.header);
  sendPing(context, link, 'pong', undefined, isNewcomer ? null : message.header);
  learnOwnHost(context, link, message.kind === 'meet', sender !== NO_NODE);
  if (sender === NO_NODE) {
    if (message.kind === 'meet') acceptMeet(context, link, message);
    else context.ignore('unknownSender');
    return;
  }
  noteQuestion(context, sender);
  notePingOfIntroduced(context, sender);
  if (message.kind === 'ping') noteAddress(context, sender, link, message.header);
  learn(context, sender, message);
}

/**
 * Notes the address in a PING on a member's link. A member that cannot prove its links speaks for
 * itself only from its own host.
 */
function noteAddress(
  context: GossipContext,
  sender: NodeIndex,
  link: LinkId,
  header: BusHeader,
): void {
  if (!isInbound(link)) return;
  const isProven =
    context.proofs.support(sender) !== ProofSupport.no || comesFromNode(context, link, sender);
  noteClaim(context, sender, announcedAddress(context, link, header), isProven);
}

function receivePong(
  context: GossipContext,
  link: LinkId,
  sender: NodeIndex,
  message: PingMessage,
): void {
  const { topology, links } = context;
  let speaker = sender;
  if (!isInbound(link)) {
    const node = links.nodeOf(link);
    const isNew = topology.hasStatus(node, StatusBit.handshake);
    if (isNew) {
      speaker = completeHandshake(context, link, message.header);
      if (speaker === NO_NODE) return;
      topology.setDataReceived(speaker, context.nowMs);
      observeHeader(context, speaker, message.header);
    } else if (topology.idOf(node) !== message.header.sender) {
      loseAddress(context, node);
      return;
    }
    noteLateness(context, link, speaker);
    noteAnswer(context, link, speaker, message.header);
    notePause(context, link, speaker, message.header);
    noteSupport(context, speaker, message.header, isNew);
    if (context.proofs.support(speaker) === ProofSupport.no) retryHeld(context, speaker);
  }
  if (speaker === NO_NODE) context.ignore('unknownSender');
  else learn(context, speaker, message);
}

/**
 * Handles the messages held back for a member that cannot prove its links. It has just answered, so
 * they may count now.
 */
function retryHeld(context: GossipContext, node: NodeIndex): void {
  for (const link of context.held.linksOf(context.topology.idOf(node))) {
    for (const message of context.held.take(link)) receive(context, link, message);
  }
}

/**
 * Notes that the primary has stopped writes for this replica. Only the answer to a PING that was sent
 * after the request tells that: a message may be left from an earlier pause, and the primary may have
 * taken writes since.
 */
function notePause(
  context: GossipContext,
  link: LinkId,
  speaker: NodeIndex,
  { messageFlags, offset }: BusHeader,
): void {
  const { topology, news, pauseQuestion: question } = context;
  if (question === null) return;
  if (question.link === link && question.earlierAnswers > 0) {
    question.earlierAnswers--;
  } else if (
    (messageFlags & MessageFlag.paused) !== 0 &&
    speaker === topology.primaryOf(topology.self)
  ) {
    context.pauseQuestion = null;
    news.push({ kind: 'primaryPaused', offset });
  }
}

/**
 * Handles the answer to a PING. A PONG on this node's own link is an answer; one on the peer's link
 * is a broadcast.
 */
function noteAnswer(
  context: GossipContext,
  link: LinkId,
  node: NodeIndex,
  header: BusHeader,
): void {
  const { topology, links, options, nowMs } = context;
  topology.setPongReceived(node, nowMs);
  topology.setPingSent(node, 0);
  context.agreements.noteExchange(node, false, nowMs);
  links.setReadsLight(link, (header.flags & NodeFlag.lightPublish) !== 0);
  const sentMs = links.notePong(link);
  if (sentMs !== 0) {
    if (countsForLease(context, header)) topology.setPingAnswered(node, sentMs);
    if (options.lease) noteVoteAgainstUs(context, node, header, sentMs);
  }
  noteReachable(context, node);
}

/**
 * Takes over what a PING, PONG or MEET says: the role before the slots, and the slots before the
 * gossip section.
 */
function learn(context: GossipContext, sender: NodeIndex, message: PingMessage): void {
  learnConfig(context, sender, message.header);
  if (message.extensions.length > 0) context.noteKnownBy(sender);
  processExtensions(context, sender, message);
  mergeGossip(context, sender, message.gossip);
  tellOfSuccessor(context, sender, message);
  if (context.reported.size > 0) withdrawReports(context, sender);
  askIfBack(context, sender);
}

/** Takes over what a member says about itself. */
function learnConfig(context: GossipContext, sender: NodeIndex, header: BusHeader): void {
  const handedOver = slotsHandedOver(context, sender, header);
  copyFlags(context, sender, header);
  takeConfigEpoch(context, sender, header);
  if (isStaleConfig(context, sender, header)) {
    context.ignore('staleConfig');
    return;
  }
  updateRole(context, sender, header);
  if (handedOver !== null) passSlotsOn(context, sender, handedOver, header.configEpoch);
  noteAcceptsSlots(context, sender, header);
  processSlotClaim(context, sender, header);
  resolveCollision(context, sender, header);
}
