// Keys alone do not show whose data a replica has loaded: a shard may have no keys, and slots move between shards.

import { isOfShard, isStamped } from '@slotmesh/replication/internal';
import type { NodeIndex, Topology } from '@slotmesh/topology';

/** Whether a copy has some of the stream of this primary's shard. False: of another shard. Null: its history does not show it. */
export function hasHistoryOf(
  topology: Topology,
  primary: NodeIndex,
  { historyId, offset }: { readonly historyId: string; readonly offset: number },
): boolean | null {
  const shardId = topology.shardIdOf(primary);
  if (isOfShard(historyId, shardId)) return offset > 0 ? true : null;
  return shardId !== '' && isStamped(historyId, topology.currentEpoch) ? false : null;
}
