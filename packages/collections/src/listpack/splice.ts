// Hot path: changes bytes in the middle of a value; bench in bench/collections.bench.ts.

import { writeBytes } from '@slotmesh/arena';
import type { ValueCell } from '../value.ts';
import { listpackBytes, listpackCount, writeListpackHeader } from './listpack.ts';

/** Up to this many bytes a loop moves bytes faster than a call does. */
const LOOP_BYTES_MAX = 16;

/** Replaces the bytes from `at` up to `end`, which count from the beginning of the value, by the first `length` bytes of others. */
export function splice(
  cell: ValueCell,
  at: number,
  end: number,
  inserted: Uint8Array,
  length: number,
): void {
  const size = cell.end - cell.start;
  const difference = length - (end - at);
  // Snapshots must see the value before it changes, also if it becomes shorter at the end only.
  cell.resize(difference > 0 ? size + difference : size);
  const { bytes, start } = cell;
  if (difference !== 0) moveBytes(bytes, start + at + length, start + end, start + size);
  writeBytes(bytes, start + at, inserted, 0, length);
  if (difference < 0) cell.resize(size + difference);
}

/**
 * Like {@link splice}, within a listpack that begins at `listpack` and ends with the value. `countDifference`: how many elements more it has
 * afterwards.
 */
export function spliceListpack(
  cell: ValueCell,
  listpack: number,
  at: number,
  end: number,
  inserted: Uint8Array,
  length: number,
  countDifference: number,
): void {
  const count = listpackCount(cell.bytes, cell.start + listpack) + countDifference;
  const size = listpackBytes(cell.bytes, cell.start + listpack) + length - (end - at);
  splice(cell, at, end, inserted, length);
  writeListpackHeader(cell.bytes, cell.start + listpack, size, count);
}

/** Copies `bytes[from, end)` to `to` in the same buffer. The ranges may overlap. */
export function moveBytes(bytes: Uint8Array, to: number, from: number, end: number): void {
  if (end - from > LOOP_BYTES_MAX) bytes.copyWithin(to, from, end);
  else if (to < from) for (let i = from, j = to; i < end; i++, j++) bytes[j] = bytes[i];
  else for (let i = end - 1, j = to + end - from - 1; i >= from; i--, j--) bytes[j] = bytes[i];
}
