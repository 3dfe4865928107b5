// Hot path: per reply and per argument. Writes text and numbers as bytes.

const encoder = new TextEncoder();
const ZERO = 0x30;

/** Up to this many bytes a loop copies faster than a call does. */
const LOOP_BYTES_MAX = 32;

/** Up to this many bytes a loop over words copies faster than a call does. */
export const WORDS_BYTES_MAX = 160;

/** Writes the decimal digits of an integer from 0 to 2^31 - 1 at `at`. Returns their end. */
export function writeCount(bytes: Uint8Array, at: number, value: number): number {
  if (value < 10) {
    bytes[at] = ZERO + value;
    return at + 1;
  }
  const end = at + countLength(value);
  let rest = value | 0;
  let to = (end - 1) | 0;
  for (; to > at; to = (to - 2) | 0) {
    const hundredth = (rest / 100) | 0;
    const pair = (rest - Math.imul(hundredth, 100)) | 0;
    // 205 / 2048 is close enough to a tenth for numbers below 100.
    const tens = Math.imul(pair, 205) >> 11;
    bytes[to] = ZERO + pair - Math.imul(tens, 10);
    bytes[(to - 1) | 0] = ZERO + tens;
    rest = hundredth;
  }
  if (to === at) bytes[at] = ZERO + rest;
  return end;
}

/** As {@link writeCount}, up to 2^53 - 1. */
export function writeLongCount(bytes: Uint8Array, at: number, value: number): number {
  const high = Math.floor(value / 1e9) | 0;
  if (high === 0) return writeCount(bytes, at, value | 0);
  // A 1 before the last nine digits keeps their zeros. The other digits overwrite it.
  const end = writeCount(bytes, at + countLength(high) - 1, (value - high * 1e9 + 1e9) | 0);
  writeCount(bytes, at, high);
  return end;
}

function decimals(value: number): number {
  if (value < 1e4) return value < 100 ? 1 : value < 1000 ? 2 : 3;
  if (value < 1e6) return value < 1e5 ? 4 : 5;
  return value < 1e7 ? 6 : value < 1e8 ? 7 : 8;
}

/** Number of bytes that {@link writeCount} writes. */
export function countLength(value: number): number {
  return value < 10 ? 1 : value >= 1e9 ? 10 : 1 + decimals(value);
}

/** Copies `from[start, end)` to `at`. Returns the end of the copy. */
export function writeBytes(
  bytes: Uint8Array,
  at: number,
  from: Uint8Array,
  start: number,
  end: number,
): number {
  const length = end - start;
  if (length > LOOP_BYTES_MAX) {
    bytes.set(length === from.length ? from : from.subarray(start, end), at);
    return at + length;
  }
  let i = start | 0;
  let to = at | 0;
  // V8 checks both arrays again in every round of a loop, and sums without `| 0` for overflow.
  for (; ((i + 4) | 0) <= end; i = (i + 4) | 0, to = (to + 4) | 0) {
    bytes[to] = from[i];
    bytes[(to + 1) | 0] = from[(i + 1) | 0];
    bytes[(to + 2) | 0] = from[(i + 2) | 0];
    bytes[(to + 3) | 0] = from[(i + 3) | 0];
  }
  if (i < end) {
    bytes[to] = from[i];
    if (i + 1 < end) bytes[to + 1] = from[i + 1];
    if (i + 2 < end) bytes[to + 2] = from[i + 2];
  }
  return at + length;
}

/** Like {@link writeBytes}, with a view of each buffer, for up to {@link WORDS_BYTES_MAX} bytes. */
export function writeWords(
  bytes: Uint8Array,
  bytesView: DataView,
  at: number,
  from: Uint8Array,
  fromView: DataView,
  start: number,
  end: number,
): number {
  if (end - start < 4) return writeBytes(bytes, at, from, start, end);
  // The last word may overlap the one before it.
  const last = end - 4;
  const distance = at - start;
  bytesView.setInt32(last + distance, fromView.getInt32(last, true), true);
  for (let i = start | 0; i < last; i = (i + 4) | 0) {
    bytesView.setInt32((i + distance) | 0, fromView.getInt32(i, true), true);
  }
  return end + distance;
}

/** Writes `text` as UTF-8 and returns its end. `length` is the result of {@link textLength}. */
export function writeText(bytes: Uint8Array, at: number, text: string, length: number): number {
  if (length > LOOP_BYTES_MAX || length !== text.length) {
    encoder.encodeInto(text, bytes.subarray(at, at + length));
  } else {
    for (let i = 0; i < length; i++) bytes[at + i] = text.charCodeAt(i);
  }
  return at + length;
}

const ASCII = /^[^\x80-\uffff]*$/;

/** Number of bytes of `text` in UTF-8. An unpaired surrogate counts as three (U+FFFD). */
export function textLength(text: string): number {
  let length = text.length;
  if (length > LOOP_BYTES_MAX && ASCII.test(text)) return length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) continue;
    if (unit < 0x800) {
      length++;
      continue;
    }
    length += 2;
    if (unit >= 0xd800 && unit < 0xdc00 && (text.charCodeAt(i + 1) & 0xfc00) === 0xdc00) i++;
  }
  return length;
}

/** A copy of all pieces, one after the other. */
export function concatBytes(pieces: readonly ArrayLike<number>[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.length;
  }
  return bytes;
}
