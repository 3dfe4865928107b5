// Places primaries and replicas so that the loss of one machine takes no whole shard.

import { formatOf } from '../../coordinator/server-kind.ts';
import { kindOf, mayFollow } from './agreement.ts';
import { isLive, type LiveNode, ownersOf, replicasOf, type SurveyedNode } from './survey.ts';

export interface Shard {
  readonly primary: LiveNode;
  readonly replicas: readonly LiveNode[];
}

type OpenShard = { readonly primary: LiveNode; readonly replicas: LiveNode[] };

/** Each cost outweighs any number of the smaller ones. */
const COST = { cannotFollow: 1e9, hostOfPrimary: 1e4, hostOfSibling: 1 } as const;

/** The shards of a new cluster. They depend only on the order, hosts and versions of the nodes, so a second run finds the same. */
export function layOut(nodes: readonly LiveNode[], shardCount: number): Shard[] {
  const spread = alternateHosts(nodes);
  const shards = assign(spread, shardCount);
  if (shards.every((shard) => costOf(shard) < COST.cannotFollow)) return shards;
  // Every server can follow one that writes an old format.
  spread.sort((a, b) => formatOf(kindOf(a)) - formatOf(kindOf(b)));
  return assign(spread, shardCount);
}

/** The first node of each host, then the second of each, and so on. */
function alternateHosts(nodes: readonly LiveNode[]): LiveNode[] {
  const turnOf = (node: LiveNode) => nodes.filter(({ host }) => host === node.host).indexOf(node);
  const turns = new Map(nodes.map((node) => [node, turnOf(node)]));
  return [...nodes].sort((a, b) => (turns.get(a) as number) - (turns.get(b) as number));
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
    if (replica.host === primary.host) cost += COST.hostOfPrimary;
    if (replicas.slice(0, i).some(({ host }) => host === replica.host)) cost += COST.hostOfSibling;
  }
  return cost;
}

/**
 * The primary that needs `replica` most: one with the fewest replicas that answer, and if possible on another host. Null if
 * it can follow none.
 */
export function neediestPrimary(
  replica: LiveNode,
  nodes: readonly SurveyedNode[],
): LiveNode | null {
  const live = nodes.filter(isLive).filter(({ id }) => id !== replica.id);
  const rank = (primary: LiveNode): number =>
    replicasOf(live, primary).length + (primary.host === replica.host ? 0.5 : 0);
  const candidates = ownersOf(live).filter((primary) => mayFollow(replica, primary));
  return candidates.sort((a, b) => rank(a) - rank(b))[0] ?? null;
}
