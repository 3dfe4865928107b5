// Integers and doubles are different types: 1 stays 1, and 1.0 stays 1.0.

import { asciiText } from '../buffers.ts';
import { DOT, isDigit, MINUS, ZERO } from './syntax.ts';

/** An integer from -2^63 to 2^64 - 1, or a finite double. */
export type JsonNumber = bigint | number;

/** Every decimal number of this many digits survives the way through a double. */
export const EXACT_DIGITS = 15;
/** More digits than this cannot decide how a number is rounded to a double. */
const DECIDING_DIGITS = 800;

export function isInt64(value: JsonNumber): value is bigint {
  return typeof value === 'bigint' && BigInt.asIntN(64, value) === value;
}

/** Reads a number of valid syntax. One that is too large for a double gives an infinity. */
export function readNumber(text: Uint8Array, start: number, end: number): JsonNumber {
  const sign = text[start] === MINUS ? -1 : 1;
  const first = sign < 0 ? start + 1 : start;
  if (end - first > DECIDING_DIGITS) return sign * readLongNumber(text, first, end);
  let at = first;
  let digits = 0;
  while (at < end && isDigit(text[at])) digits = digits * 10 + (text[at++] - ZERO);
  const isShort = end - first <= EXACT_DIGITS;
  if (at === end) {
    if (isShort) return digits === 0 && sign < 0 ? -0 : BigInt(sign * digits);
    const integer = BigInt(asciiText(text, start, end));
    return integer >= -(2n ** 63n) && integer < 2n ** 64n ? integer : Number(integer);
  }
  if (isShort && text[at++] === DOT) {
    let scale = 1;
    for (; at < end && isDigit(text[at]); scale *= 10) digits = digits * 10 + (text[at++] - ZERO);
    if (at === end) return (sign * digits) / scale;
  }
  return Number(asciiText(text, start, end));
}

/** Keeps only the deciding digits, because millions of them would not fit on the heap. */
function readLongNumber(text: Uint8Array, start: number, end: number): number {
  let digits = '';
  let scale = 0;
  let isFraction = false;
  let at = start;
  for (; at < end && (isDigit(text[at]) || text[at] === DOT); at++) {
    const digit = text[at] - ZERO;
    if (text[at] === DOT) isFraction = true;
    else if (digits === '' && digit === 0) scale -= Number(isFraction);
    else {
      scale += Number(!isFraction);
      if (digits.length < DECIDING_DIGITS + Number(digit > 0)) digits += digit;
    }
  }
  const sign = text[at + 1] === MINUS ? -1 : 1;
  let exponent = 0;
  for (; at < end; at++) {
    if (isDigit(text[at])) exponent = Math.min(exponent * 10 + text[at] - ZERO, 1e12);
  }
  return Number(`0.${digits}0e${scale + sign * exponent}`);
}

/** The canonical text: the shortest that reads back as the same number of the same type. */
export function formatNumber(value: JsonNumber): string {
  if (typeof value === 'bigint') return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const size = Math.abs(value);
  if (size >= 1e16 || size < 1e-5) return value.toExponential().replace('+', '');
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

/** A binary format of floating-point numbers. */
export interface FloatFormat {
  readonly name: string;
  readonly fractionBits: number;
  readonly exponentMax: number;
}

export const BF16: FloatFormat = { name: 'BF16', fractionBits: 7, exponentMax: 127 };
export const FP16: FloatFormat = { name: 'F16', fractionBits: 10, exponentMax: 15 };
export const FP32: FloatFormat = { name: 'F32', fractionBits: 23, exponentMax: 127 };
export const FP64: FloatFormat = { name: 'F64', fractionBits: 52, exponentMax: 1023 };

/** The shortest decimal that `format` stores as it stores `value`, or an infinity if it does not fit. */
export function narrow(value: number, format: FloatFormat): number {
  if (format === FP64) return value;
  const stored = roundTo(value, format);
  if (stored === 0 || !Number.isFinite(stored)) return stored;
  if (format !== FP32 && Number.isInteger(stored)) return stored;
  for (let digits = 1; ; digits++) {
    const decimal = Number(stored.toPrecision(digits));
    if (roundTo(decimal, format) === stored) return decimal;
  }
}

function roundTo(value: number, format: FloatFormat): number {
  if (format === FP32) return Math.fround(value);
  const size = Math.abs(value);
  const exponent = Math.max(Math.floor(Math.log2(size)), 1 - format.exponentMax);
  // The last bit of this double is worth the last bit of the format, so the addition rounds to even.
  const shifter = 2 ** (exponent - format.fractionBits + 52);
  const rounded = size + shifter - shifter;
  return Math.sign(value) * (rounded < 2 ** (format.exponentMax + 1) ? rounded : Infinity);
}
