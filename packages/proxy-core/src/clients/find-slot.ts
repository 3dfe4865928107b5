// The slot of a command whose keys only a node can find, for example one of a module.

import { type Arguments, ReplyDecoder } from '@slotmesh/resp';
import { encodeGetKeys, NO_KEYS, readKeysSlot } from '@slotmesh/router';
import { callSlot } from '../nodes/call-slot.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { Task } from '../runtime/task.ts';

/** Asks the node of `anySlot`. Returns a slot, or a constant of the router such as `NO_KEYS`. */
export function* findSlotByNode(cluster: Cluster, anySlot: number, args: Arguments): Task<number> {
  const decoder = new ReplyDecoder();
  decoder.push(yield* callSlot(cluster, anySlot, encodeGetKeys(args)));
  const reply = decoder.next();
  return reply === undefined ? NO_KEYS : readKeysSlot(reply);
}
