// Strings as rows of bits: counting and searching, and the offsets that commands give. Bit 0 is the highest of byte 0.

import { writeBytes } from '@slotmesh/keyspace';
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
  const offset = isCounted ? BigInt(value) * BigInt(width) : value;
  if (offset < 0 || offset >= bytesMax * 8) return null;
  return Number(offset);
}

/** Bytes that are copied out of a value at a time. */
const CHUNK_BYTES = 16 * 1024;
const WORD_BYTES = 4;
const chunk: Uint8Array = new Uint8Array(CHUNK_BYTES);

/**
 * The next whole words of `bytes[start, end)`: all of them where they lie at an aligned place, as those of large values do,
 * else a copy of some. To read one word after the other from an unaligned place takes longer than to copy them first.
 */
function nextWords(bytes: Uint8Array, start: number, end: number): Int32Array {
  const place = bytes.byteOffset + start;
  if (place % WORD_BYTES === 0) return new Int32Array(bytes.buffer, place, (end - start) >> 2);
  const length = Math.min(end - start, CHUNK_BYTES);
  writeBytes(chunk, 0, bytes, start, start + length);
  return new Int32Array(chunk.buffer, 0, length >> 2);
}

/** How many bits of `bytes[start, end)` are set. */
export function countBits(bytes: Uint8Array, start: number, end: number): number {
  let count = 0;
  let at = start;
  while (end - at >= WORD_BYTES) {
    const words = nextWords(bytes, at, end);
    count += countWords(words);
    at += words.length * WORD_BYTES;
  }
  for (; at < end; at++) count += bitsOf(bytes[at]);
  return count;
}

/** Eight words are added up byte by byte before the bytes are. */
function countWords(words: Int32Array): number {
  const { length } = words;
  let count = 0;
  let i = 0;
  for (; i + 8 <= length; i += 8) {
    // A byte has at most 8 set bits, so eight words make at most 64 of them in a byte.
    const sums =
      byteSums(words[i]) +
      byteSums(words[i + 1]) +
      byteSums(words[i + 2]) +
      byteSums(words[i + 3]) +
      byteSums(words[i + 4]) +
      byteSums(words[i + 5]) +
      byteSums(words[i + 6]) +
      byteSums(words[i + 7]);
    // Pairs of bytes first: the sum of four would not fit into a byte.
    const pairs = (sums & 0x00ff_00ff) + ((sums >>> 8) & 0x00ff_00ff);
    count += (pairs + (pairs >>> 16)) & 0xffff;
  }
  for (; i < length; i++) count += bitsOf(words[i]);
  return count;
}

/** Set bits of each byte of a word, in that byte. */
function byteSums(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555);
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return (fours + (fours >>> 4)) & 0x0f0f_0f0f;
}

/** Set bits of a word. */
function bitsOf(word: number): number {
  return Math.imul(byteSums(word), 0x0101_0101) >>> 24;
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
  const skippedWord = skipped === 0 ? 0 : -1;
  let at = start;
  while (end - at >= WORD_BYTES) {
    const words = nextWords(bytes, at, end);
    const { length } = words;
    let i = skipped === 0 ? skipZeros(words) : skipOnes(words);
    while (i < length && words[i] === skippedWord) i++;
    at += i * WORD_BYTES;
    if (i < length) break;
  }
  while (at < end && bytes[at] === skipped) at++;
  return at;
}

/** How many words at the beginning are 0, as a multiple of eight. */
function skipZeros(words: Int32Array): number {
  const last = words.length - 8;
  let i = 0;
  for (; i <= last; i += 8) {
    const first = words[i] | words[i + 1] | words[i + 2] | words[i + 3];
    if ((first | words[i + 4] | words[i + 5] | words[i + 6] | words[i + 7]) !== 0) break;
  }
  return i;
}

/** The same for words of ones. */
function skipOnes(words: Int32Array): number {
  const last = words.length - 8;
  let i = 0;
  for (; i <= last; i += 8) {
    const first = words[i] & words[i + 1] & words[i + 2] & words[i + 3];
    if ((first & words[i + 4] & words[i + 5] & words[i + 6] & words[i + 7]) !== -1) break;
  }
  return i;
}

export type BitOperation = 'AND' | 'OR' | 'XOR';

/** Combines the beginning of `target`, which lies alone in its memory, with `bytes[start, start + length)`. */
export function combineBits(
  operation: BitOperation,
  target: Uint8Array,
  bytes: Uint8Array,
  start: number,
  length: number,
): void {
  const targetWords = new Int32Array(target.buffer, target.byteOffset, length >> 2);
  let at = 0;
  while (length - at >= WORD_BYTES) {
    const words = nextWords(bytes, start + at, start + length);
    combineWords(operation, targetWords, at >> 2, words);
    at += words.length * WORD_BYTES;
  }
  for (; at < length; at++) {
    const byte = bytes[start + at];
    if (operation === 'AND') target[at] &= byte;
    else if (operation === 'OR') target[at] |= byte;
    else target[at] ^= byte;
  }
}

function combineWords(
  operation: BitOperation,
  target: Int32Array,
  from: number,
  words: Int32Array,
): void {
  const { length } = words;
  if (operation === 'AND') for (let i = 0; i < length; i++) target[from + i] &= words[i];
  else if (operation === 'OR') for (let i = 0; i < length; i++) target[from + i] |= words[i];
  else for (let i = 0; i < length; i++) target[from + i] ^= words[i];
}

/** Inverts all bits of `bytes`, which lie alone in their memory. */
export function invertBits(bytes: Uint8Array): void {
  const words = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  for (let i = 0; i < words.length; i++) words[i] = ~words[i];
  for (let i = words.length * WORD_BYTES; i < bytes.length; i++) bytes[i] = ~bytes[i];
}
