// Strings as rows of bits: counting and searching, and the offsets that commands give. Bit 0 is the highest of byte 0.

import { viewOf } from '@slotmesh/arena';
import { kernelsFor } from '@slotmesh/kernels';
import type { Arguments } from '@slotmesh/resp';
import { parseInteger } from '../../../bytes/bytes.ts';

const HASH = 0x23;

/**
 * The bit offset of argument `i`; null where it is none, or beyond strings of `bytesMax`. With a `width`, `#n` means the
 * n-th field of so many bits.
 */
export function bitOffsetOf(
  args: Arguments,
  i: number,
  bytesMax: number,
  width = 0,
): number | null {
  const start = args.starts[i];
  const isCounted = width > 0 && args.ends[i] > start && args.buffer[start] === HASH;
  const value = parseInteger(args.buffer, isCounted ? start + 1 : start, args.ends[i]);
  if (value === null) return null;
  const offset = Number(value) * (isCounted ? width : 1);
  if (offset < 0 || offset >= bytesMax * 8) return null;
  return offset;
}

const WORD_BYTES = 4;

/** How many bits of `bytes[start, end)` are set. */
function countBits(bytes: Uint8Array, start: number, end: number): number {
  const kernels = kernelsFor(end - start);
  if (kernels !== null) return kernels.countBits(bytes, start, end);
  const view = viewOf(bytes);
  let count = 0;
  let at = start;
  for (; at + WORD_BYTES <= end; at += WORD_BYTES) count += bitsOf(view.getInt32(at, true));
  for (; at < end; at++) count += bitsOf(bytes[at]);
  return count;
}

/** Set bits of a word. */
function bitsOf(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x5555_5555)) | 0;
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** How many bits from bit `first` to bit `last`, both inclusive, are set. */
export function countBitRange(
  bytes: Uint8Array,
  start: number,
  first: number,
  last: number,
): number {
  const firstByte = start + Math.floor(first / 8);
  const lastByte = start + Math.floor(last / 8);
  const before = bytes[firstByte] & ~(0xff >> (first % 8));
  const after = bytes[lastByte] & (0xff >> ((last % 8) + 1));
  return countBits(bytes, firstByte, lastByte + 1) - bitsOf(before) - bitsOf(after);
}

/** The first bit from `first` to `last`, both inclusive, that is `bit`; -1 = none. Bit 0 is that of `bytes[start]`. */
export function findBit(
  bytes: Uint8Array,
  start: number,
  first: number,
  last: number,
  bit: number,
): number {
  const firstByte = Math.floor(first / 8);
  const lastByte = Math.floor(last / 8);
  // With the bits that are looked for as ones, the first of them is the leading one of a byte.
  const flip = bit === 1 ? 0 : 0xff;
  let byte = (bytes[start + firstByte] ^ flip) & (0xff >> (first % 8));
  let at = firstByte;
  if (byte === 0) {
    at = start + firstByte + 1;
    at = skipBytes(bytes, at, start + lastByte + 1, flip) - start;
    if (at > lastByte) return -1;
    byte = bytes[start + at] ^ flip;
  }
  const found = at * 8 + Math.clz32(byte) - 24;
  return found <= last ? found : -1;
}

/** The place of the first byte of `bytes[start, end)` that is not `skipped`; `end` if there is none. */
function skipBytes(bytes: Uint8Array, start: number, end: number, skipped: number): number {
  const kernels = kernelsFor(end - start);
  if (kernels !== null) return kernels.skipBytes(bytes, start, end, skipped);
  const view = viewOf(bytes);
  const skippedWord = skipped === 0 ? 0 : -1;
  let at = start;
  while (at + WORD_BYTES <= end && view.getInt32(at, true) === skippedWord) at += WORD_BYTES;
  while (at < end && bytes[at] === skipped) at++;
  return at;
}
