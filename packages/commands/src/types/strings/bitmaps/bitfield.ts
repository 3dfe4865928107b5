// BITFIELD: integers of any width inside a string, read, set and counted up, with three ways to treat an overflow.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, parseInteger } from '../../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../../data/context.ts';
import { BIT_OFFSET_ERROR, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../../data/errors.ts';
import { findStringForRead, findStringForWrite } from '../../../data/lookup.ts';
import { requireWorkingMemory } from '../../../data/results/working-memory.ts';
import { bitOffsetOf } from './bits.ts';
import { type Field, fittedSum, type Overflow, readField, writeField } from './fields.ts';

const LOWER_I = 0x69;
const LOWER_U = 0x75;
const OVERFLOWS: readonly Overflow[] = ['WRAP', 'SAT', 'FAIL'];

interface FieldOperation extends Field {
  readonly kind: 'GET' | 'SET' | 'INCRBY';
  /** Of SET the value, of INCRBY the increment. */
  readonly operand: number | bigint;
  readonly overflow: Overflow;
}

/** What an operation takes on the JavaScript heap for each of its arguments. */
const BYTES_PER_ARGUMENT = 56;

export function bitfieldCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  execute(context, args, reply, false);
}

export function bitfieldRoCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  execute(context, args, reply, true);
}

function execute(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  readOnly: boolean,
): void {
  requireWorkingMemory(context, args.count * BYTES_PER_ARGUMENT);
  const operations = operationsOf(context, args);
  if (operations === null) return;
  let writtenEnd = 0;
  for (const operation of operations) {
    if (operation.kind !== 'GET') writtenEnd = Math.max(writtenEnd, endOf(operation));
  }
  if (writtenEnd > 0 && readOnly) {
    context.error('ERR BITFIELD_RO only supports the GET subcommand');
    return;
  }
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  const found =
    writtenEnd > 0 ? findStringForWrite(context, args, 1) : findStringForRead(context, args, 1);
  if (found === null) return;
  const lengthBefore = found ? database.foundEnd - database.foundStart : 0;
  const length = Math.max(lengthBefore, writtenEnd);
  const hasGrown = length > lengthBefore;
  if (hasGrown) {
    if (!found) context.creating(args, 1);
    database.reshape(slot, buffer, starts[1], ends[1], length, nowMs, 0, 0);
  }
  let changed = false;
  reply.array(operations.length);
  for (const operation of operations) {
    const { foundBytes, foundStart } = database;
    const before = readField(foundBytes, foundStart, foundStart + length, operation);
    const value = apply(operation, before, hasGrown, reply);
    if (value === null) continue;
    // Snapshots must get the value before it changes. Of a large one they copy only the bytes that change.
    if (!(hasGrown || changed) || database.foundView === null) {
      const from = Math.floor(operation.offset / 8);
      database.reshape(slot, buffer, starts[1], ends[1], length, nowMs, from, endOf(operation));
    }
    writeField(database.foundBytes, database.foundStart, operation, value);
    changed = true;
  }
  if (changed) context.changed(args, 1, KeyEventClass.string, 'setbit');
}

/** The length of the shortest string that contains the field. */
function endOf({ offset, bits }: Field): number {
  return Math.ceil((offset + bits) / 8);
}

/**
 * Answers one operation. Returns the value to write if that counts as a change: it differs from the field, or this command has made the
 * string longer. A longer string alone is no change, as in Valkey.
 */
function apply(
  operation: FieldOperation,
  before: number | bigint,
  hasGrown: boolean,
  reply: ReplyWriter,
): number | bigint | null {
  const { kind, signed, operand, overflow } = operation;
  if (kind === 'GET') {
    reply.integer(before);
    return null;
  }
  // An unsigned field takes what is written to it as an unsigned number of 64 bits.
  const added =
    kind === 'SET' && !signed && operand < 0 ? BigInt.asUintN(64, BigInt(operand)) : operand;
  const value = fittedSum(kind === 'INCRBY' ? before : 0, added, operation, overflow);
  if (value === null) {
    reply.null();
    return null;
  }
  reply.integer(kind === 'SET' ? before : value);
  return hasGrown || value !== before ? value : null;
}

/** All operations, checked before the first is carried out; null: the client has been told what is wrong. */
function operationsOf(context: DataContext, args: Arguments): FieldOperation[] | null {
  const operations: FieldOperation[] = [];
  let overflow: Overflow = 'WRAP';
  for (let i = 2; i < args.count; ) {
    const more = args.count - 1 - i;
    if (more >= 1 && isWord(args, i, 'OVERFLOW')) {
      const word = OVERFLOWS.find((name) => isWord(args, i + 1, name));
      if (word === undefined) {
        context.error('ERR Invalid OVERFLOW type specified');
        return null;
      }
      overflow = word;
      i += 2;
      continue;
    }
    const kind = kindAt(args, i, more);
    if (kind === null) {
      context.error(SYNTAX_ERROR);
      return null;
    }
    const operation = operationAt(context, args, i, kind, overflow);
    if (operation === null) return null;
    operations.push(operation);
    i += kind === 'GET' ? 3 : 4;
  }
  return operations;
}

function kindAt(args: Arguments, i: number, more: number): FieldOperation['kind'] | null {
  if (more >= 2 && isWord(args, i, 'GET')) return 'GET';
  if (more >= 3 && isWord(args, i, 'SET')) return 'SET';
  return more >= 3 && isWord(args, i, 'INCRBY') ? 'INCRBY' : null;
}

function operationAt(
  context: DataContext,
  args: Arguments,
  i: number,
  kind: FieldOperation['kind'],
  overflow: Overflow,
): FieldOperation | null {
  const type = fieldTypeOf(args, i + 1);
  if (type === null) {
    context.error(
      'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but ' +
        'i64 is.',
    );
    return null;
  }
  const offset = bitOffsetOf(args, i + 2, context.stringBytesMax, type.bits);
  if (offset === null) {
    context.error(BIT_OFFSET_ERROR);
    return null;
  }
  const operand = kind === 'GET' ? 0 : integerOf(args, i + 3);
  if (operand === null) {
    context.error(NOT_AN_INTEGER);
    return null;
  }
  return { kind, signed: type.signed, bits: type.bits, offset, operand, overflow };
}

/** `i1` to `i64`, `u1` to `u63`. */
function fieldTypeOf(args: Arguments, i: number): Omit<Field, 'offset'> | null {
  const start = args.starts[i];
  const letter = args.ends[i] > start ? args.buffer[start] : 0;
  const signed = letter === LOWER_I;
  if (!signed && letter !== LOWER_U) return null;
  const bits = parseInteger(args.buffer, start + 1, args.ends[i]);
  if (bits === null || bits < 1 || bits > (signed ? 64 : 63)) return null;
  return { signed, bits: Number(bits) };
}
