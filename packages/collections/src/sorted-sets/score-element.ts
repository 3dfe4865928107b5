// Hot path: scores as elements of listpacks; bench in bench/collections.bench.ts.
//
// Redis stores the text of a score. A listpack stores the text of an integer as an integer.

import { formatDouble, latin1 } from '@slotmesh/resp';
import { integerElement, type Listpack } from '../listpack/listpack.ts';

/** A safe integer has up to 16 digits, and a point may be among them. */
const SIMPLE_LENGTH_MAX = 17;
const POWERS_OF_TEN: readonly number[] = Array.from({ length: SIMPLE_LENGTH_MAX }, (_, i) =>
  Number(`1e${i}`),
);
/** The text of a double has at most 25 characters. */
const text: Uint8Array = new Uint8Array(32);

/** Encodes a score as an element. Like Redis it stores 0 for -0, unless `keepsNegativeZero`. */
export function encodeScore(listpack: Listpack, score: number, keepsNegativeZero: boolean): void {
  if (Number.isSafeInteger(score) && !(keepsNegativeZero && Object.is(score, -0))) {
    listpack.encodeInteger(score + 0);
    return;
  }
  const digits = formatDouble(score);
  for (let i = 0; i < digits.length; i++) text[i] = digits.charCodeAt(i);
  listpack.encode(text, 0, digits.length);
}

/** Reads the score at an offset, with the help of `listpack`. */
export function readScore(bytes: Uint8Array, at: number, listpack: Listpack): number {
  const integer = integerElement(bytes, at);
  if (integer !== null) return Number(integer);
  listpack.read(bytes, at);
  const simple = simpleDecimal(bytes, listpack.start, listpack.end);
  if (simple !== null) return simple;
  const digits = latin1(bytes, listpack.start, listpack.end);
  if (digits === 'inf') return Number.POSITIVE_INFINITY;
  return digits === '-inf' ? Number.NEGATIVE_INFINITY : Number(digits);
}

/** A number without an exponent and with few digits, or null. Its value is exact before the only division. */
export function simpleDecimal(bytes: Uint8Array, start: number, end: number): number | null {
  const isNegative = bytes[start] === 0x2d;
  const first = isNegative ? start + 1 : start;
  if (first >= end || end - first > SIMPLE_LENGTH_MAX) return null;
  let value = 0;
  let point = end;
  for (let at = first; at < end; at++) {
    const byte = bytes[at];
    if (byte === 0x2e && point === end && at > first && at + 1 < end) point = at;
    else if (byte < 0x30 || byte > 0x39) return null;
    else value = value * 10 + (byte - 0x30);
  }
  if (value > Number.MAX_SAFE_INTEGER) return null;
  if (point < end) value /= POWERS_OF_TEN[end - point - 1];
  return isNegative ? -value : value;
}
