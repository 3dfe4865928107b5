// Members that may have moved to another address.
// A message in a member's name from a new address has one of three senders: the member after a
// move, another process with the same id (duplicate-id.ts), or a stranger. So the known address
// stays in use while the member answers there. Only when it does not answer is it looked for at the
// new address. Redis moves the member at once, so one forged PING leads all nodes to a stranger.

import { type NodeAddress, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { noteMove } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import { RELOCATION_DIVISOR } from '../state/limits.ts';
import { moveNode, samePlace } from './address.ts';

/** Remembers an unproven claim that a member has moved to `address`. */
export function noteClaim(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  context.sightings.set(node, { address, sinceMs: context.nowMs, isClaimed: true });
}

/** Moves members to their claimed addresses if they do not answer at the known ones any more. */
export function followClaims(context: GossipContext): void {
  const { sightings, options, nowMs } = context;
  for (const [node, { address, sinceMs, isClaimed }] of sightings) {
    if (nowMs - sinceMs > options.nodeTimeoutMs) sightings.delete(node);
    else if (isClaimed && isGone(context, node)) {
      sightings.delete(node);
      relocate(context, node, address);
      const former = sightings.get(node);
      if (former !== undefined) sightings.set(node, { ...former, isFallback: true });
    }
  }
}

/** Gives a member's id to the process at `address`. The process at the former address cannot speak for the member any more. */
export function relocate(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  const former = context.topology.addressOf(node);
  if (!samePlace(former, address)) {
    context.proofs.forget(node);
    context.dropInboundLink(node);
    // Gossip may be older than the member's own claim.
    if (!context.sightings.get(node)?.isClaimed) noteMove(context, node, former);
  }
  moveNode(context, node, address);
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
