// Members that may have moved to another address.
// A message in a member's name from a new address has one of three senders: the member after a
// move, another process with the same id (duplicate-id.ts), or a stranger. So the known address
// stays in use while the member answers there. Only when it does not answer is it looked for at the
// new address. Redis moves the member at once, so one forged PING leads all nodes to a stranger.

import { type NodeAddress, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { noteMove } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import { RELOCATION_DIVISOR } from '../state/limits.ts';
import { moveNode } from './address.ts';

/** Remembers an unproven claim that a member has moved to `address`. */
export function noteClaim(context: GossipContext, node: NodeIndex, address: NodeAddress): void {
  context.sightings.set(node, { address, sinceMs: context.nowMs, isClaimed: true });
}

/** Moves members to their claimed addresses if they do not answer at the known ones any more. */
export function followClaims(context: GossipContext): void {
  const { topology, sightings, options, proofs, nowMs } = context;
  for (const [node, { address, sinceMs, isClaimed }] of sightings) {
    if (nowMs - sinceMs > options.nodeTimeoutMs) sightings.delete(node);
    else if (isClaimed && isGone(context, node)) {
      const former = topology.addressOf(node);
      sightings.delete(node);
      // The tokens were given to the process at the former address.
      proofs.forget(node);
      context.dropInboundLink(node);
      noteMove(context, node, former);
      moveNode(context, node, address);
    }
  }
}

/** Whether a member has no known address, or has not answered there for a while. */
export function isGone({ topology, options, nowMs }: GossipContext, node: NodeIndex): boolean {
  if (topology.hasStatus(node, StatusBit.noAddress)) return true;
  const pingSentMs = topology.pingSentMs(node);
  return pingSentMs !== 0 && nowMs - pingSentMs > options.nodeTimeoutMs / RELOCATION_DIVISOR;
}
