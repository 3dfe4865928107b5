// Hot path: ids of stream entries as clients write and read them; bench in apps/node/bench/all-commands.

import type { Int64, StreamId } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { integerLength, latin1, writeInteger } from '../../bytes/bytes.ts';
import type { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { DataContext } from '../../data/context.ts';
import type { ElementWriter } from './open-array.ts';

const INVALID_ID = 'ERR Invalid stream ID specified as stream command argument';
const DASH = 0x2d;
const PLUS = 0x2b;
const STAR = 0x2a;
const OPEN = 0x28;
const ZERO = 0x30;
/** Numbers of so many digits are exact. */
const EXACT_DIGITS = 15;
/** Redis reads no longer ids. */
const TEXT_BYTES_MAX = 127;
const UINT64_MAX = 2n ** 64n - 1n;
const LAST_DIGITS = 4;
const LAST_DIGITS_LIMIT = 10_000;

/** How an id may be written. */
export interface IdForm {
  /** The sequence if only the milliseconds are given: the smallest or the greatest. */
  readonly missing: 'min' | 'max';
  /** `-` and `+` are the smallest and the greatest id. */
  readonly hasEnds?: boolean;
}

const PLAIN: IdForm = { missing: 'min' };
export const RANGE_START: IdForm = { missing: 'min', hasEnds: true };
export const RANGE_END: IdForm = { missing: 'max', hasEnds: true };

/** Reads the id of argument `i`. If it is wrong, answers with an error and returns false. */
export function idAt(
  context: DataContext,
  args: Arguments,
  i: number,
  id: StreamId,
  form: IdForm = PLAIN,
): boolean {
  if (parseId(args.buffer, args.starts[i], args.ends[i], id, form)) return true;
  context.error(INVALID_ID);
  return false;
}

/** Whether argument `i` is an id. */
export function isId(args: Arguments, i: number, id: StreamId): boolean {
  return parseId(args.buffer, args.starts[i], args.ends[i], id, PLAIN);
}

/** Reads the first id of a range. It may begin with `(`: then the range begins behind it. */
export function rangeStartAt(
  context: DataContext,
  args: Arguments,
  i: number,
  id: StreamId,
): boolean {
  if (!isExclusive(args, i)) return idAt(context, args, i, id, RANGE_START);
  if (!exclusiveIdAt(context, args, i, id, PLAIN)) return false;
  if (id.increment()) return true;
  context.error('ERR invalid start ID for the interval');
  return false;
}

/** Reads the last id of a range. It may begin with `(`: then the range ends before it. */
export function rangeEndAt(
  context: DataContext,
  args: Arguments,
  i: number,
  id: StreamId,
): boolean {
  if (!isExclusive(args, i)) return idAt(context, args, i, id, RANGE_END);
  if (!exclusiveIdAt(context, args, i, id, { missing: 'max' })) return false;
  if (id.decrement()) return true;
  context.error('ERR invalid end ID for the interval');
  return false;
}

function isExclusive({ buffer, starts, ends }: Arguments, i: number): boolean {
  return ends[i] - starts[i] > 1 && buffer[starts[i]] === OPEN;
}

function exclusiveIdAt(
  context: DataContext,
  { buffer, starts, ends }: Arguments,
  i: number,
  id: StreamId,
  form: IdForm,
): boolean {
  if (parseId(buffer, starts[i] + 1, ends[i], id, form)) return true;
  context.error(INVALID_ID);
  return false;
}

/**
 * Reads the id of a new entry at argument `i`. `ms-*` is allowed: the server chooses the sequence. Null: the id is wrong, and the
 * client has got the error.
 */
export function newIdAt(
  context: DataContext,
  args: Arguments,
  i: number,
  id: StreamId,
): 'complete' | 'withoutSequence' | null {
  const { buffer, starts, ends } = args;
  const end = ends[i];
  if (end - starts[i] > 2 && buffer[end - 1] === STAR && buffer[end - 2] === DASH) {
    const dash = buffer.indexOf(DASH, starts[i]);
    if (dash === end - 2 && parseId(buffer, starts[i], dash, id, PLAIN)) return 'withoutSequence';
    context.error(INVALID_ID);
    return null;
  }
  return idAt(context, args, i, id) ? 'complete' : null;
}

function parseId(
  bytes: Uint8Array,
  start: number,
  end: number,
  id: StreamId,
  { missing, hasEnds = false }: IdForm,
): boolean {
  if (end - start === 1 && (bytes[start] === DASH || bytes[start] === PLUS)) {
    if (!hasEnds) return false;
    if (bytes[start] === DASH) id.toMin();
    else id.toMax();
    return true;
  }
  let dash = start;
  while (dash < end && bytes[dash] !== DASH) dash++;
  const ms = parsePart(bytes, start, dash, end - start);
  if (ms === null) return false;
  if (dash === end) {
    id.toMin();
    id.seq = missing === 'min' ? 0 : UINT64_MAX;
    id.ms = ms;
    return true;
  }
  const seq = parsePart(bytes, dash + 1, end, end - start);
  if (seq === null) return false;
  id.ms = ms;
  id.seq = seq;
  return true;
}

/** A part of an id that has `length` bytes. */
function parsePart(bytes: Uint8Array, start: number, end: number, length: number): Int64 | null {
  if (end === start) return null;
  let value = 0;
  let at = start;
  for (; at < end && at - start < EXACT_DIGITS; at++) {
    const digit = bytes[at] - ZERO;
    if (digit < 0 || digit > 9) break;
    value = value * 10 + digit;
  }
  if (at === end) return value;
  return length > TEXT_BYTES_MAX ? null : parseAsC(latin1(bytes, start, end));
}

/** The unsigned number of 64 bits that the C library reads, which takes blanks and a sign before the digits. */
function parseAsC(text: string): bigint | null {
  const match = /^[ \t\n\v\f\r]*([+-]?)(\d+)(?:\0|$)/.exec(text);
  if (match === null) return null;
  const value = BigInt(match[2]);
  if (value > UINT64_MAX) return null;
  if (match[1] !== '-') return value;
  // Redis refuses negative numbers only where they are written in the usual way.
  const isUsual = value > 0n && value <= 2n ** 63n && text === `-${value}`;
  return isUsual ? null : BigInt.asUintN(64, -value);
}

// ---- writing -----------------------------------------------------------------------------------------------------

/** The longest id: twice 20 digits. */
const TEXT = new Uint8Array(41);

export function replyWithId(reply: ElementWriter, id: StreamId): void {
  reply.bulk(TEXT, 0, writeId(id));
}

/** Appends an id to a command. */
export function addId(command: CommandBuffer, id: StreamId): CommandBuffer {
  return command.bytes(TEXT, 0, writeId(id));
}

/** The milliseconds in {@link TEXT} without the last digits, and where their text ends. */
let writtenMs = -1;
let writtenEnd = 0;

/** Writes an id to {@link TEXT}, and returns its length. */
function writeId(id: StreamId): number {
  const { ms } = id;
  const start = typeof ms === 'number' ? Math.floor(ms / LAST_DIGITS_LIMIT) : -1;
  // Ids in a row mostly differ in the last digits only.
  if (start > 0 && start === writtenMs) {
    const last = Number(ms) - start * LAST_DIGITS_LIMIT;
    writeInteger(TEXT, writtenEnd - LAST_DIGITS, LAST_DIGITS, last);
  } else writtenEnd = writeUnsigned(0, ms);
  writtenMs = start;
  TEXT[writtenEnd] = DASH;
  return writeUnsigned(writtenEnd + 1, id.seq);
}

function writeUnsigned(at: number, value: Int64): number {
  const length = integerLength(value);
  writeInteger(TEXT, at, length, value);
  return at + length;
}
