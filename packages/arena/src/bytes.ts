// Hot path: runs per value. Copies and compares bytes; bench in keyspace/bench/keyspace.bench.ts.
//
// V8 checks each array again in every round of a loop, and each sum for overflow. That costs more than the bytes do. So these loops take
// several bytes per round, and `| 0` tells the compiler that a sum has 32 bits.

/** Up to this many bytes a loop over bytes copies faster than a call does. */
const BYTE_LOOP_MAX = 32;
/** Up to this many bytes a loop over words copies faster than a call does. */
const WORD_LOOP_MAX = 160;

/** Returns a copy of the range. Does not use `slice`, which shares the memory if `bytes` is a Node.js Buffer. */
export function copyBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const copy = new Uint8Array(end - start);
  writeBytes(copy, 0, bytes, start, end);
  return copy;
}

/** Copies `bytes[start, end)` to `target[at...]`. Within one buffer the ranges must not overlap. */
export function writeBytes(
  target: Uint8Array,
  at: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  if (end - start > BYTE_LOOP_MAX) {
    target.set(bytes.subarray(start, end), at);
    return;
  }
  let from = start | 0;
  let to = at | 0;
  for (; ((from + 4) | 0) <= end; from = (from + 4) | 0, to = (to + 4) | 0) {
    target[to] = bytes[from];
    target[(to + 1) | 0] = bytes[(from + 1) | 0];
    target[(to + 2) | 0] = bytes[(from + 2) | 0];
    target[(to + 3) | 0] = bytes[(from + 3) | 0];
  }
  if (from >= end) return;
  target[to] = bytes[from];
  if (from + 1 === end) return;
  target[to + 1] = bytes[from + 1];
  if (from + 2 < end) target[to + 2] = bytes[from + 2];
}

/** Like {@link writeBytes}, but faster for most values, because the caller provides views of both buffers. */
export function writeWords(
  target: Uint8Array,
  targetView: DataView,
  at: number,
  bytes: Uint8Array,
  view: DataView,
  start: number,
  end: number,
): void {
  const length = end - start;
  if (length < 4 || length > WORD_LOOP_MAX) {
    writeBytes(target, at, bytes, start, end);
    return;
  }
  // The last word may overlap the one before it.
  const last = end - 4;
  const distance = at - start;
  targetView.setInt32(last + distance, view.getInt32(last, true), true);
  let from = start | 0;
  for (; ((from + 12) | 0) < last; from = (from + 16) | 0) {
    const to = (from + distance) | 0;
    targetView.setInt32(to, view.getInt32(from, true), true);
    targetView.setInt32((to + 4) | 0, view.getInt32((from + 4) | 0, true), true);
    targetView.setInt32((to + 8) | 0, view.getInt32((from + 8) | 0, true), true);
    targetView.setInt32((to + 12) | 0, view.getInt32((from + 12) | 0, true), true);
  }
  for (; from < last; from = (from + 4) | 0) {
    targetView.setInt32((from + distance) | 0, view.getInt32(from, true), true);
  }
}

/** Sets `bytes[start, end)` to zero. */
export function clearBytes(bytes: Uint8Array, start: number, end: number): void {
  if (end - start > BYTE_LOOP_MAX / 2) bytes.fill(0, start, end);
  else for (let i = start; i < end; i++) bytes[i] = 0;
}

/** Whether `stored[at...]` begins with the bytes of the range. */
export function sameBytes(
  stored: Uint8Array,
  at: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  for (let i = start, j = at; i < end; i++, j++) if (stored[j] !== bytes[i]) return false;
  return true;
}

/** Whether two ranges of the same length have the same bytes. Faster than {@link sameBytes}. */
export function sameWords(
  view: DataView,
  start: number,
  other: DataView,
  otherStart: number,
  length: number,
): boolean {
  const distance = otherStart - start;
  if (length < 4) {
    if (length < 2) return length === 0 || view.getInt8(start) === other.getInt8(otherStart);
    const last = start + length - 2;
    if (view.getInt16(last, true) !== other.getInt16(last + distance, true)) return false;
    return view.getInt8(start) === other.getInt8(otherStart);
  }
  // The first word may overlap the one behind it.
  if (view.getInt32(start, true) !== other.getInt32(otherStart, true)) return false;
  for (let at = (start + length - 4) | 0; at > start; at = (at - 4) | 0) {
    if (view.getInt32(at, true) !== other.getInt32((at + distance) | 0, true)) return false;
  }
  return true;
}

/** Compares two ranges byte by byte: negative if the first one comes first, 0 if they are equal. */
export function compareBytes(
  bytes: Uint8Array,
  start: number,
  end: number,
  others: Uint8Array,
  othersStart: number,
  othersEnd: number,
): number {
  const length = end - start;
  const othersLength = othersEnd - othersStart;
  const shorter = Math.min(length, othersLength);
  for (let i = 0; i < shorter; i++) {
    const difference = bytes[start + i] - others[othersStart + i];
    if (difference !== 0) return difference;
  }
  return length - othersLength;
}
