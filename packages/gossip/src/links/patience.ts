// How long a new link may take to open and to answer.
//
// A link that does not open may have lost its first packet, and then another attempt helps. But its peer may also be overloaded, and then
// each abandoned attempt costs the peer a TLS handshake and delays the next one. So the limit grows with the member's silence.

import type { LinkId, NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { OPENING_TIMEOUTS_MAX } from '../state/limits.ts';

/** Whether a link to a member, or to one of its candidates, has had its time. An open link gets half of `timeoutMs` more. */
export function hasHadItsTime(
  { topology, links, nowMs }: GossipContext,
  link: LinkId,
  node: NodeIndex,
  timeoutMs: number,
): boolean {
  const createdMs = links.createdMs(link);
  const silentMs = createdMs - (topology.pingSentMs(node) || createdMs);
  const openingMs = Math.min(Math.max(silentMs, timeoutMs / 2), OPENING_TIMEOUTS_MAX * timeoutMs);
  return nowMs - createdMs > openingMs + (links.isUp(link) ? timeoutMs / 2 : 0);
}
