// Which of two processes with one id the cluster talks to. A member knows an id at one address. It
// opens its link to the process there, and tells that address to any other (duplicate-id.ts).

import { NO_LINK, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import type { Suspect } from '../state/duplicates.ts';
import { DUPLICATE_VALIDITY_MULTIPLIER } from '../state/limits.ts';

/** A member without slots may be a stranger that has just joined, so it counts only if no other node has slots. */
export function isWitness(context: GossipContext, node: NodeIndex): boolean {
  const { topology } = context;
  if (node === topology.self || !context.isMember(node)) return false;
  return (
    topology.isVoter(node) || topology.census.voters === Number(topology.isVoter(topology.self))
  );
}

/** `disputed`: some witnesses know the id at the suspect's address, and neither process has a majority of those that answer. */
export function holderByWitnesses(
  context: GossipContext,
  suspect: Suspect,
): 'self' | 'other' | 'disputed' {
  const { topology, links, options, nowMs } = context;
  const validMs = nowMs - options.nodeTimeoutMs * DUPLICATE_VALIDITY_MULTIPLIER;
  let [forSelf, forOther, undecided] = [0, 0, 0];
  for (const node of topology.nodes()) {
    if (!isWitness(context, node)) continue;
    const link = topology.inboundLink(node);
    const heardMs = link === NO_LINK ? Number.NEGATIVE_INFINITY : links.heardMs(link);
    const confirmedMs = suspect.confirmedMs.get(node) ?? Number.NEGATIVE_INFINITY;
    if (confirmedMs >= Math.max(validMs, heardMs)) forOther++;
    else if (heardMs >= validMs) forSelf++;
    else if (!topology.isPfail(node) && !topology.isFail(node)) undecided++;
  }
  if (forOther === 0 || forSelf > forOther + undecided) return 'self';
  return forOther > forSelf + undecided ? 'other' : 'disputed';
}
