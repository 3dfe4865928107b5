// Sorts positions outside of the JavaScript heap. With a comparison, the `sort` of a typed array makes two copies on the heap.

/** Negative if position `i` comes before position `j`. */
export type Compare = (i: number, j: number) => number;

/** Up to this many numbers an insertion sort is the fastest. */
const INSERTED_COUNT_MAX = 32;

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

/**
 * As {@link sortedIndexes}, by numbers, and by `breakTie` where those are equal. Only the first `limit` positions are sure to be right.
 *
 * A bucket sort: evenly spread numbers take linear time, and others at most that of the merge sort within a bucket.
 */
export function indexesByKey(
  keys: Float64Array,
  count: number,
  breakTie: Compare = () => 0,
  limit: number = count,
): Int32Array {
  const compare: Compare = (i, j) =>
    keys[i] === keys[j] ? breakTie(i, j) : keys[i] < keys[j] ? -1 : 1;
  if (count <= INSERTED_COUNT_MAX) return insertionSort(indexes(count), 0, count, keys, breakTie);
  let least = keys[0];
  let greatest = least;
  for (let i = 1; i < count; i++) {
    if (keys[i] < least) least = keys[i];
    if (keys[i] > greatest) greatest = keys[i];
  }
  // If the range is infinite or empty, each product is 0, NaN or infinite, and all keys share the first bucket.
  const scale = (count - 1) / (greatest - least);
  const bounds = new Int32Array(count + 1);
  for (let i = 0; i < count; i++) bounds[((keys[i] - least) * scale) | 0]++;
  let fullest = 0;
  for (let bucket = 0; bucket < count; bucket++) {
    fullest = Math.max(fullest, bounds[bucket] - (bucket > 0 ? bounds[bucket - 1] : 0));
    bounds[bucket + 1] += bounds[bucket];
  }
  const order = new Int32Array(count);
  for (let i = count - 1; i >= 0; i--) order[--bounds[((keys[i] - least) * scale) | 0]] = i;
  const spare = new Int32Array(fullest >>> 1);
  for (let bucket = 0; bucket < count && bounds[bucket] < limit; bucket++) {
    const start = bounds[bucket];
    const end = bounds[bucket + 1];
    if (end - start > INSERTED_COUNT_MAX) mergeSort(order, spare, start, end, compare);
    else insertionSort(order, start, end, keys, breakTie);
  }
  return order;
}

function insertionSort(
  order: Int32Array,
  start: number,
  end: number,
  keys: Float64Array,
  breakTie: Compare,
): Int32Array {
  for (let next = start + 1; next < end; next++) {
    const i = order[next];
    const key = keys[i];
    let at = next;
    for (; at > start; at--) {
      const j = order[at - 1];
      if (keys[j] < key || (keys[j] === key && breakTie(j, i) <= 0)) break;
      order[at] = j;
    }
    order[at] = i;
  }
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
  if (half > 1) mergeSort(order, spare, start, middle, compare);
  if (end - middle > 1) mergeSort(order, spare, middle, end, compare);
  if (compare(order[middle - 1], order[middle]) <= 0) return;
  for (let i = 0; i < half; i++) spare[i] = order[start + i];
  for (let left = 0, right = middle, to = start; left < half; to++) {
    const takesRight = right < end && compare(spare[left], order[right]) > 0;
    order[to] = takesRight ? order[right++] : spare[left++];
  }
}
