// SETBIT, GETBIT, BITCOUNT, BITPOS.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../../data/context.ts';
import { BIT_OFFSET_ERROR, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../../data/errors.ts';
import { findStringForRead, findStringForWrite } from '../../../data/lookup.ts';
import { byteRange } from '../string-parts.ts';
import { bitOffsetOf, countBitRange, findBit } from './bits.ts';

export function setbitCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const offset = bitOffsetOf(args, 2, context.stringBytesMax);
  if (offset === null) {
    context.error(BIT_OFFSET_ERROR);
    return;
  }
  const bit = integerOf(args, 3);
  if (bit !== 0 && bit !== 1) {
    context.error('ERR bit is not an integer or out of range');
    return;
  }
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  const place = Math.floor(offset / 8);
  const mask = 0x80 >> (offset % 8);
  const found = findStringForWrite(context, args, 1);
  if (found === null) return;
  const length = found ? database.foundEnd - database.foundStart : 0;
  if (place >= length) {
    if (!found) context.creating(args, 1);
    database.reshape(slot, buffer, starts[1], ends[1], place + 1, nowMs, place, place + 1);
  }
  const before = (database.foundBytes[database.foundStart + place] & mask) !== 0 ? 1 : 0;
  if (before !== bit) {
    // Also where the length is right already: whoever keeps the value must hear of the write.
    if (place < length) {
      database.reshape(slot, buffer, starts[1], ends[1], length, nowMs, place, place + 1);
    }
    database.foundBytes[database.foundStart + place] ^= mask;
  }
  if (before !== bit || place >= length) {
    context.changed(args, 1, KeyEventClass.string, 'setbit');
  }
  reply.integer(before);
}

export function getbitCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const offset = bitOffsetOf(args, 2, context.stringBytesMax);
  if (offset === null) {
    context.error(BIT_OFFSET_ERROR);
    return;
  }
  const { database } = context;
  const found = findStringForRead(context, args, 1);
  if (found === null) return;
  const at = database.foundStart + Math.floor(offset / 8);
  const isSet =
    found && at < database.foundEnd && (database.foundBytes[at] & (0x80 >> (offset % 8))) !== 0;
  reply.integer(isSet ? 1 : 0);
}

/** Whether argument `i` says that a range counts bits, not bytes; null: it says neither, and the client knows. */
function countsBits(context: DataContext, args: Arguments, i: number): boolean | null {
  if (i >= args.count || isWord(args, i, 'BYTE')) return false;
  if (isWord(args, i, 'BIT')) return true;
  context.error(SYNTAX_ERROR);
  return null;
}

/** The integer of argument `i`; null: it is none, and the client has been told so. */
function numberAt(context: DataContext, args: Arguments, i: number): number | null {
  const value = integerOf(args, i);
  if (value !== null) return Number(value);
  context.error(NOT_AN_INTEGER);
  return null;
}

/** `[start [end [BYTE|BIT]]]` as the client gave it. */
interface GivenRange {
  readonly first: number;
  readonly last: number;
  readonly isBits: boolean;
}

/** Reads a range from argument `i` on. Null: the client has got the error. */
function rangeAt(context: DataContext, args: Arguments, i: number): GivenRange | null {
  if (args.count > i + 3) {
    context.error(SYNTAX_ERROR);
    return null;
  }
  const first = args.count > i ? numberAt(context, args, i) : 0;
  if (first === null) return null;
  const isBits = countsBits(context, args, i + 2);
  if (isBits === null) return null;
  const last = args.count > i + 1 ? numberAt(context, args, i + 1) : -1;
  return last === null ? null : { first, last, isBits };
}

export function bitcountCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const given = rangeAt(context, args, 2);
  if (given === null) return;
  const found = findStringForRead(context, args, 1);
  if (found === null) return;
  const { foundBytes, foundStart, foundEnd } = context.database;
  const { first, last, isBits } = given;
  const range = found ? bitRange(first, last, (foundEnd - foundStart) * 8, isBits) : null;
  reply.integer(
    range === null ? 0 : countBitRange(foundBytes, foundStart, range.start, range.end - 1),
  );
}

/** A range of bits, given in bits or in bytes. */
function bitRange(
  first: number,
  last: number,
  bits: number,
  isBits: boolean,
): ReturnType<typeof byteRange> {
  if (isBits) return byteRange(first, last, bits);
  const range = byteRange(first, last, bits / 8);
  return range === null ? null : { start: range.start * 8, end: range.end * 8 };
}

export function bitposCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const bit = numberAt(context, args, 2);
  if (bit === null) return;
  if (bit !== 0 && bit !== 1) {
    context.error('ERR The bit argument must be 1 or 0.');
    return;
  }
  const given = rangeAt(context, args, 3);
  if (given === null) return;
  const { database } = context;
  const isThere = findStringForRead(context, args, 1);
  if (isThere === null) return;
  // A key that is missing is a row of zeros without an end.
  if (!isThere) {
    reply.integer(bit === 1 ? -1 : 0);
    return;
  }
  const { foundBytes, foundStart } = database;
  const bits = (database.foundEnd - foundStart) * 8;
  const { first, last, isBits } = given;
  // Places before the string are its first one, even where the end stands before the start: unlike BITCOUNT.
  const before = -(isBits ? bits : bits / 8);
  const range = bitRange(Math.max(first, before), Math.max(last, before), bits, isBits);
  if (range === null) {
    reply.integer(-1);
    return;
  }
  const found = findBit(foundBytes, foundStart, range.start, range.end - 1, bit);
  // Zeros follow the string, unless the client said where to stop.
  reply.integer(found < 0 && bit === 0 && args.count <= 4 ? bits : found);
}
