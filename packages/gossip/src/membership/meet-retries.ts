// Repeats the MEET to a member that may not know this node.
//
// A connection can break at any point of a handshake. Then one side knows the other, but not the
// reverse. So each side marks a new member (`StatusBit.meet`) and sends it a MEET from time to
// time, until the member shows that it knows this node (`GossipContext.noteKnownBy`). Redis 7.0
// shows it by a link to this node that outlives a handshake, or through a node of its cluster.
//
// The member ignores a MEET while it still waits for its side of an interrupted handshake. So a
// MEET counts as a try only if a full handshake timeout has passed since the one before.

import { type LinkId, NO_LINK, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { sendPing } from '../links/ping.ts';
import { identityEntry } from '../messages/process-identity.ts';
import type { GossipContext } from '../state/context.ts';
import { handshakeTimeoutMs, MEET_RETRIES_MAX, MEET_RETRIES_MIN } from '../state/limits.ts';

/** The MEETs sent to one member. */
interface RepeatedMeet {
  /** The MEETs that had a chance to be accepted. */
  tries: number;
  /** When the last MEET was sent; before the first one, when the member was first checked. */
  lastMs: number;
  /** The link on which the last MEET was sent. */
  link: LinkId;
}

/**
 * Handles a PING or MEET from `node`. If the gossip of a new member has added `node`, that member has this node in its table, or will
 * learn it by gossip from `node`. So the member gets no further MEET, which Redis would accept even after FORGET.
 */
export function notePingOfIntroduced(context: GossipContext, node: NodeIndex): void {
  const introducer = context.introducers.get(node);
  if (introducer === undefined) return;
  context.introducers.delete(node);
  context.noteKnownBy(introducer);
}

export class MeetRetries {
  readonly #owed = new Map<NodeIndex, RepeatedMeet>();

  /** Checks a member that is marked for a MEET, and sends one if it is due. */
  watch(context: GossipContext, node: NodeIndex): void {
    const { topology, links, options, nowMs } = context;
    const timeoutMs = handshakeTimeoutMs(options.nodeTimeoutMs);
    const inbound = topology.inboundLink(node);
    if (inbound !== NO_LINK && nowMs - links.createdMs(inbound) > timeoutMs) {
      this.#settle(context, node);
      return;
    }
    const link = topology.outboundLink(node);
    // Until the first answer it is unknown which node is at the other end of the link.
    const hasAnswered =
      link !== NO_LINK &&
      links.isUp(link) &&
      (links.pingSentMs(link) === 0 || topology.pingAnsweredMs(node) > links.createdMs(link));
    let owed = this.#owed.get(node);
    if (owed === undefined) {
      // On a link that is opened later the MEET is due at once.
      owed = { tries: 0, lastMs: nowMs, link: hasAnswered ? link : NO_LINK };
      this.#owed.set(node, owed);
    }
    if (!hasAnswered) return;
    const isTry = nowMs - owed.lastMs > timeoutMs;
    if (link === owed.link && !isTry) return;
    // A node that was told to forget this one does not answer during the ban. The MEETs have to
    // stop before the ban ends, or they would bring this node back.
    const triesMax = Math.floor((options.blacklistTtlS * 500) / timeoutMs);
    if (owed.tries >= Math.min(Math.max(triesMax, MEET_RETRIES_MIN), MEET_RETRIES_MAX)) {
      this.#settle(context, node);
      return;
    }
    if (isTry) owed.tries++;
    owed.lastMs = nowMs;
    owed.link = link;
    // With an empty gossip section the MEET would say that this node was reset, and end such a ban.
    sendPing(context, link, 'meet', [identityEntry(context)]);
  }

  #settle(context: GossipContext, node: NodeIndex): void {
    context.topology.setStatus(node, StatusBit.meet, false);
    this.#owed.delete(node);
  }

  /** Removes entries of nodes that are gone or need no MEET any more. */
  sweep(context: GossipContext): void {
    const { topology } = context;
    for (const node of this.#owed.keys()) {
      if (!topology.has(node) || !topology.hasStatus(node, StatusBit.meet)) this.#owed.delete(node);
    }
  }
}
