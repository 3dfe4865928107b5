// Whether a primary has keys outside its own slots. Counting all slots of the others would take 16384 commands at each primary.
//
// The keys in its own slots are compared with DBSIZE instead. One transaction has both, because clients write meanwhile.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type ClusterAccess, select } from './cluster-access.ts';
import { readInfos } from './node-infos.ts';
import { isFailure } from './replies.ts';
import type { ClusterTask } from './task.ts';

/** True also if the node refuses to tell. Needs a recent look at the cluster. */
export function* mayHaveForeignKeys(cluster: ClusterAccess, node: string): ClusterTask<boolean> {
  const own = cluster.slotsOf(node);
  const counts = [...own].map((slot) => ['CLUSTER', 'COUNTKEYSINSLOT', String(slot)]);
  const transaction = [['MULTI'], ['DBSIZE'], ...counts, ['EXEC']];
  for (const database of yield* cluster.usedDatabases(node)) {
    const commands = [select(database), ...transaction, select(0)];
    const replies = yield* cluster.exchange([{ node, commands }]);
    const result = replies.at(-2);
    if (isFailure(replies[0]) || !Array.isArray(result)) return true;
    const [size, ...inSlots] = result.map(Number);
    if (inSlots.reduce((sum, keys) => sum + keys, 0) !== size) return true;
  }
  return false;
}

/** Those of the slots in which a primary has keys without owning them. An operator leaves such keys by closing an open slot. */
export function* leftoversOf(
  cluster: ClusterAccess,
  node: string,
  slots: SlotSet,
): ClusterTask<SlotSet> {
  const counts = yield* cluster.countKeys(node, slots.difference(cluster.slotsOf(node)));
  const filled = SlotSet.from([...counts.keys()].filter((slot) => counts.get(slot) !== 0));
  if (filled.count === 0) return filled;
  // slotmesh also counts the hidden copies that it is deleting after a move. DBSIZE leaves them out.
  const [info] = yield* readInfos(cluster, [node]);
  const isHidden = info.has('slotmesh_version') && !(yield* mayHaveForeignKeys(cluster, node));
  return isHidden ? SlotSet.EMPTY : filled;
}
