// A node that was replaced, or has restarted without its data, still answers commands that have no key, such as DBSIZE and SCAN. Only a
// command with a key shows whether it owns a slot. So one is sent first, and follows the slot to its owner.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { encodeCommand } from '@slotmesh/resp';
import { refusalOf } from '@slotmesh/router';
import { all, type Task } from '../task.ts';
import type { NodesCall } from './rule.ts';

/** Ends when the owners of the slots are known: with null, or with the error if there is none. */
export function* confirmOwners(
  call: NodesCall,
  slots: readonly number[] = call.slots,
): Task<Uint8Array | null> {
  const replies = yield* all(
    slots.map((slot) => call.send(slot, encodeCommand(['EXISTS', keyForSlot(slot)]))),
  );
  return replies.find((reply) => refusalOf(reply, 0, reply.length) !== null) ?? null;
}
