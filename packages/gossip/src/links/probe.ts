// A probe shows that a member is at its address now: it answers a PING that leaves after the question came up. An answer to an earlier
// PING does not show that, because the member may have sent it and gone, and another process may have the address since.

import { NO_LINK, NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { sendPing } from './ping.ts';

/** Returns what has become of the PING. `lost`: its link was not up or has closed, as it does when another node answers. */
export type Probe = () => 'pending' | 'answered' | 'lost';

export function sendProbe(context: GossipContext, node: NodeIndex): Probe {
  const { topology, links } = context;
  const link = node === NO_NODE ? NO_LINK : topology.outboundLink(node);
  if (link === NO_LINK || !links.isUp(link)) return () => 'lost';
  const pendingMs = topology.pingSentMs(node);
  sendPing(context, link, 'ping');
  // The time in which the member has to answer must not start again.
  if (pendingMs !== 0) topology.setPingSent(node, pendingMs);
  const dueCount = links.answerCount(link) + links.unansweredPings(link);
  return () => {
    if (!links.has(link)) return 'lost';
    return links.answerCount(link) >= dueCount ? 'answered' : 'pending';
  };
}
