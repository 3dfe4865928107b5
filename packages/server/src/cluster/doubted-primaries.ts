// Shards with durable writes elect a successor without the other nodes. A node that cannot reach that successor continues to name the former
// primary, also while it serves its own shard and reaches most primaries.

import type { ShardRecord } from '@slotmesh/durability';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';

/** The primaries of other nodes' shards that may have been replaced by a replica that this node cannot reach, each with its replicas. */
export function doubtedPrimaries(
  topology: Topology,
  records: readonly ShardRecord[],
): Map<NodeIndex, readonly NodeIndex[]> {
  if (records.length === 0) return new Map();
  const isLost = (node: NodeIndex): boolean =>
    node === NO_NODE || topology.isPfail(node) || topology.isFail(node);
  const replicas = replicasByPrimary(topology);
  const withLostReplica = [...replicas].filter(
    ([primary, nodes]) => primary !== topology.self && nodes.some(isLost),
  );
  if (withLostReplica.length === 0) return new Map();
  const recordOf = recordsByOwner(topology, records);
  return new Map(
    withLostReplica.filter(([primary, nodes]) => {
      const record = recordOf.get(primary);
      if (record === undefined) return false;
      if (isLost(primary) || record.leader !== topology.idOf(primary)) return true;
      // Another node follows a lost replica, so that one has been promoted.
      if (nodes.some((node) => isLost(node) && replicas.has(node))) return true;
      const lostKeepers = record.keepers.filter((id) => isLost(topology.find(id)));
      return 2 * lostKeepers.length > record.keepers.length;
    }),
  );
}

function replicasByPrimary(topology: Topology): Map<NodeIndex, NodeIndex[]> {
  const replicas = new Map<NodeIndex, NodeIndex[]>();
  for (const node of topology.nodes()) {
    const primary = topology.primaryOf(node);
    if (primary !== NO_NODE) replicas.set(primary, [...(replicas.get(primary) ?? []), node]);
  }
  return replicas;
}

/** For each primary, the first record that has one of its slots. */
function recordsByOwner(
  topology: Topology,
  records: readonly ShardRecord[],
): Map<NodeIndex, ShardRecord> {
  const found = new Map<NodeIndex, ShardRecord>();
  for (const record of records) {
    const { slots } = record;
    if (slots.count === 0) continue;
    const first = topology.ownerOf(slots.first);
    // Except around a move, one primary has all slots of a record.
    const isWhole = first !== NO_NODE && topology.slotsOf(first).includes(slots);
    for (const owner of isWhole ? [first] : [...slots].map((slot) => topology.ownerOf(slot))) {
      if (!found.has(owner)) found.set(owner, record);
    }
  }
  return found;
}
