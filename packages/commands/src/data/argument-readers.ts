// Arguments that several families of commands have. Each function returns null if the argument is wrong; the client has got
// the error then.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { GlobPattern, PATTERN_BYTES_MAX } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, latin1Of } from '../bytes/bytes.ts';
import { LongDouble } from '../bytes/long-double.ts';
import type { DataContext } from './context.ts';
import { NOT_AN_INTEGER } from './errors.ts';

const INT32_MAX = 0x7fff_ffff;
const INT64_MAX = 9_223_372_036_854_775_807n;
const NEGATIVE_TIMEOUT = 'ERR timeout is negative';
const LONG_TIMEOUT = 'ERR timeout is out of range';

export const NO_SUCH_DATABASE = 'ERR DB index is out of range';

/** The pattern at argument `i`. */
export function patternAt(
  context: DataContext,
  args: Arguments,
  i: number,
  options: { readonly ignoreCase?: boolean } = {},
): GlobPattern | null {
  if (!isPattern(context, args, i)) return null;
  return new GlobPattern(args.buffer, args.starts[i], args.ends[i], options);
}

/** Whether argument `i` can be a pattern; if not, the client has got the error. */
export function isPattern(context: DataContext, args: Arguments, i: number): boolean {
  if (args.ends[i] - args.starts[i] <= PATTERN_BYTES_MAX) return true;
  context.error(`ERR a pattern has at most ${PATTERN_BYTES_MAX} bytes`);
  return false;
}

/** The slot that an argument names, -1 if it names none: nothing is answered then. */
export function slotAt(args: Arguments, i: number): number {
  const slot = integerOf(args, i);
  return slot === null || slot < 0 || slot >= SLOT_COUNT ? -1 : Number(slot);
}

/** The 32-bit integer of argument `i`, which need not be the number of an existing database. `problem` replaces the error. */
export function databaseNumberAt(
  context: DataContext,
  args: Arguments,
  i: number,
  problem?: string,
): number | null {
  const value = integerOf(args, i);
  if (value === null) {
    context.error(problem ?? NOT_AN_INTEGER);
    return null;
  }
  if (value > INT32_MAX || value < -INT32_MAX - 1) {
    context.error(
      problem ?? `ERR value is out of range, value must between ${-INT32_MAX - 1} and ${INT32_MAX}`,
    );
    return null;
  }
  return Number(value);
}

/** The milliseconds of argument `i`, counted from now. The time when they are over fits in 64 bits. */
export function timeoutAt(context: DataContext, args: Arguments, i: number): number | null {
  const timeoutMs = integerOf(args, i);
  if (timeoutMs !== null) return checkedTimeout(context, timeoutMs);
  context.error('ERR timeout is not an integer or out of range');
  return null;
}

function checkedTimeout(context: DataContext, timeoutMs: number | bigint): number | null {
  if (timeoutMs < 0) context.error(NEGATIVE_TIMEOUT);
  else if (timeoutMs > INT64_MAX - BigInt(context.nowMs)) context.error(LONG_TIMEOUT);
  else return Number(timeoutMs);
  return null;
}

/** The integer of argument `i`, whose sign gives a direction. So its opposite must fit in 64 bits too. Above 2^53 it is rounded. */
export function signedCountAt(context: DataContext, args: Arguments, i: number): number | null {
  const count = integerOf(args, i);
  if (count === null) context.error(NOT_AN_INTEGER);
  else if (typeof count === 'bigint' && count < -INT64_MAX && !context.isFromPrimary) {
    context.error(`ERR value is out of range, value must between -${INT64_MAX} and ${INT64_MAX}`);
  } else return Number(count);
  return null;
}

/** The integer of argument `i`, which must be at least `least`; `problem` is the error. Above 2^53 it is rounded. */
export function countAt(
  context: DataContext,
  args: Arguments,
  i: number,
  least: number,
  problem: string,
): number | null {
  const value = integerOf(args, i);
  if (value !== null && value >= least) return Number(value);
  context.error(problem);
  return null;
}

/** When the seconds of argument `i` are over, which may have a fraction. Unix milliseconds; 0 seconds never end. */
export function deadlineAt(context: DataContext, args: Arguments, i: number): number | null {
  const timeoutMs = secondsAsMs(context, args, i);
  if (timeoutMs === null) return null;
  return timeoutMs === 0 ? Number.POSITIVE_INFINITY : context.nowMs + timeoutMs;
}

function secondsAsMs(context: DataContext, args: Arguments, i: number): number | null {
  const whole = integerOf(args, i);
  if (typeof whole === 'number' && whole >= 0 && whole <= INT32_MAX) return whole * 1000;
  const seconds = LongDouble.parse(latin1Of(args, i));
  if (seconds === null) {
    context.error('ERR timeout is not a float or out of range');
    return null;
  }
  const milliseconds = seconds.ceilingOfProduct(1000n);
  if (milliseconds === null) {
    context.error(latin1Of(args, i).startsWith('-') ? NEGATIVE_TIMEOUT : LONG_TIMEOUT);
    return null;
  }
  return checkedTimeout(context, milliseconds);
}
