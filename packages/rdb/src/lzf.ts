// Hot path: per string. LZF, the compression of strings in RDB files. Compressed data consist of literal bytes and of
// references to earlier bytes, up to 8192 bytes back.
//
// A control byte n below 32 means that n + 1 literals follow. In any other control byte, the three high bits are the
// length of a reference minus two (7 means that another length byte follows). The five low bits and the next byte are the
// distance minus one.
//
// The compressor makes the same choices as that of Redis (lzf_c.c), so that payloads of DUMP are equal byte by byte.

import { kernelsFor } from '@slotmesh/kernels';

/** Bits of the hash of three bytes. */
const HASH_BITS = 16;
const HASH_MASK: number = (1 << HASH_BITS) - 1;
const DISTANCE_MAX = 1 << 13;
const LENGTH_MAX = 7 + 255 + 2;
/** Repetitions do not use the last two bytes of a string, unless they are short. */
const KEPT_BYTES = 2;
/** If more than 16 bytes could be repeated, the first 19 of them may be up to the end of the string. */
const LONG_REPETITION = 16;
const UNLIMITED_BYTES = 19;
const LITERALS_BITS = 5;
const LITERALS_MAX: number = 1 << LITERALS_BITS;
/** From this length on, a reference has three bytes. */
const LONG_REFERENCE = 9;
/**
 * The best case is a reference of three bytes to a run of maximum length, so nothing unpacks to more than this factor.
 */
export const EXPANSION_MAX: number = LENGTH_MAX / 3;
/** Stamps are 32-bit integers. The table is cleared before they overflow. */
const STAMP_MAX = 2 ** 30;
/** Repetitions that are collected before they are written. */
const PENDING_MAX = 64;

// All compressors share their tables, because V8 reads a constant array without checks. They take no memory before their first use.

/** By hash: the last position of three such bytes, counted over all strings. */
const SEEN = new Int32Array(1 << HASH_BITS);
/** Positions up to `stamp` belong to earlier strings. */
const counted = { stamp: 0 };
/** Repetitions that are not written yet. Most short strings do not shrink enough, so nothing is ever written for them. */
const PENDING_STARTS = new Int32Array(PENDING_MAX);
const PENDING_DISTANCES = new Int32Array(PENDING_MAX);
const PENDING_LENGTHS = new Int32Array(PENDING_MAX);

/** Compresses strings one after the other. */
export class LzfCompressor {
  /**
   * Compresses `from[start, end)` into `to` at `at`. Returns the end of the result, or 0 if it does not fit before
   * `limit`. Then the bytes written are meaningless.
   */
  compress(
    from: Uint8Array,
    start: number,
    end: number,
    to: Uint8Array,
    at: number,
    limit: number,
  ): number {
    const byKernel = kernelsFor(end - start)?.compress(from, start, end, to, at, limit);
    if (typeof byKernel === 'number') return byKernel;
    if (end - start > STAMP_MAX) return 0;
    const stamp = takeStamp(end - start);
    /** Position p is stored as `base + p`. */
    const base = (stamp + 1 - start) | 0;
    const lastTriple = end - 3;
    // The input up to `written` is in `to`, up to `out`. The input up to `literalsFrom` will end at `planned`.
    let written = start;
    let out = at;
    let literalsFrom = start;
    let planned = at;
    let pending = 0;
    for (let i = start; i <= lastTriple; ) {
      i = nextCandidate(from, i, lastTriple, base, stamp);
      if (i > lastTriple) break;
      const triple = tripleAt(from, i);
      const there = SEEN[hashOf(triple)] - base;
      SEEN[hashOf(triple)] = base + i;
      // The first byte of a string is never repeated.
      if (there === start || i - there > DISTANCE_MAX || tripleAt(from, there) !== triple) {
        i++;
        continue;
      }
      const length = repeatedLength(from, there, i, end);
      planned += i - literalsFrom + ((i - literalsFrom + LITERALS_MAX - 1) >> LITERALS_BITS);
      if (planned + 4 >= limit) return 0;
      planned += length < LONG_REFERENCE ? 2 : 3;
      PENDING_STARTS[pending] = i;
      PENDING_DISTANCES[pending] = i - there;
      PENDING_LENGTHS[pending++] = length;
      i += length;
      literalsFrom = i;
      if (pending === PENDING_MAX) {
        out = writePending(pending, from, written, to, out);
        written = i;
        pending = 0;
      }
      if (i > lastTriple) break;
      // Remembers the end of the repetition, so that the next one can refer to it.
      SEEN[hashOf(tripleAt(from, i - 2))] = base + i - 2;
      SEEN[hashOf(tripleAt(from, i - 1))] = base + i - 1;
    }
    // As in Redis, the last two bytes are not counted here, unless a repetition includes them.
    const literals = Math.max(0, lastTriple + 1 - literalsFrom);
    if (planned + literals + (literals >> LITERALS_BITS) + 4 > limit) return 0;
    out = writePending(pending, from, written, to, out);
    return writeLiterals(from, literalsFrom, end, to, out);
  }
}

/** Reserves `length` positions in {@link SEEN}. They are greater than the result. */
function takeStamp(length: number): number {
  if (length > STAMP_MAX - counted.stamp) {
    SEEN.fill(0);
    counted.stamp = 0;
  }
  const { stamp } = counted;
  counted.stamp = stamp + length;
  return stamp;
}

/**
 * The first position from `start` on whose hash has occurred in this string; `last + 1` if there is none. Remembers the positions before
 * it. Most of the time is spent here, and in a function of its own all variables fit into registers.
 */
function nextCandidate(
  from: Uint8Array,
  start: number,
  last: number,
  base: number,
  stamp: number,
): number {
  let i = start | 0;
  let triple = (from[i] << 8) | from[(i + 1) | 0];
  for (const stop = last | 0, floor = stamp | 0, first = base | 0; i <= stop; i = (i + 1) | 0) {
    triple = (triple << 8) | from[(i + 2) | 0];
    const hash = hashOf(triple);
    if (SEEN[hash] > floor) break;
    SEEN[hash] = (first + i) | 0;
  }
  return i;
}

/** How many bytes at `at` repeat those at `there`. The first three are known to. */
function repeatedLength(from: Uint8Array, there: number, at: number, end: number): number {
  const wanted = Math.min(end - at - KEPT_BYTES, LENGTH_MAX);
  const most = wanted > LONG_REPETITION ? Math.max(wanted, UNLIMITED_BYTES) : wanted;
  let same = 3;
  while (same < most && from[there + same] === from[at + same]) same++;
  return same;
}

/** Writes `count` pending repetitions, and the literals before them from `start` on. Returns the end of the output. */
function writePending(
  count: number,
  from: Uint8Array,
  start: number,
  to: Uint8Array,
  at: number,
): number {
  let out = at;
  for (let i = 0, literalsFrom = start; i < count; i++) {
    out = writeLiterals(from, literalsFrom, PENDING_STARTS[i], to, out);
    out = writeReference(PENDING_DISTANCES[i], PENDING_LENGTHS[i], to, out);
    literalsFrom = PENDING_STARTS[i] + PENDING_LENGTHS[i];
  }
  return out;
}

function tripleAt(bytes: Uint8Array, at: number): number {
  return (bytes[at] << 16) | (bytes[at + 1] << 8) | bytes[at + 2];
}

/** Only the low 24 bits of `triple` count. */
function hashOf(triple: number): number {
  return ((triple >> 8) - Math.imul(triple, 5)) & HASH_MASK;
}

/** Writes `from[start, end)` in runs, each with its control byte. Returns the end of the output. */
function writeLiterals(
  from: Uint8Array,
  start: number,
  end: number,
  to: Uint8Array,
  at: number,
): number {
  let out = at;
  for (let i = start; i < end; ) {
    const stop = Math.min(i + LITERALS_MAX, end);
    to[out++] = stop - i - 1;
    for (; i < stop; i = (i + 1) | 0, out = (out + 1) | 0) to[out] = from[i];
  }
  return out;
}

function writeReference(distance: number, length: number, to: Uint8Array, at: number): number {
  let out = at;
  const high = (distance - 1) >> 8;
  if (length < LONG_REFERENCE) to[out++] = ((length - 2) << 5) | high;
  else {
    to[out++] = (7 << 5) | high;
    to[out++] = length - LONG_REFERENCE;
  }
  to[out] = distance - 1;
  return out + 1;
}

/**
 * Unpacks `from[start, end)` to `to[at, toEnd)`. By default that is all of `to`. Returns false if the result does not
 * fill the range exactly, or if a reference is invalid.
 */
export function lzfDecompress(
  from: Uint8Array,
  start: number,
  end: number,
  to: Uint8Array,
  at = 0,
  toEnd: number = to.length,
): boolean {
  return unpackTokens(from, start, end, to, at, at, toEnd) === toEnd;
}

/** The end of the last run of literals or reference that is complete in `from`. */
export function wholeTokensEnd(from: Uint8Array): number {
  for (let at = 0; ; ) {
    if (at === from.length) return at;
    const control = from[at];
    const next = at + (control < LITERALS_MAX ? control + 2 : control >> 5 === 7 ? 3 : 2);
    if (next > from.length) return at;
    at = next;
  }
}

/**
 * Unpacks `from[start, end)` to `to` at `at`, as the next part of the string `to[first, toEnd)`. Returns the end of the output, or -1 if
 * the input is damaged.
 */
export function unpackTokens(
  from: Uint8Array,
  start: number,
  end: number,
  to: Uint8Array,
  first: number,
  at: number,
  toEnd: number,
): number {
  const byKernel = kernelsFor(toEnd - at)?.unpack(from, start, end, to, first, at, toEnd);
  if (typeof byKernel === 'number') return byKernel;
  let i = start;
  let out = at;
  while (i < end) {
    const control = from[i++];
    if (control < LITERALS_MAX) {
      const stop = i + control + 1;
      if (stop > end || out + control + 1 > toEnd) return -1;
      while (i < stop) to[out++] = from[i++];
      continue;
    }
    let length = control >> 5;
    if (length === 7) {
      if (i >= end) return -1;
      length += from[i++];
    }
    if (i >= end) return -1;
    let there = out - (((control & 0x1f) << 8) | from[i++]) - 1;
    const stop = out + length + 2;
    if (there < first || stop > toEnd) return -1;
    while (out < stop) to[out++] = to[there++];
  }
  return out;
}
