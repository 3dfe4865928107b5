// Hot path: reads numbers with fractions; bench in bench/execute.bench.ts.
//
// Valkey takes decimal numbers only. Redis reads them with the C library, which also takes hexadecimal ones. A Redis primary and its
// append-only file may contain those, so `isLenient` accepts them.

import { simpleDecimal } from '@slotmesh/collections/internal';
import { latin1 } from './bytes.ts';

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITE = /^[+-]?inf(?:inity)?$/i;

/** The number in `bytes[start, end)`. Null if there is something else, or a number that is too large or too small. */
export function parseDouble(
  bytes: Uint8Array,
  start: number,
  end: number,
  isLenient: boolean,
): number | null {
  const simple = simpleDecimal(bytes, start, end);
  if (simple !== null) return simple;
  const text = latin1(bytes, start, end);
  const value = doubleOf(text, isLenient);
  if (Number.isNaN(value)) return null;
  if (!Number.isFinite(value)) return INFINITE.test(text) ? value : null;
  return value === 0 && isTooSmall(text) ? null : value;
}

/** The number that a text is, also if it is infinite. NaN if it is none. */
export function doubleOf(text: string, isLenient: boolean): number {
  if (DECIMAL.test(text)) return Number(text);
  if (INFINITE.test(text)) {
    return text[0] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  }
  const hexadecimal = isLenient ? HEXADECIMAL.exec(text) : null;
  if (hexadecimal === null) return Number.NaN;
  const [, sign, whole = '', fraction = '', exponent = '0'] = hexadecimal;
  if (whole + fraction === '') return Number.NaN;
  const size =
    Number(BigInt(`0x${whole}${fraction}`)) * 2 ** (Number(exponent) - 4 * fraction.length);
  return sign === '-' ? -size : size;
}

/** Whether a text has a digit other than 0 before its exponent, although its value is 0. */
function isTooSmall(text: string): boolean {
  return /^[+-]?0x/i.test(text) ? /x[^p]*[1-9a-f]/i.test(text) : /^[^e]*[1-9]/i.test(text);
}
