// Two primaries can have one shard id and different slots: a failover without durable writes has left each of them some. With a record
// each they are two shards. A primary that loses its last slot in gossip follows a primary with its shard id, and would abandon its record.
// So one of the two takes a new shard id.

import type { Durability, ShardRecord } from '@slotmesh/durability';
import { NO_NODE, type Topology } from '@slotmesh/topology';
import { newId } from '../../runtime/random.ts';
import type { DurableParts } from './parts.ts';

/** Replication ids repeat the start of the shard id. It stays, so that the copies of this shard remain comparable. */
const KEPT_DIGITS = 20;

export function renewSharedShardId(
  { cluster, host, log }: DurableParts,
  machine: Durability,
): void {
  const { topology, core } = cluster;
  if (!mustRenewShardId(machine, topology)) return;
  log.notice('Durable writes: taking a new shard id, because another shard has the same one');
  const kept = topology.shardIdOf(topology.self).slice(0, KEPT_DIGITS);
  core.setShardId(kept + newId(host).slice(kept.length));
}

/** The names of the two records decide which leader takes a new shard id. */
function mustRenewShardId(machine: Durability, topology: Topology): boolean {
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
