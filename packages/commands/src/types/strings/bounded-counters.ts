// INCREX of Redis 8.8: an increment within bounds that can also set the expiry, as rate limiters need it. NX and XX are those of Valkey 9.2.

import { type ExpiryTime, NO_EXPIRY } from '@slotmesh/keyspace';
import { type Arguments, type ReplyWriter, writeLatin1 } from '@slotmesh/resp';
import { isWord, latin1, latin1Bytes, parseInteger } from '../../bytes/bytes.ts';
import { LongDouble } from '../../bytes/long-double.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { expiryOf } from '../../data/expiry-time.ts';
import { deleteOutdated, findStringForWrite } from '../../data/lookup.ts';
import { sumOf } from './counters.ts';
import { EXPIRY_OPTIONS, expiryUnitOf, optionAt, SetOption } from './set-options.ts';

/** Integers of 64 bits, or the floats of INCRBYFLOAT. */
interface Arithmetic<Value> {
  readonly zero: Value;
  readonly min: Value;
  readonly max: Value;
  readonly event: string;
  /** The error for a text that is no such number. It begins with `ERR value`. */
  readonly invalid: string;
  /** The error for a difference that cannot be represented. */
  readonly overflow: string;
  parse(bytes: Uint8Array, start: number, end: number): Value | null;
  isFinite(value: Value): boolean;
  isBelow(a: Value, b: Value): boolean;
  /** Null if the result cannot be represented. */
  plus(a: Value, b: Value): Value | null;
  minus(a: Value, b: Value): Value | null;
  write(reply: ReplyWriter, value: Value): void;
}

type Integer = number | bigint;

/** Holds all texts but those of huge floats. */
const DIGITS = new Uint8Array(128);

const INTEGERS: Arithmetic<Integer> = {
  zero: 0,
  min: -(2n ** 63n),
  max: 2n ** 63n - 1n,
  event: 'incrby',
  invalid: NOT_AN_INTEGER,
  overflow: 'ERR applied increment would overflow',
  parse: parseInteger,
  isFinite: () => true,
  isBelow: (a, b) => a < b,
  plus: sumOf,
  minus: (a, b) => sumOf(a, -b),
  write: (reply, value) => reply.integer(value),
};

const FLOATS: Arithmetic<LongDouble> = {
  zero: LongDouble.ZERO,
  min: LongDouble.MAX.negated,
  max: LongDouble.MAX,
  event: 'incrbyfloat',
  invalid: NOT_A_FLOAT,
  overflow: 'ERR applied increment would be Infinity',
  parse: (bytes, start, end) => LongDouble.parse(latin1(bytes, start, end)),
  isFinite: (value) => value.isFinite,
  isBelow: (a, b) => a.isBelow(b),
  plus: (a, b) => a.plus(b),
  minus: (a, b) => a.plus(b.negated),
  write(reply, value) {
    if (reply.protocol === 3) reply.raw(latin1Bytes(`,${value}\r\n`));
    else reply.text(String(value));
  },
};

class IncrementOptions {
  /** An integer, or a float after BYFLOAT. Null: the default of 1. */
  by: Integer | LongDouble | null = null;
  /** The arguments with the bounds; 0 = none. */
  lowerAt = 0;
  upperAt = 0;
  /** A result outside of the bounds becomes the nearest bound. Otherwise nothing changes. */
  saturates = false;
  /** The new expiry, which PERSIST gives as `NO_EXPIRY`. Null: the key keeps its own. */
  expireAtMs: ExpiryTime | null = null;
  /** ENX: the expiry is only for a key that has none. */
  keepsExpiry = false;
  /** True with XX, false with NX. */
  mustExist: boolean | null = null;
}

export function increxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const options = readOptions(context, args);
  if (options === null) return;
  const { by } = options;
  if (by instanceof LongDouble) increment(context, args, reply, options, FLOATS, by);
  else increment(context, args, reply, options, INTEGERS, by ?? 1);
}

function increment<Value>(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  options: IncrementOptions,
  numbers: Arithmetic<Value>,
  by: Value,
): void {
  const bounds = boundsOf(context, args, options, numbers);
  const exists = bounds === null ? null : findStringForWrite(context, args, 1);
  if (bounds === null || exists === null) return;
  const { foundBytes, foundStart, foundEnd } = context.database;
  const before = exists ? numbers.parse(foundBytes, foundStart, foundEnd) : numbers.zero;
  if (before === null || !numbers.isFinite(before)) {
    context.error(before === null ? numbers.invalid : 'ERR value cannot be Infinity');
    return;
  }
  const [lower, upper] = bounds;
  const sum = numbers.plus(before, by);
  const isLow = sum === null ? numbers.isBelow(by, numbers.zero) : numbers.isBelow(sum, lower);
  const isWithin = sum !== null && !isLow && !numbers.isBelow(upper, sum);
  const isStored = (isWithin || options.saturates) && options.mustExist !== !exists;
  let after: Value = before;
  if (isStored && isWithin) after = sum;
  else if (isStored) after = isLow ? lower : upper;
  const applied = numbers.minus(after, before);
  if (applied === null) {
    context.error(numbers.overflow);
    return;
  }
  if (isStored)
    store(context, args, options, { exists, text: String(after), event: numbers.event });
  reply.array(2);
  numbers.write(reply, after);
  numbers.write(reply, applied);
}

/** The key has just been looked up. */
function store(
  context: DataContext,
  args: Arguments,
  options: IncrementOptions,
  { exists, text, event }: { exists: boolean; text: string; event: string },
): void {
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  const beforeMs = exists ? database.foundExpireAtMs : NO_EXPIRY;
  const givenMs = options.keepsExpiry && beforeMs !== NO_EXPIRY ? null : options.expireAtMs;
  const isExpiring = givenMs !== null && givenMs !== NO_EXPIRY;
  if (isExpiring && givenMs <= nowMs && context.deletesExpired) {
    if (exists) deleteOutdated(context, args);
    return;
  }
  const expireAtMs = givenMs ?? beforeMs;
  const digits = text.length <= DIGITS.length ? DIGITS : new Uint8Array(text.length);
  writeLatin1(digits, 0, text);
  context.creating(args, 1);
  database.setValue(slot, buffer, starts[1], ends[1], digits, 0, text.length, expireAtMs);
  context.changed(args, 1, KeyEventClass.string, event);
  if (isExpiring || expireAtMs !== beforeMs) {
    context.noted(args, 1, KeyEventClass.generic, isExpiring ? 'expire' : 'persist');
  }
  if (!context.isPropagated) return;
  const set = context.propagateAs('SET').argument(args, 1).word(text);
  if (expireAtMs !== NO_EXPIRY) set.word('PXAT').integer(expireAtMs);
}

// ---- options -----------------------------------------------------------------------------------------------------

/** Null: the client has got an error. */
function readOptions(context: DataContext, args: Arguments): IncrementOptions | null {
  const options = new IncrementOptions();
  let lifetime = 0;
  let expiryAt = 0;
  for (let i = 2; i < args.count; i++) {
    const hasValue = i + 1 < args.count;
    const option = lifetime === 0 ? optionAt(args, i) : 0;
    if (
      hasValue &&
      options.by === null &&
      (isWord(args, i, 'BYINT') || isWord(args, i, 'BYFLOAT'))
    ) {
      options.by = incrementAt(context, args, ++i);
      if (options.by === null) return null;
    } else if (hasValue && options.lowerAt === 0 && isWord(args, i, 'LBOUND'))
      options.lowerAt = ++i;
    else if (hasValue && options.upperAt === 0 && isWord(args, i, 'UBOUND')) options.upperAt = ++i;
    else if (options.mustExist !== true && isWord(args, i, 'NX')) options.mustExist = false;
    else if (options.mustExist !== false && isWord(args, i, 'XX')) options.mustExist = true;
    else if (!options.saturates && isWord(args, i, 'SATURATE')) options.saturates = true;
    else if (!options.keepsExpiry && lifetime !== SetOption.persist && isWord(args, i, 'ENX'))
      options.keepsExpiry = true;
    else if (!options.keepsExpiry && option === SetOption.persist) lifetime = option;
    else if (hasValue && (option & EXPIRY_OPTIONS) !== 0) {
      lifetime = option;
      expiryAt = ++i;
    } else return refuse(context, SYNTAX_ERROR);
  }
  if (expiryAt > 0) {
    options.expireAtMs = expiryOf(context, args, expiryAt, expiryUnitOf(lifetime), true);
    return options.expireAtMs === null ? null : options;
  }
  if (lifetime === SetOption.persist) options.expireAtMs = NO_EXPIRY;
  return options.keepsExpiry ? refuse(context, 'ERR ENX flag requires an expiration') : options;
}

/** The number behind BYINT or BYFLOAT. Null: the client has got an error. */
function incrementAt(
  context: DataContext,
  args: Arguments,
  i: number,
): Integer | LongDouble | null {
  if (isWord(args, i - 1, 'BYINT')) return numberAt(context, args, i, INTEGERS, 'Increment');
  const by = numberAt(context, args, i, FLOATS, 'Increment');
  return by === null || by.isFinite
    ? by
    : refuse(context, 'ERR BYFLOAT increment cannot be Infinity');
}

function boundsOf<Value>(
  context: DataContext,
  args: Arguments,
  { lowerAt, upperAt }: IncrementOptions,
  numbers: Arithmetic<Value>,
): readonly [lower: Value, upper: Value] | null {
  const lower = lowerAt === 0 ? numbers.min : numberAt(context, args, lowerAt, numbers, 'LBOUND');
  if (lower === null) return null;
  const upper = upperAt === 0 ? numbers.max : numberAt(context, args, upperAt, numbers, 'UBOUND');
  if (upper === null) return null;
  return numbers.isBelow(upper, lower)
    ? refuse(context, "ERR LBOUND can't be greater than UBOUND")
    : [lower, upper];
}

function numberAt<Value>(
  context: DataContext,
  { buffer, starts, ends }: Arguments,
  i: number,
  numbers: Arithmetic<Value>,
  name: string,
): Value | null {
  return (
    numbers.parse(buffer, starts[i], ends[i]) ??
    refuse(context, numbers.invalid.replace('value', name))
  );
}

function refuse(context: DataContext, problem: string): null {
  context.error(problem);
  return null;
}
