// The elements that SORT works with, copied one behind the other, and the order that it gives them.

import { compareBytes } from '@slotmesh/arena';
import type { Collections, ValueCell } from '@slotmesh/collections';
import { ValueKind, writeBytes } from '@slotmesh/keyspace';
import { OverBudgetError } from '@slotmesh/machine';

const FIRST_BYTES = 1024;
const FIRST_COUNT = 64;
/** More room than this, in the buffer or in the offsets, is given up when a list is cleared. */
const KEPT_BYTES_MAX = 64 * 1024;
/** Offsets have 31 bits. */
const BYTES_MAX = 2 ** 31 - 1;

/** Texts in one buffer: number `i` is `buffer[starts[i], ends[i])`. */
export class TextList {
  count = 0;
  buffer: Uint8Array = new Uint8Array(FIRST_BYTES);
  starts: Int32Array = new Int32Array(FIRST_COUNT);
  ends: Int32Array = new Int32Array(FIRST_COUNT);

  add(bytes: Uint8Array, start: number, end: number): void {
    const { count } = this;
    const at = count === 0 ? 0 : this.ends[count - 1];
    const length = at + end - start;
    if (length > this.buffer.length) {
      if (length > BYTES_MAX) throw new OverBudgetError('the elements of SORT', BYTES_MAX);
      const larger = new Uint8Array(Math.min(2 * length, BYTES_MAX));
      larger.set(this.buffer.subarray(0, at));
      this.buffer = larger;
    }
    if (count === this.starts.length) {
      this.starts = doubled(this.starts);
      this.ends = doubled(this.ends);
    }
    writeBytes(this.buffer, at, bytes, start, end);
    this.starts[count] = at;
    this.ends[count] = length;
    this.count++;
  }

  clear(): void {
    this.count = 0;
    if (this.buffer.length > KEPT_BYTES_MAX) this.buffer = new Uint8Array(FIRST_BYTES);
    if (this.starts.byteLength <= KEPT_BYTES_MAX) return;
    this.starts = new Int32Array(FIRST_COUNT);
    this.ends = new Int32Array(FIRST_COUNT);
  }

  compare(i: number, j: number): number {
    const { buffer, starts, ends } = this;
    return compareBytes(buffer, starts[i], ends[i], buffer, starts[j], ends[j]);
  }
}

function doubled(numbers: Int32Array): Int32Array {
  const larger = new Int32Array(2 * numbers.length);
  larger.set(numbers);
  return larger;
}

/** Number of elements of a list, a set or a sorted set. */
export function countElements(collections: Collections, kind: ValueKind, cell: ValueCell): number {
  const { list, sets, sortedSets } = collections;
  if (kind === ValueKind.list) {
    list.open(cell);
    return list.length;
  }
  const type = kind === ValueKind.set ? sets : sortedSets;
  type.open(cell);
  return type.count;
}

/** Copies `count` elements from a position on, or backwards from there. The collection was opened by {@link countElements}. */
export function readElements(
  collections: Collections,
  kind: ValueKind,
  first: number,
  count: number,
  isBackward: boolean,
  texts: TextList,
): void {
  const { list, sets, sortedSets } = collections;
  if (kind === ValueKind.list) {
    list.seek(isBackward ? first + 1 : first);
    const { element } = list;
    while (texts.count < count && (isBackward ? list.previous() : list.next())) {
      texts.add(element.bytes, element.start, element.end);
    }
    return;
  }
  if (kind === ValueKind.set) {
    for (let more = sets.seek(first); more && texts.count < count; more = sets.next()) {
      texts.add(sets.memberBytes, sets.memberStart, sets.memberEnd);
    }
    return;
  }
  let more = sortedSets.seek(first);
  while (more && texts.count < count) {
    texts.add(sortedSets.memberBytes, sortedSets.memberStart, sortedSets.memberEnd);
    more = isBackward ? sortedSets.previous() : sortedSets.next();
  }
}
