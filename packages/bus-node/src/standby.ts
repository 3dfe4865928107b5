// When a node without data may be a replica. If it won an election, every copy of the shard's keys would follow it and go out of service.
// Not standing is not enough: it would count towards `cluster-migration-barrier`, so the last real replica could leave the shard.

import { NO_NODE, type Topology } from '@slotmesh/topology';

/** Why this node must not be a replica of the node `id`; null if it may. */
export function standbyObstacle(topology: Topology, id: string): string | null {
  const primary = topology.find(id);
  if (primary === NO_NODE || !topology.isVoter(primary)) return 'is not a primary with slots';
  if (topology.replicasOf(primary).some((node) => node !== topology.self)) return 'has a replica';
  // This also reveals a replica that is down, or that gossip has not named yet.
  if (topology.offsetOf(primary) > 0) return 'may have writes in a replica or an append-only file';
  return null;
}
