// Whether the nodes of a cluster in memory agree and serve all slots, and if not, what is missing.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import type { Server } from '@slotmesh/server';
import type { MemoryNode } from './memory-node.ts';

type ClusterTable = NonNullable<Server['cluster']>['topology'];

/** Says what is missing. The text is only made for an error. */
export type Problem = () => string;

/**
 * What keeps the `answering` nodes from serving all slots on their own; null if nothing does. `nodes` are all of the cluster, so that the
 * text can say what has happened to the others.
 */
export function findProblem(
  answering: readonly MemoryNode[],
  nodes: readonly MemoryNode[],
): Problem | null {
  if (answering.length === 0) return () => 'no node answers';
  const starting = answering.find(({ server }) => server.state !== 'running');
  if (starting !== undefined) return () => `${nameOf(starting)} is still starting`;
  const ids = new Set(answering.map(({ server }) => ownId(clusterOf(server).topology)));
  const views = new Set<string>();
  for (const node of answering) {
    const { topology, durable } = clusterOf(node.server);
    if (durable?.isDown) return () => `${nameOf(node)} is down: ${durable.stallReason}`;
    if (servedSlots(topology, ids) < SLOT_COUNT) {
      return () => ownerlessSlots(topology, ids, answering, nodes);
    }
    if (topology.clusterState !== 'ok') return () => `${nameOf(node)} says cluster_state:fail`;
    const waiting = whatItLacks(node.server);
    if (waiting !== null) return () => `${nameOf(node)} ${waiting}`;
    views.add(viewOf(topology));
    if (views.size > 1) {
      return () => `${nameOf(node)} knows other owners of slots, or other replicas, than its peers`;
    }
  }
  return null;
}

/** Throws if the server is not a cluster's. */
export function clusterOf({ cluster }: Server): NonNullable<Server['cluster']> {
  if (cluster === null) throw new Error('cluster-enabled is no');
  return cluster;
}

function nameOf({ address, port }: { readonly address: string; readonly port: number }): string {
  return `${address}:${port}`;
}

/** A primary has to take writes, a replica needs the data of its primary. */
function whatItLacks(server: Server): string | null {
  const cluster = clusterOf(server);
  const { durable } = cluster;
  if (durable?.machine.record) {
    const { record, role, stall } = durable.machine;
    const isReady = record.phase === 'on' && (role === 'leader' || role === 'member') && !stall;
    if (!isReady) return `is not ready for durable writes: ${durable.stallReason || role}`;
  }
  if (server.replication.role === 'replica') {
    return server.replication.isLinkUp ? null : 'does not have the data of its primary yet';
  }
  const { count, first } = cluster.topology.slotsOf(cluster.topology.self);
  return count === 0 || cluster.serves(first, true) ? null : 'does not take writes yet';
}

function ownId(topology: ClusterTable): string {
  return topology.idOf(topology.self);
}

/** How many slots belong to these nodes. */
function servedSlots(topology: ClusterTable, ids: ReadonlySet<string>): number {
  let count = 0;
  for (const node of topology.nodes()) {
    if (ids.has(topology.idOf(node))) count += topology.slotsOf(node).count;
  }
  return count;
}

/** Names the slots that none of the nodes `ids` owns, with what has happened to their owners. */
function ownerlessSlots(
  topology: ClusterTable,
  ids: ReadonlySet<string>,
  answering: readonly MemoryNode[],
  nodes: readonly MemoryNode[],
): string {
  const problems: string[] = [];
  let unassigned = SlotSet.ALL;
  for (const node of topology.nodes()) {
    const slots = topology.slotsOf(node);
    unassigned = unassigned.difference(slots);
    if (slots.count === 0 || ids.has(topology.idOf(node))) continue;
    const { host, port } = topology.addressOf(node);
    const owner = nodes.find((one) => one.address === host && one.port === port);
    const name = nameOf({ address: host, port });
    problems.push(
      `slots ${slots} are not served, because ${name} ${fateOf(owner, answering)} and no replica has taken its place`,
    );
  }
  if (unassigned.count > 0) problems.push(`slots ${unassigned} have no owner`);
  return problems.join('; ');
}

function fateOf(node: MemoryNode | undefined, answering: readonly MemoryNode[]): string {
  if (node === undefined) return 'is unknown';
  if (!node.isRunning) return 'does not run';
  if (!node.isAnswering) return 'is paused';
  return answering.includes(node) ? 'has not joined' : 'is cut off';
}

/** What a node knows of the nodes that do not fail: the same text for the same knowledge. */
function viewOf(topology: ClusterTable): string {
  const rows: string[] = [];
  for (const node of topology.nodes()) {
    if (topology.isFail(node)) continue;
    // The config epoch of a replica means nothing: others know that of its primary.
    const role = topology.isReplica(node)
      ? topology.idOf(topology.primaryOf(node))
      : topology.configEpochOf(node);
    rows.push(`${topology.idOf(node)} ${role} ${topology.slotsOf(node).count}`);
  }
  return rows.sort().join('\n');
}
