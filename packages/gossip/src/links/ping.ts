// Hot path: per packet. Sends PING, PONG and MEET. gossip-section.ts chooses the nodes that they
// gossip about.

import {
  type BusHeader,
  type GossipEntry,
  MessageFlag,
  type PingMessage,
} from '@slotmesh/cluster-bus';
import { type LinkId, NO_LINK, NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { answerMarks } from '../lease/lease-answers.ts';
import { clusterIdEntry } from '../messages/cluster-id.ts';
import { extensionsFor } from '../messages/extensions.ts';
import { gossipSection } from '../messages/gossip-section.ts';
import { buildHeader } from '../messages/header.ts';
import { identityEntry, isDuplicateProbe } from '../messages/process-identity.ts';
import { Agreement } from '../state/agreements.ts';
import type { GossipContext } from '../state/context.ts';
import { isInbound } from '../state/link-table.ts';
import { ProofSupport } from '../state/peer-proofs.ts';
import { proofEntry } from './link-proof.ts';

const NO_ENTRIES: readonly GossipEntry[] = [];

/**
 * Sends a PING, PONG or MEET if the link is up. `more`: further gossip entries. `asked`: the header
 * of the PING that a PONG answers.
 */
export function sendPing(
  context: GossipContext,
  link: LinkId,
  kind: PingMessage['kind'],
  more: readonly GossipEntry[] = NO_ENTRIES,
  asked: BusHeader | null = null,
): void {
  const { topology, links, nowMs } = context;
  if (!links.isUp(link)) return;
  const receiver = links.nodeOf(link);
  if (kind !== 'pong' && receiver !== NO_NODE) {
    topology.setPingSent(receiver, nowMs);
    // The answer to a PING of a replica does not extend a lease: voters do not wait for a replica's
    // lease to expire.
    const isForLease = !context.savedClaim.isReplicaToOthers;
    if (isForLease && links.pingSentMs(link) === 0) links.setPingSent(link, nowMs);
    links.notePing(link);
  }
  // A MEET with an empty gossip section would say that this node was reset.
  if (kind === 'meet') context.agreements.doubt(receiver);
  const gossip = gossipSection(context, receiver);
  for (const entry of more) gossip.push(entry);
  if (kind !== 'pong' && isDuplicateProbe(context, receiver)) gossip.push(identityEntry(context));
  // Only a node that does not know this one reads the cluster's id.
  if (context.options.clusterId && context.agreements.with(receiver) === Agreement.none) {
    gossip.push(clusterIdEntry(context.options.clusterId));
  }
  context.send(link, {
    kind,
    // A PONG on this node's own link is a broadcast, not an answer.
    header:
      kind === 'pong' && isInbound(link)
        ? answerHeader(context, receiver, asked)
        : buildHeader(context),
    gossip,
    extensions: extensionsFor(context, receiver),
  });
}

/**
 * The header of an answer. If the answer must not extend the receiver's write lease, it says so,
 * provided that the receiver reads the flag. All other answers count, so this voter has to remember
 * when it sent them.
 */
function answerHeader(
  context: GossipContext,
  receiver: NodeIndex,
  asked: BusHeader | null,
): BusHeader {
  const { topology, nowMs } = context;
  // The PING came in a member's name on an unproven link, or from an unknown node that claims a
  // member's slots. This voter does not remember the answer, so it must not extend a lease.
  if (receiver === NO_NODE) {
    return buildHeader(context, asked === null ? 0 : MessageFlag.uncounted);
  }
  const isAware = topology.hasStatus(receiver, StatusBit.leaseAware);
  const marks = isAware ? answerMarks(context, receiver, asked) : 0;
  if (marks === 0) topology.setAnswerSent(receiver, nowMs);
  return buildHeader(context, marks);
}

/**
 * Sends the first message on a new link: a MEET if an operator ordered it and the node is still
 * unknown, otherwise a PING.
 * A new member that may not know this node gets a PING as well, and its MEET after it has answered
 * (meet-retries.ts). Redis sends the MEET at once. But a node of another cluster may have the
 * address by now, and the MEET would make it accept this node.
 */
export function greet(context: GossipContext, link: LinkId): void {
  const { topology, links } = context;
  const node = links.nodeOf(link);
  const pendingMs = topology.pingSentMs(node);
  // Another process may be at the other end.
  context.agreements.doubt(node);
  const { handshake, meet } = StatusBit;
  const isMet = topology.hasStatus(node, handshake) && topology.hasStatus(node, meet);
  const isProving = context.isMember(node) && context.proofs.support(node) !== ProofSupport.no;
  sendPing(context, link, isMet ? 'meet' : 'ping', isProving ? [proofEntry(context, node)] : []);
  // A PING that was unanswered on the previous link stays unanswered. Otherwise a node that accepts
  // connections but never answers would not become pfail.
  if (pendingMs !== 0) topology.setPingSent(node, pendingMs);
}

/**
 * Sends this node's news to all members at once, as a PONG. If the address of this node has
 * changed, it has to be a PING: members take an address only from a PING.
 */
export function announceToMembers(context: GossipContext, kind: 'ping' | 'pong'): void {
  const { topology } = context;
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (!context.isMember(node)) continue;
    const link = topology.outboundLink(node);
    if (link !== NO_LINK && !isInbound(link)) sendPing(context, link, kind);
  }
}

/** Sends a PONG to the other nodes of this shard. */
export function announceToShard(context: GossipContext): void {
  const { topology } = context;
  const { self } = topology;
  const own = topology.primaryOf(self);
  const head = own === NO_NODE ? self : own;
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (!context.isMember(node) || node === self) continue;
    if (node !== head && topology.primaryOf(node) !== head) continue;
    const link = topology.outboundLink(node);
    if (link !== NO_LINK) sendPing(context, link, 'pong');
  }
}
