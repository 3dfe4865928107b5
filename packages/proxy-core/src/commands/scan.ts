// SCAN over the whole cluster, one primary after the other.
//
// The cursor contains everything, so any proxy can go on with it:
//
//   cursor of the node | lowest slot of the node (14 bits) | mark of the node (3 bits)
//
// A cursor has a meaning only on the node that has made it. If the slot has another primary since, the mark is different, and the scan
// of this node starts again. Then some keys are returned twice, which SCAN allows. The cursors of all known servers are below 2^46, so
// the result fits into a signed 64-bit integer.

import { latin1 } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import { concatBytes, utf8Bytes } from '../bytes.ts';
import type { Task } from '../task.ts';
import { encodeArguments, textAt } from './arguments.ts';
import { confirmOwners } from './confirm-owners.ts';
import type { NodesCall } from './rule.ts';

const SLOT_BITS = 14n;
const MARK_BITS = 3n;
const MINUS = 0x2d;
const LF = 0x0a;

/** Where a scan continues. */
export interface ScanPosition {
  readonly nodeCursor: bigint;
  readonly slot: number;
  readonly mark: number;
}

export function encodeCursor({ nodeCursor, slot, mark }: ScanPosition): bigint {
  return (nodeCursor << (SLOT_BITS + MARK_BITS)) | (BigInt(slot) << MARK_BITS) | BigInt(mark);
}

export function decodeCursor(cursor: bigint): ScanPosition {
  return {
    nodeCursor: cursor >> (SLOT_BITS + MARK_BITS),
    slot: Number((cursor >> MARK_BITS) & ((1n << SLOT_BITS) - 1n)),
    mark: Number(cursor & ((1n << MARK_BITS) - 1n)),
  };
}

/** From 1 to 7, so that no cursor is 0. Nodes with neighbouring addresses have different marks. */
export function markOf({ host, port }: NodeAddress): number {
  let sum = port;
  for (const part of host.match(/\d+|\D/g) ?? []) sum += Number(part) || part.charCodeAt(0);
  return 1 + (sum % 7);
}

/** Scans one step. */
export function* scan(call: NodesCall): Task<Uint8Array> {
  const { args, slots } = call;
  const text = textAt(args, 1);
  // A node explains what is wrong.
  if (!/^\d{1,20}$/.test(text)) return yield* call.send(slots[0], encodeArguments(args));
  const cursor = decodeCursor(BigInt(text));
  const isStart = text === '0';
  const slot = isStart ? slots[0] : cursor.slot;
  const problem = yield* confirmOwners(call, [slot]);
  if (problem !== null) return problem;
  const mark = markOf(call.primaryOf(slot));
  const nodeCursor = isStart || mark !== cursor.mark ? 0n : cursor.nodeCursor;
  const reply = yield* call.send(slot, encodeArguments(args, 1, String(nodeCursor)));
  if (reply[0] === MINUS) return reply;
  // *2, the length of the cursor, the cursor, the keys.
  const cursorStart = reply.indexOf(LF, reply.indexOf(LF) + 1) + 1;
  const cursorEnd = reply.indexOf(LF, cursorStart) + 1;
  const next = BigInt(latin1(reply, cursorStart, cursorEnd - 2));
  const following = next === 0n ? slots.find((one) => one > slot) : slot;
  const result =
    following === undefined
      ? 0n
      : encodeCursor({
          nodeCursor: next,
          slot: following,
          mark: markOf(call.primaryOf(following)),
        });
  const head = `*2\r\n$${String(result).length}\r\n${result}\r\n`;
  return concatBytes([utf8Bytes(head), reply.subarray(cursorEnd)]);
}
