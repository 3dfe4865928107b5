// Hot path: per read. Which node of a shard serves a read.

import type { ClusterNode } from './cluster-node.ts';

/** A primary with its replicas. */
export class Shard {
  readonly primary: ClusterNode;
  readonly replicas: readonly ClusterNode[];
  /** The primary, then the replicas. */
  readonly nodes: readonly ClusterNode[];
  /** Number of reads so far, for policies that take the nodes in turn. */
  turn = 0;

  constructor(primary: ClusterNode, replicas: readonly ClusterNode[] = []) {
    this.primary = primary;
    this.replicas = replicas;
    this.nodes = [primary, ...replicas];
  }
}

/**
 * Where reads are sent:
 *
 * - `primary`: always to the primary. The only choice in which a client is sure to see its own writes.
 * - `preferReplica`: to the replicas in turn, and to the primary if none can be reached.
 * - `roundRobin`: to all nodes in turn.
 * - `nearest`: to the node with the lowest latency. Nodes that were not measured yet come first.
 */
export type ReadPolicy = 'primary' | 'preferReplica' | 'roundRobin' | 'nearest';

/**
 * The node of `shard` for the next read. The primary if no node can be reached. With a `zone`, the policy chooses among the nodes of
 * that zone, and among all only if it finds none there.
 */
export function readerOf(shard: Shard, policy: ReadPolicy, zone = ''): ClusterNode {
  return (
    (zone === '' ? null : choose(shard, policy, zone)) ?? choose(shard, policy, '') ?? shard.primary
  );
}

function choose(shard: Shard, policy: ReadPolicy, zone: string): ClusterNode | null {
  switch (policy) {
    case 'primary':
      return shard.primary;
    case 'preferReplica':
      return nextOf(shard.replicas, shard, zone);
    case 'roundRobin':
      return nextOf(shard.nodes, shard, zone);
    case 'nearest':
      return nearestOf(shard.nodes, zone);
  }
}

function nextOf(nodes: readonly ClusterNode[], shard: Shard, zone: string): ClusterNode | null {
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[shard.turn++ % nodes.length];
    if (canServe(node, zone)) return node;
  }
  return null;
}

function nearestOf(nodes: readonly ClusterNode[], zone: string): ClusterNode | null {
  let best: ClusterNode | null = null;
  for (const node of nodes) {
    if (canServe(node, zone) && (best === null || node.latencyMs < best.latencyMs)) best = node;
  }
  return best;
}

function canServe(node: ClusterNode, zone: string): boolean {
  return node.isReachable && (zone === '' || node.zone === zone);
}
