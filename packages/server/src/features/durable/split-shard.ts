// Two primaries can have one shard id and different slots: a failover without durable writes has left each of them some. With a record
// each they are two shards. A primary that loses its last slot in gossip follows a primary with its shard id, and would abandon its record.
// So one of the two takes a new shard id.

import type { Durability, ShardRecord } from '@slotmesh/durability';
import { NO_NODE, type Topology } from '@slotmesh/topology';

/** Whether this leader has to take a new shard id. The names of the two records decide which leader does. */
export function mustRenewShardId(machine: Durability, topology: Topology): boolean {
  const { record, liveRecords, isLeading } = machine;
  if (record === null || !isLeading) return false;
  // The last leader of another shard may have joined this one, so gossip has to confirm each record.
  const hasOwnShardId = (one: ShardRecord): boolean => {
    const leader = topology.find(one.leader);
    if (leader === NO_NODE) return false;
    if (topology.shardIdOf(leader) !== topology.shardIdOf(topology.self)) return false;
    return topology.slotsOf(leader).intersects(machine.slotsOf(one));
  };
  const isRival = (other: ShardRecord): boolean =>
    other.shard < record.shard && other.leader !== record.leader && hasOwnShardId(other);
  return liveRecords.some(isRival) && hasOwnShardId(record);
}
