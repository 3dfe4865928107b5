// Places primaries and replicas so that the loss of one machine or zone takes no whole shard.

import { formatOf } from '@slotmesh/slot-migration/internal';
import { crowdingOf } from '@slotmesh/topology/internal';
import { kindOf, mayFollow } from './agreement.ts';
import { crowdingBeside, placeOf } from './places.ts';
import { isLive, type LiveNode, ownersOf, replicasOf, type SurveyedNode } from './survey.ts';

export interface Shard {
  readonly primary: LiveNode;
  readonly replicas: readonly LiveNode[];
}

type OpenShard = { readonly primary: LiveNode; readonly replicas: LiveNode[] };

/** Sharing a place with the primary counts this many times as much as sharing it with another replica. */
const COST = { cannotFollow: 1e12, besidePrimary: 30 } as const;

/** The shards of a new cluster. They depend only on the order, places and versions of the nodes, so a second run finds the same. */
export function layOut(nodes: readonly LiveNode[], shardCount: number): Shard[] {
  const spread = alternatePlaces(nodes);
  const shards = assign(spread, shardCount);
  if (shards.every((shard) => costOf(shard) < COST.cannotFollow)) return shards;
  // Every server can follow one that writes an old format.
  spread.sort((a, b) => formatOf(kindOf(a)) - formatOf(kindOf(b)));
  return assign(spread, shardCount);
}

/** Each next node is the first of those that are farthest from the nodes before it. */
function alternatePlaces(nodes: readonly LiveNode[]): LiveNode[] {
  const rest = nodes.map((node) => ({ node, place: placeOf(node), crowding: 0 }));
  return nodes.map(() => {
    const next = rest.reduce((best, one) => (one.crowding < best.crowding ? one : best));
    rest.splice(rest.indexOf(next), 1);
    for (const one of rest) one.crowding += crowdingOf(one.place, [next.place]);
    return next.node;
  });
}

/** The first nodes are the primaries. Swaps of two replicas cannot improve every start, so two starts are tried. */
function assign(nodes: readonly LiveNode[], shardCount: number): Shard[] {
  const [inOrder, rotated] = [0, 1].map((shift) => improve(deal(nodes, shardCount, shift)));
  const total = (shards: readonly Shard[]) => shards.reduce((sum, one) => sum + costOf(one), 0);
  return total(rotated) < total(inOrder) ? rotated : inOrder;
}

/** Deals out the replicas in rounds. Each round begins `shift` shards further. */
function deal(nodes: readonly LiveNode[], shardCount: number, shift: number): OpenShard[] {
  const shardOf = (k: number) => (k + shift * (1 + Math.floor(k / shardCount))) % shardCount;
  return nodes.slice(0, shardCount).map((primary, i) => ({
    primary,
    replicas: nodes.slice(shardCount).filter((_, k) => shardOf(k) === i),
  }));
}

/** Swaps two replicas as long as that lowers the cost. */
function improve(shards: OpenShard[]): Shard[] {
  const places = shards.flatMap((shard) => shard.replicas.map((_, index) => ({ shard, index })));
  type Place = (typeof places)[number];
  const swap = (a: Place, b: Place): void => {
    const node = a.shard.replicas[a.index];
    a.shard.replicas[a.index] = b.shard.replicas[b.index];
    b.shard.replicas[b.index] = node;
  };
  for (let isImproving = true; isImproving; ) {
    isImproving = false;
    for (const a of places) {
      if (costOf(a.shard) === 0) continue;
      for (const b of places) {
        const before = costOf(a.shard) + costOf(b.shard);
        swap(a, b);
        if (costOf(a.shard) + costOf(b.shard) < before) isImproving = true;
        else swap(a, b);
      }
    }
  }
  return shards;
}

function costOf({ primary, replicas }: Shard): number {
  let cost = 0;
  for (const [i, replica] of replicas.entries()) {
    if (!mayFollow(replica, primary)) cost += COST.cannotFollow;
    cost += crowdingCost(replica, primary, replicas.slice(0, i));
  }
  return cost;
}

function crowdingCost(replica: LiveNode, primary: LiveNode, siblings: readonly LiveNode[]): number {
  return (
    COST.besidePrimary * crowdingBeside(replica, [primary]) + crowdingBeside(replica, siblings)
  );
}

/**
 * The primary that needs `replica` most: one with the fewest replicas that answer, and of those the shard that is farthest away.
 * Null if it can follow none.
 */
export function neediestPrimary(
  replica: LiveNode,
  nodes: readonly SurveyedNode[],
): LiveNode | null {
  const live = nodes.filter(isLive).filter(({ id }) => id !== replica.id);
  const candidates = ownersOf(live)
    .filter((primary) => mayFollow(replica, primary))
    .map((primary) => {
      const siblings = replicasOf(live, primary);
      return { primary, size: siblings.length, cost: crowdingCost(replica, primary, siblings) };
    });
  return candidates.sort((a, b) => a.size - b.size || a.cost - b.cost)[0]?.primary ?? null;
}
