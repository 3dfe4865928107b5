// Shards with durable writes elect a successor without the other nodes. A node that cannot reach that successor continues to name the former
// primary, also while it serves its own shard and reaches most primaries.

import type { ShardRecord } from '@slotmesh/durability';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';

/** The primaries of other nodes' shards that may have been replaced by a replica that this node cannot reach. */
export function doubtedPrimaries(topology: Topology, records: readonly ShardRecord[]): NodeIndex[] {
  if (records.length === 0) return [];
  const isLost = (node: NodeIndex): boolean =>
    node === NO_NODE || topology.isPfail(node) || topology.isFail(node);
  const withLostReplica = [...topology.nodes()]
    .filter(isLost)
    .map((node) => topology.primaryOf(node));
  return [...new Set(withLostReplica)].filter((primary) => {
    if (primary === NO_NODE || primary === topology.self) return false;
    const record = records.find(({ slots }) => slots.intersects(topology.slotsOf(primary)));
    if (record === undefined) return false;
    if (isLost(primary) || record.leader !== topology.idOf(primary)) return true;
    // Another node follows a lost replica, so that one has been promoted.
    const isFollowed = (node: NodeIndex) => isLost(node) && topology.replicasOf(node).length > 0;
    if (topology.replicasOf(primary).some(isFollowed)) return true;
    const lostKeepers = record.keepers.filter((id) => isLost(topology.find(id)));
    return 2 * lostKeepers.length > record.keepers.length;
  });
}
