// The steward's rules for places: they keep the primaries, and the nodes of each shard, on different machines and in different zones.
// Each change lowers the crowding, or makes way for one that does, so the cluster comes to rest.

import { CROWDING } from '@slotmesh/topology/internal';
import { replicate } from '../admin/create.ts';
import { recordOf } from '../admin/durable-state.ts';
import { promotion } from '../admin/failover.ts';
import { crowdingBeside } from '../admin/places.ts';
import { harmOfLeaving, harmOfPromotion } from '../admin/service-guards.ts';
import type { LiveNode } from '../admin/survey.ts';
import { release } from './healing.ts';
import { cheapest, type Rule } from './situation.ts';

/** A shard with too many replicas gives up the one that is worst placed. Of equal ones a keeper stays, or it would have to be replaced. */
export const releaseSurplus: Rule = (situation) => {
  const surplus = situation.free.filter((node) => situation.isPlaced(node));
  const keepers = new Set(situation.owners.flatMap((primary) => recordOf(primary)?.keepers ?? []));
  const worst = cheapest(
    surplus,
    (node) => Number(keepers.has(node.id)) - 2 * situation.crowdingOf(node),
  );
  return worst === undefined ? [] : [release(worst, situation.live)];
};

/**
 * Replaces a badly placed replica by a spare node, or swaps it with a replica of another shard. Either is one step here: it gives a shard
 * a replica too many, and other rules take the worst one away.
 */
export const spreadCopies: Rule = (situation) => {
  const { owners, nodes, record, free } = situation;
  if (!situation.isStaffed) return [];
  const places = owners.flatMap((primary) =>
    situation
      .replicasOf(primary)
      .map((node) => ({ primary, node, cost: situation.crowdingOf(node) })),
  );
  const crowded = places.filter(({ cost }) => cost > 0);
  for (const { primary, node, cost } of crowded) {
    const spare = free.find((one) => situation.crowdingIn(one, primary, node) < cost);
    if (spare !== undefined) return [replicate(spare, primary)];
  }
  // A swap takes a copy away for a while. An only replica is worth that if one machine's failure would take both copies anyway.
  for (const a of crowded.filter(({ cost }) => record.replicas > 1 || cost >= CROWDING.machine)) {
    const partner = places.find((b) => {
      if (b.primary === a.primary) return false;
      const after = situation.crowdingIn(a.node, b.primary, b.node);
      return after + situation.crowdingIn(b.node, a.primary, a.node) < a.cost + b.cost;
    });
    if (partner !== undefined && harmOfLeaving(a.node, nodes) === null) {
      return [replicate(a.node, partner.primary)];
    }
  }
  return [];
};

interface Handover {
  readonly from: LiveNode;
  readonly to: LiveNode;
  /** By how much it alone changes the crowding of the primaries. */
  readonly change: number;
}

/** Failovers gather primaries on one machine, whose loss would then leave no majority. */
export const spreadPrimaries: Rule = (situation) => {
  const { owners, nodes } = situation;
  const handovers = owners.flatMap((from): Handover[] => {
    const others = owners.filter((one) => one !== from);
    const cost = crowdingBeside(from, others);
    return situation
      .replicasOf(from)
      .filter((to) => to.report.settings?.get('cluster-replica-no-failover') !== 'yes')
      .map((to) => ({ from, to, change: crowdingBeside(to, others) - cost }))
      .filter(({ to, change }) => change <= 0 && harmOfPromotion(to, nodes) === null);
  });
  const near = (a: LiveNode, b: LiveNode): number => crowdingBeside(a, [b]);
  // With primaries on machines A, A and B, the one on B may have to move to C before one of A can move to B.
  const makesWay = (a: Handover, b: Handover): boolean =>
    a.from !== b.from &&
    near(b.to, a.to) - near(b.to, a.from) < near(b.from, a.to) - near(b.from, a.from);
  const next =
    handovers.find(({ change }) => change < 0) ??
    handovers.find((a) => handovers.some((b) => makesWay(a, b)));
  return next === undefined ? [] : [promotion(next.to, nodes, 'safe')];
};
