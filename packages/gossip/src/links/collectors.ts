// A voter sends its failure reports to a few collectors at once. Otherwise each report would wait for the next heartbeat on each link,
// and many nodes would reach a majority of reports together and announce the same failure.
//
// The collectors are the voters with the smallest ids that answer. Voters that reach each other choose the same ones. If they do not,
// the reports still travel with the heartbeats.

import type { Millis } from '@slotmesh/machine';
import type { NodeIndex } from '@slotmesh/topology';
import { extensionsFor } from '../messages/extensions.ts';
import { suspectsSection } from '../messages/gossip-section.ts';
import { buildHeader } from '../messages/header.ts';
import type { GossipContext } from '../state/context.ts';
import { COLLECTORS } from '../state/limits.ts';

/** A voter that owes an answer for this fraction of the node timeout is no collector. */
const LATE_DIVISOR = 4;

export class Collectors {
  #reportedMs: Millis = Number.NEGATIVE_INFINITY;

  /** To be called in each tick in which nodes are pfail. `hasNews`: one of them was not before. Reports expire, so they are repeated. */
  report(context: GossipContext, hasNews: boolean): void {
    const { topology, options, nowMs } = context;
    if (!topology.isVoter(topology.self)) return;
    if (!hasNews && nowMs - this.#reportedMs < options.nodeTimeoutMs / 2) return;
    this.#reportedMs = nowMs;
    for (const node of chooseCollectors(context)) {
      if (node === topology.self) continue;
      context.send(topology.outboundLink(node), {
        kind: 'pong',
        header: buildHeader(context),
        gossip: suspectsSection(context, node),
        extensions: extensionsFor(context, node),
      });
    }
  }
}

function chooseCollectors(context: GossipContext): NodeIndex[] {
  const { topology } = context;
  const chosen: NodeIndex[] = [];
  for (const node of topology.nodes()) {
    if (node !== topology.self && !mayCollect(context, node)) continue;
    const id = topology.idOf(node);
    const place = chosen.findIndex((other) => id < topology.idOf(other));
    chosen.splice(place === -1 ? chosen.length : place, 0, node);
    if (chosen.length > COLLECTORS) chosen.pop();
  }
  return chosen;
}

function mayCollect(context: GossipContext, node: NodeIndex): boolean {
  const { topology, links, agreements, options, nowMs } = context;
  if (!agreements.readsDigests(node) || !topology.isVoter(node)) return false;
  const sentMs = topology.pingSentMs(node);
  const isLate = sentMs !== 0 && nowMs - sentMs > options.nodeTimeoutMs / LATE_DIVISOR;
  return !isLate && links.isUp(topology.outboundLink(node));
}
