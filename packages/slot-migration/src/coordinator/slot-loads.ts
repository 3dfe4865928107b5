// Reads how many keys and bytes each slot has: with CLUSTER SLOT-STATS (Valkey 8, Redis 8.2), or else by counting keys.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Reply, ReplyError } from '@slotmesh/resp';
import type { SlotMetric } from '../plan/slot-load.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { fieldsOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import type { ClusterTask } from './task.ts';

const SLOT_STATS = ['CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', '0', String(SLOT_COUNT - 1)];

/** The loads of all slots that have an owner. Needs a recent look at the cluster. */
export function* readSlotLoads(
  cluster: ClusterAccess,
): ClusterTask<Partial<Record<SlotMetric, Float64Array>>> {
  const keys = new Float64Array(SLOT_COUNT);
  const bytes = new Float64Array(SLOT_COUNT);
  let hasBytes = true;
  const nodes = [...cluster.views.keys()];
  const replies = yield* cluster.exchange(nodes.map((node) => ({ node, commands: [SLOT_STATS] })));
  for (const [i, reply] of replies.entries()) {
    const node = nodes[i];
    if (reply instanceof ReplyError) {
      hasBytes = false;
      const counts = yield* cluster.countKeys(node, cluster.slotsOf(node));
      for (const [slot, count] of counts) keys[slot] = count;
      continue;
    }
    const error = errorOf(reply, cluster.nameOf(node), SLOT_STATS);
    if (error !== null) throw error;
    for (const [slot, stats] of reply as [number, Reply[]][]) {
      const values = fieldsOf(stats);
      keys[slot] = Number(values.get('key-count') ?? 0);
      const size = values.get('memory-bytes');
      if (size === undefined) hasBytes = false;
      else bytes[slot] = Number(size);
    }
  }
  return hasBytes ? { keys, bytes } : { keys };
}
