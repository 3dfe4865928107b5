// Sorts positions outside of the JavaScript heap. With a comparison, the `sort` of a typed array makes two copies on the heap.

/** Negative if position `i` comes before position `j`. */
export type Compare = (i: number, j: number) => number;

/** The positions from 0 to `count - 1`. */
export function indexes(count: number): Int32Array {
  const order = new Int32Array(count);
  for (let i = 0; i < count; i++) order[i] = i;
  return order;
}

/** The positions from 0 to `count - 1`, sorted. Equal ones keep their order. */
export function sortedIndexes(count: number, compare: Compare): Int32Array {
  const order = indexes(count);
  mergeSort(order, new Int32Array(count >>> 1), 0, count, compare);
  return order;
}

function mergeSort(
  order: Int32Array,
  spare: Int32Array,
  start: number,
  end: number,
  compare: Compare,
): void {
  const half = (end - start) >>> 1;
  if (half === 0) return;
  const middle = start + half;
  mergeSort(order, spare, start, middle, compare);
  mergeSort(order, spare, middle, end, compare);
  if (compare(order[middle - 1], order[middle]) <= 0) return;
  for (let i = 0; i < half; i++) spare[i] = order[start + i];
  for (let left = 0, right = middle, to = start; left < half; to++) {
    const takesRight = right < end && compare(spare[left], order[right]) > 0;
    order[to] = takesRight ? order[right++] : spare[left++];
  }
}
