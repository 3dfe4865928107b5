// Hot path: the sum of INCRBYFLOAT for everyday numbers, without bigints or strings; bench in apps/node/bench/all-commands.
//
// Two doubles hold 106 bits, which is enough to round to the 64 of a long double. The digits are those that LongDouble would give. Where
// that is not certain, there is no result, and the caller uses LongDouble.

import type { Arguments } from '@slotmesh/resp';
import { integerLength, writeInteger } from './bytes.ts';

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const WHOLE_DIGITS_MAX = 15;
/** The 17 decimals are two integers, of nine and of eight digits. */
const DECIMALS = 17;
const UPPER_DECIMALS = 9;
/** A rounding error above this many units may be a tie. */
const CERTAIN_ERROR_MAX = 0.499999;
/** The sum of two long doubles fits into two doubles if one is at most this many times the other. */
const RATIO_MAX: number = 2 ** 36;
const SPLITTER: number = 2 ** 27 + 1;
const LAST_BIT: number = 2 ** -63;
const ROUNDER: number = 1.5 * 2 ** 52;

const DOUBLE = new DataView(new ArrayBuffer(8));
const TEXT = new Uint8Array(WHOLE_DIGITS_MAX + DECIMALS + 3);
/** Views of its start, by their length. */
const TEXTS: (Uint8Array | undefined)[] = Array.from({ length: TEXT.length + 1 });

/** The number `high + low`, where `high` is the nearest double. */
class DoubleDouble {
  high = 0;
  low = 0;

  /** Becomes the exact sum of two doubles. */
  set(a: number, b: number): void {
    const sum = a + b;
    const partOfB = sum - a;
    this.high = sum;
    this.low = a - (sum - partOfB) + (b - partOfB);
  }

  multiply(factor: number): void {
    this.set(this.high * factor, productError(this.high, factor) + this.low * factor);
  }

  /** Returns the whole part of a number that is not negative, and keeps its fraction. */
  takeWhole(): number {
    let whole = Math.floor(this.high);
    if (whole === this.high && this.low < 0) whole--;
    this.set(this.high - whole, this.low);
    return whole;
  }

  /** Rounds to 64 bits, ties to even. Returns false for a tie, or nearly one. */
  round(): boolean {
    const { high, low } = this;
    DOUBLE.setFloat64(0, high);
    DOUBLE.setInt32(0, DOUBLE.getInt32(0) & 0x7ff0_0000);
    DOUBLE.setInt32(4, 0);
    const power = DOUBLE.getFloat64(0);
    const isBelowPower = Math.abs(high) === power && high * low < 0;
    const unit = (isBelowPower ? power / 2 : power) * LAST_BIT;
    this.low = low + unit * ROUNDER - unit * ROUNDER;
    return Math.abs(low - this.low) <= unit * CERTAIN_ERROR_MAX;
  }
}

const sum = new DoubleDouble();
const added = new DoubleDouble();

/** Whether `bytes[start, end)` is a finite number of the kind that {@link decimalSum} takes. */
export function isPlainDecimal(bytes: Uint8Array, start: number, end: number): boolean {
  return read(added, bytes, start, end);
}

/** The text of `bytes[start, end)` plus argument `i`, valid until the next call. Null if that takes LongDouble, as every error does. */
export function decimalSum(
  bytes: Uint8Array,
  start: number,
  end: number,
  { buffer, starts, ends }: Arguments,
  i: number,
): Uint8Array | null {
  if (!read(sum, bytes, start, end) || !read(added, buffer, starts[i], ends[i])) return null;
  const a = Math.abs(sum.high);
  const b = Math.abs(added.high);
  if (a * b !== 0 && (a > b * RATIO_MAX || b > a * RATIO_MAX)) return null;
  const lows = sum.low + added.low;
  sum.set(sum.high, added.high);
  sum.set(sum.high, sum.low + lows);
  // This sum is exact, so a tie is a real one.
  sum.round();
  return print(sum);
}

/** Reads digits with an optional minus sign and point, and rounds them. */
function read(number: DoubleDouble, bytes: Uint8Array, start: number, end: number): boolean {
  const sign = bytes[start] === MINUS ? -1 : 1;
  const first = sign < 0 ? start + 1 : start;
  let point = first;
  while (point < end && bytes[point] !== POINT)
    if (++point - first > WHOLE_DIGITS_MAX) return false;
  const stop = point + 1 + DECIMALS;
  if (point === first || end > stop) return false;
  const middle = point + 1 + UPPER_DECIMALS;
  const whole = readDigits(bytes, first, point, end);
  const upper = readDigits(bytes, point + 1, middle, end) * 1e8;
  const lower = readDigits(bytes, middle, stop, end);
  if (whole < 0 || upper < 0 || lower < 0) return false;
  const fraction = (upper + lower) / 1e17;
  const remainder = upper - fraction * 1e17 + lower - productError(fraction, 1e17);
  number.set(whole, fraction);
  number.set(sign * number.high, sign * (number.low + remainder / 1e17));
  return number.round();
}

/** The integer in `bytes[start, stop)`, with zeros from `end` on. -1 if a byte is no digit. */
function readDigits(bytes: Uint8Array, start: number, stop: number, end: number): number {
  let value = 0;
  for (let at = start; at < stop; at++) {
    const digit = at < end ? bytes[at] - ZERO : 0;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}

function print(number: DoubleDouble): Uint8Array | null {
  const isNegative = number.high < 0;
  if (isNegative) number.set(-number.high, -number.low);
  // Half of the last decimal is added, and the rest is cut off.
  const integer = number.takeWhole();
  number.set(number.high, number.low + 0.5e-17);
  const whole = integer + number.takeWhole();
  number.multiply(1e9);
  const upper = number.takeWhole();
  number.multiply(1e8);
  const lower = number.takeWhole();
  if (Math.abs(number.high - 0.5) > CERTAIN_ERROR_MAX) return null;
  const first = isNegative && whole + upper + lower > 0 ? 1 : 0;
  const point = first + integerLength(whole);
  TEXT[0] = MINUS;
  writeInteger(TEXT, first, point - first, whole);
  TEXT[point] = POINT;
  writeInteger(TEXT, point + 1, UPPER_DECIMALS, upper);
  writeInteger(TEXT, point + 1 + UPPER_DECIMALS, DECIMALS - UPPER_DECIMALS, lower);
  let end = point + 1 + DECIMALS;
  while (TEXT[end - 1] === ZERO) end--;
  const length = end === point + 1 ? point : end;
  TEXTS[length] ??= TEXT.subarray(0, length);
  return TEXTS[length];
}

/** What the double `a * b` lacks of the exact product. Dekker's method: halves of 26 bits have exact products. */
function productError(a: number, b: number): number {
  const aHigh = a * SPLITTER - (a * SPLITTER - a);
  const bHigh = b * SPLITTER - (b * SPLITTER - b);
  const aLow = a - aHigh;
  const bLow = b - bHigh;
  return aHigh * bHigh - a * b + aHigh * bLow + aLow * bHigh + aLow * bLow;
}
