// The order of equal elements where SORT or a geo search stores only a part of its result.
//
// Ours is stable. Redis and Valkey leave the order of Bentley and McIlroy's quicksort ("Engineering a Sort Function", 1993), and replicate
// the command. So their commands are replayed with that algorithm, and our primaries replicate the result.

import { type Compare, indexes } from '@slotmesh/collections/internal';

/** The paper's sizes: smaller ranges are sorted by insertion, and larger ones take their pivot from nine samples. */
const SMALL = 7;
const LARGE = 40;

/** The numbers below `count` as that quicksort orders them. Only the positions from `first` up to `limit` are sure to be right. */
export function quicksortOrder(
  count: number,
  compare: Compare,
  first: number,
  limit: number,
): Int32Array {
  const order = indexes(count);
  const compareAt: Compare = (i, j) => compare(order[i], order[j]);
  const ranges = [[0, count]];
  while (ranges.length > 0) {
    const [start, end] = ranges.pop()!;
    if (end <= first || start >= limit) continue;
    if (end - start >= SMALL) {
      swap(order, start, pivotOf(compareAt, start, end));
      ranges.push(...partition(order, compareAt, start, end));
      continue;
    }
    for (let next = start + 1; next < end; next++) {
      for (let i = next; i > start && compareAt(i - 1, i) > 0; i--) swap(order, i - 1, i);
    }
  }
  return order;
}

function pivotOf(compareAt: Compare, start: number, end: number): number {
  const median = (i: number, j: number, k: number): number => {
    if (compareAt(i, j) < 0) return compareAt(j, k) < 0 ? j : compareAt(i, k) < 0 ? k : i;
    return compareAt(j, k) > 0 ? j : compareAt(i, k) < 0 ? i : k;
  };
  const size = end - start;
  const middle = start + (size >>> 1);
  if (size === SMALL) return middle;
  if (size <= LARGE) return median(start, middle, end - 1);
  const step = size >>> 3;
  const around = (i: number): number => median(i - step, i, i + step);
  return median(around(start + step), around(middle), around(end - 1 - step));
}

/** Returns the ranges below and above the pivot, which is at `start`. Its equals gather at both ends, and then move to the middle. */
function partition(order: Int32Array, compareAt: Compare, start: number, end: number): number[][] {
  let lessStart = start + 1;
  let greaterEnd = end;
  let low = lessStart;
  let high = end - 1;
  while (low <= high) {
    const side = compareAt(low, start);
    if (side === 0) swap(order, lessStart++, low);
    if (side <= 0) {
      low++;
      continue;
    }
    for (; low <= high; high--) {
      const other = compareAt(high, start);
      if (other < 0) break;
      if (other === 0) swap(order, high, --greaterEnd);
    }
    if (low <= high) swap(order, low++, high--);
  }
  const [less, greater] = [low - lessStart, greaterEnd - low];
  const left = Math.min(lessStart - start, less);
  for (let i = 0; i < left; i++) swap(order, start + i, low - left + i);
  const right = Math.min(end - greaterEnd, greater);
  for (let i = 0; i < right; i++) swap(order, low + i, end - right + i);
  return [
    [start, start + less],
    [end - greater, end],
  ];
}

function swap(order: Int32Array, i: number, j: number): void {
  const held = order[i];
  order[i] = order[j];
  order[j] = held;
}
