// Hot path: runs per value. Copies and compares bytes; bench in keyspace/bench/keyspace.bench.ts.

/** Up to this many bytes a loop over bytes copies faster than a call does. */
const BYTE_LOOP_MAX = 48;
/** Up to this many bytes a loop over words copies faster than a call does. */
const WORD_LOOP_MAX = 160;

/** A view of the same memory, to read and write unaligned words. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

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
  if (end - start > BYTE_LOOP_MAX) target.set(bytes.subarray(start, end), at);
  else for (let i = start, to = at; i < end; i++, to++) target[to] = bytes[i];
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
  if (end - start > WORD_LOOP_MAX) {
    writeBytes(target, at, bytes, start, end);
    return;
  }
  let from = start;
  let to = at;
  for (; from + 8 <= end; from += 8, to += 8) {
    targetView.setInt32(to, view.getInt32(from, true), true);
    targetView.setInt32(to + 4, view.getInt32(from + 4, true), true);
  }
  for (; from < end; from++, to++) target[to] = bytes[from];
}

/** Sets `bytes[start, end)` to zero. */
export function clearBytes(bytes: Uint8Array, start: number, end: number): void {
  if (end - start > BYTE_LOOP_MAX) bytes.fill(0, start, end);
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
