// Hot path: per string. LZF, the compression of strings in RDB files. Compressed data consist of literal bytes and of
// references to earlier bytes, up to 8192 bytes back.
//
// A control byte n below 32 means that n + 1 literals follow. In any other control byte, the three high bits are the
// length of a reference minus two (7 means that another length byte follows). The five low bits and the next byte are the
// distance minus one.
//
// The compressor makes the same choices as that of Redis (lzf_c.c), so that payloads of DUMP are equal byte by byte.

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
const LITERALS_MAX = 32;
/**
 * The best case is a reference of three bytes to a run of maximum length, so nothing unpacks to more than this factor.
 */
export const EXPANSION_MAX: number = LENGTH_MAX / 3;
/** Stamps are 32-bit integers. The table is cleared before they overflow. */
const STAMP_MAX = 2 ** 30;

/** Compresses strings one after the other. They share one table. */
export class LzfCompressor {
  /**
   * By hash: the last position of three such bytes, counted over all strings. Positions before `#stamp` belong to earlier
   * strings.
   */
  readonly #seen: Int32Array = new Int32Array(1 << HASH_BITS);
  #stamp = 0;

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
    const seen = this.#seen;
    const length = end - start;
    if (length > STAMP_MAX - this.#stamp) {
      seen.fill(0);
      this.#stamp = 0;
      if (length > STAMP_MAX) return 0;
    }
    /** Positions of this string are greater than this. Position p is stored as `base + p`. */
    const stamp = this.#stamp;
    const base = stamp + 1 - start;
    this.#stamp = stamp + length;

    const lastTriple = end - 3;
    let out = at;
    /** Literals are written when their run has ended. Most short strings have no repetition, so nothing is written for them. */
    let literalsFrom = start;
    let i = start;
    let triple = length < 3 ? 0 : (from[i] << 8) | from[i + 1];
    while (i <= lastTriple) {
      triple = ((triple << 8) | from[(i + 2) | 0]) & 0xffffff;
      const hash = hashOf(triple);
      const entry = seen[hash];
      seen[hash] = (base + i) | 0;
      const there = (entry - base) | 0;
      // The first byte of a string is never repeated.
      if (there <= start || i - there > DISTANCE_MAX || tripleAt(from, there) !== triple) {
        i = (i + 1) | 0;
        continue;
      }
      const wanted = Math.min(end - i - KEPT_BYTES, LENGTH_MAX);
      const most = wanted > LONG_REPETITION ? Math.max(wanted, UNLIMITED_BYTES) : wanted;
      let same = 3;
      while (same < most && from[there + same] === from[i + same]) same++;

      const literals = i - literalsFrom;
      if (out + literals + Math.ceil(literals / LITERALS_MAX) + 4 >= limit) return 0;
      out = writeLiterals(from, literalsFrom, i, to, out);
      out = writeReference(i - there, same, to, out);
      i += same;
      literalsFrom = i;
      if (i > lastTriple) break;
      // Remembers the end of the repetition, so that the next one can refer to it.
      seen[hashOf(tripleAt(from, i - 2))] = base + i - 2;
      triple = tripleAt(from, i - 1);
      seen[hashOf(triple)] = base + i - 1;
    }
    const literals = i - literalsFrom;
    if (out + literals + Math.floor(literals / LITERALS_MAX) + 4 > limit) return 0;
    return writeLiterals(from, literalsFrom, end, to, out);
  }
}

function tripleAt(bytes: Uint8Array, at: number): number {
  return (bytes[at] << 16) | (bytes[at + 1] << 8) | bytes[at + 2];
}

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
  if (length < 9) to[out++] = ((length - 2) << 5) | high;
  else {
    to[out++] = (7 << 5) | high;
    to[out++] = length - 9;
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
  let i = start;
  let out = at;
  while (i < end) {
    const control = from[i++];
    if (control < LITERALS_MAX) {
      const stop = i + control + 1;
      if (stop > end || out + control + 1 > toEnd) return false;
      while (i < stop) to[out++] = from[i++];
      continue;
    }
    let length = control >> 5;
    if (length === 7) {
      if (i >= end) return false;
      length += from[i++];
    }
    if (i >= end) return false;
    let there = out - (((control & 0x1f) << 8) | from[i++]) - 1;
    const stop = out + length + 2;
    if (there < at || stop > toEnd) return false;
    while (out < stop) to[out++] = to[there++];
  }
  return out === toEnd;
}
