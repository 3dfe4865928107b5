// A node that was replaced, or has restarted without its data, still answers commands that have no key, such as DBSIZE and SCAN. Only a
// command with a key shows whether it owns a slot. So one is sent first, and follows the slot to its owner.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { refusalOf } from '@slotmesh/router';
import { all, type Task } from '../runtime/task.ts';
import type { NodesCall } from './rule.ts';

/** While slots move all the time, the lowest slots of the primaries never settle. */
const ROUNDS_MAX = 3;

/**
 * Ends when the owners of the slots are known: with null, or with the error if there is none. Without `slots` it concerns all
 * primaries, also those that come to light on the way.
 */
export function* confirmOwners(
  call: NodesCall,
  slots?: readonly number[],
): Task<Uint8Array | null> {
  for (let round = 1; ; round++) {
    if (slots === undefined) yield* call.findPrimaries();
    const asked = slots ?? call.slots;
    const replies = yield* all(asked.map((slot) => call.ask(slot, ['EXISTS', keyForSlot(slot)])));
    const refusal = replies.find((reply) => refusalOf(reply, 0, reply.length) !== null) ?? null;
    const isSettled = round === ROUNDS_MAX || String(slots ?? call.slots) === String(asked);
    if (refusal !== null || isSettled) return refusal;
  }
}
