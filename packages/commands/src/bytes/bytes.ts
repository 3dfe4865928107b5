// Hot path: reads the arguments of a command as they lie in the input; bench in bench/execute.bench.ts.

import { parseInteger, sameWords, viewOf } from '@slotmesh/arena';
import { isWord } from '@slotmesh/command-table';
import { copyBytes } from '@slotmesh/keyspace';
import { type Arguments, latin1, writeLatin1 } from '@slotmesh/resp';

export { integerLength, parseInteger, sameBytes, writeInteger } from '@slotmesh/arena';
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

/** The bytes of a string whose characters are all below U+0100. */
export function latin1Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(bytes, 0, text);
  return bytes;
}

/** Argument `i` as the C library's `%s` prints it: what stands before the first zero byte, at most `max` bytes. */
export function printedOf(
  args: Arguments,
  i: number,
  max: number = Number.POSITIVE_INFINITY,
): string {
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

/** What the C library's `strtoul` makes of the whole argument: 64 bits, a sign allowed, nothing is 0; else null. */
export function unsignedOf(args: Arguments, i: number): bigint | null {
  const bytes = args.buffer;
  const end = args.ends[i];
  let at = args.starts[i];
  if (at === end) return 0n;
  const negative = bytes[at] === 0x2d;
  if (negative || bytes[at] === 0x2b) at++;
  if (at === end) return null;
  while (at < end - 1 && bytes[at] === 0x30) at++;
  let value = 0n;
  for (; at < end; at++) {
    const digit = bytes[at] - 0x30;
    if (digit < 0 || digit > 9) return null;
    value = value * 10n + BigInt(digit);
    if (value > 0xffff_ffff_ffff_ffffn) return null;
  }
  return negative ? BigInt.asUintN(64, -value) : value;
}
