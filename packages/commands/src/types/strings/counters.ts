// Hot path: INCR and its kin; bench in bench/execute.bench.ts. A number is kept as its digits, which are changed in place.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import {
  integerLength,
  integerOf,
  latin1,
  latin1Bytes,
  latin1Of,
  parseInteger,
  writeInteger,
} from '../../bytes/bytes.ts';
import { decimalSum } from '../../bytes/decimal-sum.ts';
import { LongDouble } from '../../bytes/long-double.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER } from '../../data/errors.ts';
import { findStringForWrite } from '../../data/lookup.ts';

const INT64_MAX = 9_223_372_036_854_775_807n;
const INT64_MIN = -9_223_372_036_854_775_808n;
/** The value of a counter that does not exist. */
const ZERO_TEXT: Uint8Array = Uint8Array.of(0x30);

export function incrCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  add(context, args, reply, 1);
}

export function decrCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  add(context, args, reply, -1);
}

export function incrbyCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const by = integerOf(args, 2);
  if (by === null) context.error(NOT_AN_INTEGER);
  else add(context, args, reply, by);
}

export function decrbyCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const by = integerOf(args, 2);
  if (by === null) context.error(NOT_AN_INTEGER);
  else if (by === INT64_MIN) context.error('ERR decrement would overflow');
  else add(context, args, reply, -by);
}

function add(context: DataContext, args: Arguments, reply: ReplyWriter, by: number | bigint): void {
  const { database } = context;
  let value: number | bigint | null = 0;
  const exists = findStringForWrite(context, args, 1);
  if (exists === null) return;
  if (exists) {
    value = parseInteger(database.foundBytes, database.foundStart, database.foundEnd);
    if (value === null) {
      context.error(NOT_AN_INTEGER);
      return;
    }
  } else {
    context.creating(args, 1);
  }
  const sum = sumOf(value, by);
  if (sum === null) {
    context.error('ERR increment or decrement would overflow');
    return;
  }
  storeDigits(context, args, exists, sum);
  context.changed(args, 1, KeyEventClass.string, 'incrby');
  reply.integer(sum);
}

/** Null where the sum leaves 64 bits. */
export function sumOf(a: number | bigint, b: number | bigint): number | bigint | null {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const wide = BigInt(a) + BigInt(b);
  return wide > INT64_MAX || wide < INT64_MIN ? null : wide;
}

/** In the place of the value; where there is one it has just been found. */
function storeDigits(
  context: DataContext,
  args: Arguments,
  exists: boolean,
  value: number | bigint,
): void {
  const { database, slot, nowMs } = context;
  const length = integerLength(value);
  if (exists) database.reshapeFound(length);
  else {
    const { buffer, starts, ends } = args;
    database.reshape(slot, buffer, starts[1], ends[1], length, nowMs);
  }
  writeInteger(database.foundBytes, database.foundStart, length, value);
}

export function incrbyfloatCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  const found = findStringForWrite(context, args, 1);
  if (found === null) return;
  const text = found
    ? floatSum(context, args, 2, database.foundBytes, database.foundStart, database.foundEnd)
    : floatSum(context, args, 2);
  if (text === null) return;
  context.creating(args, 1);
  database.reshape(slot, buffer, starts[1], ends[1], text.length, nowMs);
  database.foundBytes.set(text, database.foundStart);
  context.changed(args, 1, KeyEventClass.string, 'incrbyfloat');
  // Not the sum again: another machine may compute it otherwise.
  if (context.isPropagated) {
    const set = context.propagateAs('SET').argument(args, 1);
    set.bytes(text, 0, text.length).word('KEEPTTL');
  }
  reply.bulk(text);
}

/** The text of argument `i` plus the stored number `bytes[start, end)`, valid until the next call. Null: the client has got an error. */
export function floatSum(
  context: DataContext,
  args: Arguments,
  i: number,
  bytes: Uint8Array = ZERO_TEXT,
  start = 0,
  end = 1,
  notAFloat: string = NOT_A_FLOAT,
): Uint8Array | null {
  const text = decimalSum(bytes, start, end, args, i);
  if (text !== null) return text;
  const value = LongDouble.parse(latin1(bytes, start, end));
  const by = value === null ? null : LongDouble.parse(latin1Of(args, i));
  if (value === null || by === null) {
    context.error(notAFloat);
    return null;
  }
  const sum = value.plus(by);
  if (sum !== null) return latin1Bytes(sum.toString());
  context.error('ERR increment would produce NaN or Infinity');
  return null;
}
