// BITOP: a string made of others, bit by bit. Shorter strings and missing keys count as zeros.

import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../../data/context.ts';
import { SYNTAX_ERROR } from '../../../data/errors.ts';
import { deleteKey, findStringForRead } from '../../../data/lookup.ts';
import { combineBits, invertBits } from './bits.ts';

/** Operations on the first string and the union of all others. */
const WITH_UNION = ['DIFF', 'DIFF1', 'ANDOR'] as const;
/** Redis 7.0 has only these. */
const CLASSIC = ['AND', 'OR', 'XOR', 'NOT'] as const;
const OPERATIONS = [...CLASSIC, ...WITH_UNION, 'ONE'] as const;
type Operation = (typeof OPERATIONS)[number];

const isAmong = (list: readonly Operation[], operation: Operation): boolean =>
  list.includes(operation);

export function bitopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const operation = OPERATIONS.find((word) => isWord(args, 1, word));
  if (operation === undefined) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (operation === 'NOT' && args.count !== 4) {
    context.error('ERR BITOP NOT must be called with a single source key.');
    return;
  }
  if (isAmong(WITH_UNION, operation) && args.count < 5) {
    context.error(`ERR BITOP ${operation} must be called with at least two source keys.`);
    return;
  }
  const result = combine(context, args, operation);
  if (result === null) return;
  const { buffer, starts, ends } = args;
  if (result.length === 0) {
    if (deleteKey(context, args, 2)) context.changed(args, 2, KeyEventClass.generic, 'del');
  } else {
    const { database, slot } = context;
    context.creating(args, 2);
    database.setValue(slot, buffer, starts[2], ends[2], result, 0, result.length, NO_EXPIRY);
    context.changed(args, 2, KeyEventClass.string, 'set');
  }
  if (context.isPropagated && !isAmong(CLASSIC, operation)) {
    if (result.length === 0) context.propagateAs('DEL').argument(args, 2);
    else context.propagateAs('SET').argument(args, 2).bytes(result, 0, result.length);
  }
  reply.integer(result.length);
}

/** As long as the longest of the strings; null where one is none, and the client has been told so. */
function combine(context: DataContext, args: Arguments, operation: Operation): Uint8Array | null {
  const { database } = context;
  let result: Uint8Array = new Uint8Array(0);
  /** The first string, for operations with a union. For ONE, the bits that several strings have. */
  let aside: Uint8Array = result;
  for (let i = 3; i < args.count; i++) {
    const found = findStringForRead(context, args, i);
    if (found === null) return null;
    const { foundBytes, foundStart, foundEnd } = database;
    const length = found ? foundEnd - foundStart : 0;
    result = extended(result, length);
    if (i === 3) {
      result.set(foundBytes.subarray(foundStart, foundStart + length));
      if (isAmong(WITH_UNION, operation)) [aside, result] = [result, new Uint8Array(length)];
      continue;
    }
    if (operation === 'ONE') {
      const repeated = result.slice(0, length);
      combineBits('AND', repeated, foundBytes, foundStart, length);
      aside = extended(aside, length);
      combineBits('OR', aside, repeated, 0, length);
    }
    const step = operation === 'AND' || operation === 'XOR' ? operation : 'OR';
    combineBits(step, result, foundBytes, foundStart, length);
    if (operation === 'AND') result.fill(0, length);
  }
  if (operation === 'NOT' || operation === 'DIFF') invertBits(result);
  if (isAmong(CLASSIC, operation)) return result;
  aside = extended(aside, result.length);
  if (operation === 'DIFF1' || operation === 'ONE') invertBits(aside);
  combineBits('AND', result, aside, 0, result.length);
  return result;
}

/** The same bytes, followed by zeros if there are fewer than `length`. */
function extended(bytes: Uint8Array, length: number): Uint8Array {
  if (length <= bytes.length) return bytes;
  const longer = new Uint8Array(length);
  longer.set(bytes);
  return longer;
}
