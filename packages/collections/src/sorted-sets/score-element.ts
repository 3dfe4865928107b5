// Hot path: scores as elements of listpacks; bench in bench/collections.bench.ts.
//
// Redis stores the text of a score. A listpack stores the text of an integer as an integer.

import { formatDouble } from '@slotmesh/resp';
import { integerElement, type Listpack } from '../listpack/listpack.ts';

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
  let digits = '';
  for (let i = listpack.start; i < listpack.end; i++) {
    digits += String.fromCharCode(listpack.bytes[i]);
  }
  if (digits === 'inf') return Number.POSITIVE_INFINITY;
  return digits === '-inf' ? Number.NEGATIVE_INFINITY : Number(digits);
}
