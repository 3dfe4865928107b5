// Hot path: reads the arguments of a command as they lie in the input; bench in bench/execute.bench.ts.

import { parseInteger, sameWords, viewOf } from '@slotmesh/arena';
import { isWord } from '@slotmesh/command-table';
import { copyBytes } from '@slotmesh/keyspace';
import { type Arguments, latin1 } from '@slotmesh/resp';

export { integerLength, parseInteger, sameBytes, writeInteger } from '@slotmesh/arena';
export { latin1Bytes } from '@slotmesh/resp/internal';
export { isWord, latin1 };

/** A copy of argument `i`. */
export function copyOf(args: Arguments, i: number): Uint8Array {
  return copyBytes(args.buffer, args.starts[i], args.ends[i]);
}

/** Whether argument `i` of a command has the same bytes as argument `j` of another command, or of the same one. */
export function isSameArgument(a: Arguments, i: number, b: Arguments, j: number): boolean {
  const start = a.starts[i];
  const length = a.ends[i] - start;
  const other = b.starts[j];
  if (length !== b.ends[j] - other) return false;
  const view = viewOf(a.buffer);
  return sameWords(view, start, a.buffer === b.buffer ? view : viewOf(b.buffer), other, length);
}

/** Argument `i` with one character per byte, U+0000 to U+00FF. */
export function latin1Of(args: Arguments, i: number): string {
  return latin1(args.buffer, args.starts[i], args.ends[i]);
}

/** An error quotes no more of an argument, because its text is copied on the JavaScript heap. */
const PRINTED_BYTES_MAX = 64 * 1024;

/** Argument `i` as the C library's `%s` prints it: what stands before the first zero byte, at most `max` bytes. */
export function printedOf(args: Arguments, i: number, max: number = PRINTED_BYTES_MAX): string {
  const text = latin1(args.buffer, args.starts[i], Math.min(args.ends[i], args.starts[i] + max));
  const zero = text.indexOf('\0');
  return zero < 0 ? text : text.slice(0, zero);
}

/**
 * A 64-bit decimal integer without blanks, plus sign or leading zeros: a number where it is exact, else a bigint; null
 * for everything else.
 */
export function integerOf(args: Arguments, i: number): number | bigint | null {
  return parseInteger(args.buffer, args.starts[i], args.ends[i]);
}

/** The cursor of a scan: a decimal integer of 64 bits without a sign. Null for everything else. */
export function unsignedOf(args: Arguments, i: number): bigint | null {
  const integer = integerOf(args, i);
  if (integer !== null) return integer < 0 ? null : BigInt(integer);
  // Other spellings are read by the C library's `strtoull`.
  const parts = /^[ \t-\r]*([+-]?)0*(\d{1,20})$/.exec(printedOf(args, i));
  if (parts === null) return null;
  const value = BigInt(parts[2]);
  return value >> 64n > 0n ? null : BigInt.asUintN(64, parts[1] === '-' ? -value : value);
}
