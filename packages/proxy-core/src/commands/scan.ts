// SCAN over the whole cluster, one primary after the other. They are ordered by address, so slots that move do not change the order.
//
// The cursor contains everything, so any proxy can go on with it. It has at most 53 bits, because many clients keep it in a double:
//
//   cursor of the node (35 bits) | index of the node (11 bits) | 0 | mark (6 bits)
//   cursor of the node (46 bits)                               | 1 | mark (6 bits)
//
// The second form is for slotmesh, whose cursors have a slot above their lowest 32 bits: the node is the owner of that slot. If neither
// form can hold a cursor, the proxy scans on until one can.
//
// Lua and cjson keep only 14 digits. So a scan uses a short form while it can, which is the first form with an index that no node has.
// It holds the cursor of slotmesh without its last byte, which is 0, or else the index of a node whose scan begins. A proxy of 0.7.0 or
// older starts again at such a cursor. So a scan that has had a long form keeps it, and ends however the proxies take turns.
//
// The mark stands for the addresses of the node and of those before it. If it differs, a cursor may belong to another node, or a node
// may have been skipped, and the scan starts again. Then keys are returned twice, which SCAN allows.

import type { Arguments } from '@slotmesh/resp';
import type { NodeAddress } from '@slotmesh/router';
import { addressOf } from '../nodes/members.ts';
import { encodeArguments, textAt } from '../protocol/arguments.ts';
import { decodeTextReply, elementsOf, errorReply, joinArrays } from '../protocol/merge-replies.ts';
import { concatBytes, latin1Bytes } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';
import { confirmOwners } from './confirm-owners.ts';
import type { NodesCall, ShardRead } from './rule.ts';

const MARK_BITS = 6n;
/** The marks are 1 to this prime, so that no cursor is 0. */
const MARK_COUNT = 61;
const INDEX_BITS = 11n;
const POSITION_BITS = 46n;
const SLOT_SHIFT = 32n;
/** The indexes from here on stand for the short form, and hold its lowest bits. */
const SHORT_INDEX = 1024n;
const ZERO_BITS = 8n;
/** In the short form, the indexes follow the cursors. */
const FIRST_INDEX = 1n << (POSITION_BITS - ZERO_BITS);
const MINUS = 0x2d;

/** Where a scan continues. */
export interface ScanPosition {
  /** Of the primary, in the order of the scan. */
  readonly index: number;
  readonly nodeCursor: bigint;
}

const START: ScanPosition = { index: 0, nodeCursor: 0n };

const hasSlot = (cursor: bigint): boolean => ((cursor >> MARK_BITS) & 1n) === 1n;
const bodyOf = (cursor: bigint): bigint =>
  BigInt.asUintN(Number(POSITION_BITS), cursor >> (MARK_BITS + 1n));

/** The primaries at one moment, in the order of a scan. */
export class ScanOrder {
  /** A slot of each primary. */
  readonly slots: readonly number[];
  readonly #primaryOf: (slot: number) => NodeAddress;
  readonly #addresses: readonly string[];

  constructor({ slots, primaryOf }: Pick<NodesCall, 'slots' | 'primaryOf'>) {
    const addressAt = (slot: number) => addressOf(primaryOf(slot));
    this.slots = [...slots].sort((a, b) => (addressAt(a) < addressAt(b) ? -1 : 1));
    this.#primaryOf = primaryOf;
    this.#addresses = this.slots.map(addressAt);
  }

  /** Whether the primary with this index still has its slot. */
  isCurrent(index: number): boolean {
    return this.#indexOf(this.slots[index]) === index;
  }

  /** Null if no cursor can hold the position. `previous` is the cursor that the client has sent. */
  encode({ index, nodeCursor }: ScanPosition, previous: bigint): bigint | null {
    const pack = (position: bigint, form: bigint) =>
      (((position << 1n) | form) << MARK_BITS) | BigInt(this.#markOf(index));
    const mayBeShort = previous === 0n || this.#shortIn(previous) !== null;
    const short = mayBeShort ? this.#shortOf({ index, nodeCursor }) : null;
    if (short !== null)
      return pack(((short / SHORT_INDEX) << INDEX_BITS) | SHORT_INDEX | (short % SHORT_INDEX), 0n);
    const indexed = (nodeCursor << INDEX_BITS) | BigInt(index);
    if (indexed >> POSITION_BITS === 0n) return pack(indexed, 0n);
    if (nodeCursor >> POSITION_BITS !== 0n) return null;
    return this.#indexOf(Number(nodeCursor >> SLOT_SHIFT)) === index ? pack(nodeCursor, 1n) : null;
  }

  /** The start, if the cursor was made for other primaries. */
  decode(cursor: bigint): ScanPosition {
    const position = this.#positionIn(cursor);
    const { index } = position;
    const mark = Number(BigInt.asUintN(Number(MARK_BITS), cursor));
    return index < 0 || index >= this.slots.length || mark !== this.#markOf(index)
      ? START
      : position;
  }

  #positionIn(cursor: bigint): ScanPosition {
    const short = this.#shortIn(cursor);
    if (short !== null && short >= FIRST_INDEX)
      return { index: Number(short - FIRST_INDEX), nodeCursor: 0n };
    const position = short === null ? bodyOf(cursor) : short << ZERO_BITS;
    if (short !== null || hasSlot(cursor))
      return { index: this.#indexOf(Number(position >> SLOT_SHIFT)), nodeCursor: position };
    const index = Number(BigInt.asUintN(Number(INDEX_BITS), position));
    return { index, nodeCursor: position >> INDEX_BITS };
  }

  /** What the short form holds for a position; null if it cannot. */
  #shortOf({ index, nodeCursor }: ScanPosition): bigint | null {
    if (this.slots.length > SHORT_INDEX) return null;
    if (nodeCursor === 0n) return FIRST_INDEX + BigInt(index);
    const short = nodeCursor >> ZERO_BITS;
    const isWhole = short << ZERO_BITS === nodeCursor && short < FIRST_INDEX;
    return isWhole && this.#indexOf(Number(nodeCursor >> SLOT_SHIFT)) === index ? short : null;
  }

  /** What a cursor of the short form holds; null for the other forms. */
  #shortIn(cursor: bigint): bigint | null {
    const body = bodyOf(cursor);
    if (hasSlot(cursor) || (body & SHORT_INDEX) === 0n || this.slots.length > SHORT_INDEX)
      return null;
    return (body >> INDEX_BITS) * SHORT_INDEX + (body % SHORT_INDEX);
  }

  #indexOf(slot: number): number {
    return this.#addresses.indexOf(addressOf(this.#primaryOf(slot)));
  }

  /** A sum, so that neighbouring addresses have different marks. */
  #markOf(index: number): number {
    const parts =
      this.#addresses
        .slice(0, index + 1)
        .join()
        .match(/\d{1,9}|\D/g) ?? [];
    const sum = parts.reduce(
      (total, part) => total + (/\d/.test(part) ? Number(part) : part.charCodeAt(0)),
      0,
    );
    return 1 + (sum % MARK_COUNT);
  }
}

/** Scans one step. */
export function* scan(call: NodesCall, args: Arguments = call.args): Task<Uint8Array> {
  const text = textAt(args, 1);
  // A node explains what is wrong.
  if (!/^\d{1,20}$/.test(text)) return yield* call.send(0, encodeArguments(args));
  const cursor = BigInt(text);
  let order = new ScanOrder(call);
  // This proxy may not know the primaries for which the cursor was made.
  if (order.decode(cursor) === START) {
    yield* call.findPrimaries();
    order = new ScanOrder(call);
  }
  if (order.slots.length > 2 ** Number(INDEX_BITS)) {
    return errorReply(`ERR SCAN through the proxy works with up to ${2n ** INDEX_BITS} primaries`);
  }
  let { index, nodeCursor } = order.decode(cursor);
  const slot = order.slots[index];
  const problem = yield* confirmOwners(call, [slot]);
  if (problem !== null) return problem;
  const found: Uint8Array[] = [];
  let next: bigint | null = null;
  while (next === null) {
    const reply = yield* call.send(slot, encodeArguments(args, 1, String(nodeCursor)));
    if (reply[0] === MINUS) return reply;
    const [nextOfNode, keys] = elementsOf(reply);
    found.push(keys);
    nodeCursor = BigInt(String(decodeTextReply(nextOfNode)));
    if (!order.isCurrent(index)) {
      // Another node has got the cursor.
      yield* call.findPrimaries();
      next = new ScanOrder(call).encode(START, cursor);
    } else if (nodeCursor !== 0n) next = order.encode({ index, nodeCursor }, cursor);
    else next = ++index < order.slots.length ? order.encode({ index, nodeCursor }, cursor) : 0n;
  }
  return scanReply(next, joinArrays(found));
}

/** One step in a single shard. Null for a cursor that was not made for its primary. */
export function scanInShard(
  args: Arguments,
  primary: () => NodeAddress | undefined,
): ShardRead | null {
  const [text, first] = [textAt(args, 1), primary()];
  if (first === undefined || !/^\d{1,20}$/.test(text)) return null;
  const shard = { slots: [0], primaryOf: () => primary() ?? first };
  const [cursor, order] = [BigInt(text), new ScanOrder(shard)];
  const position = order.decode(cursor);
  if (position === START && cursor !== 0n) return null;
  return {
    command: encodeArguments(args, 1, String(position.nodeCursor)),
    finish(reply) {
      if (reply[0] === MINUS) return reply;
      const [nextOfNode, keys] = elementsOf(reply);
      const nodeCursor = BigInt(String(decodeTextReply(nextOfNode)));
      const next = nodeCursor === 0n ? 0n : order.encode({ index: 0, nodeCursor }, cursor);
      const isValid = next !== null && order.isCurrent(0);
      return scanReply(
        isValid ? next : (new ScanOrder(shard).encode(START, cursor) as bigint),
        keys,
      );
    },
  };
}

function scanReply(cursor: bigint, keys: Uint8Array): Uint8Array {
  return concatBytes([latin1Bytes(`*2\r\n$${String(cursor).length}\r\n${cursor}\r\n`), keys]);
}
