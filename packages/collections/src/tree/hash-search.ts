// Hot path: finds a hash among sorted hashes; bench in bench/collections.bench.ts.
//
// Hashes are evenly spread, so the place of one can be estimated, and only a few cells around it are read. In a large tree that saves most
// of the time, because cells have to come from memory.

/** The distance of the first look beside the estimated place. */
const FIRST_STEP = 2;

/**
 * The first of `count` hashes that is not less than `wanted`, or `count`. The hashes are `words[first]` and every `stride`-th word behind it.
 * `estimate` is the probable place, from 0 to 1. The steps grow, because a tree that is filled in the order of its hashes is uneven at first.
 */
export function searchHash(
  words: Int32Array,
  first: number,
  stride: number,
  count: number,
  wanted: number,
  estimate: number,
): number {
  if (count === 0) return 0;
  // `| 0` and `imul` keep the compiler from searching with floating point numbers, and from checking for overflow.
  const place = Math.min(count - 1, Math.max(0, (estimate * count) | 0));
  let low = 0;
  let high = count | 0;
  let step = FIRST_STEP;
  if (words[(first + Math.imul(place, stride)) | 0] < wanted) {
    low = (place + 1) | 0;
    for (let at = (place + step) | 0; at < high; at = (at + step) | 0) {
      if (words[(first + Math.imul(at, stride)) | 0] >= wanted) high = at;
      else low = (at + 1) | 0;
      step <<= 1;
    }
  } else {
    high = place;
    for (let at = (place - step) | 0; at >= low; at = (at - step) | 0) {
      if (words[(first + Math.imul(at, stride)) | 0] < wanted) low = (at + 1) | 0;
      else high = at;
      step <<= 1;
    }
  }
  return searchWord(words, first, stride, low, high, wanted);
}

/** A binary search among the words from number `from` up to `to`, which lie as for {@link searchHash}. */
export function searchWord(
  words: Int32Array,
  first: number,
  stride: number,
  from: number,
  to: number,
  wanted: number,
): number {
  let low = from | 0;
  let high = to | 0;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (words[(first + Math.imul(middle, stride)) | 0] < wanted) low = (middle + 1) | 0;
    else high = middle;
  }
  return low;
}

/** The first of `count` keys of several words that is not less than `key`, or `count`. They lie as for {@link searchHash}. */
export function searchKey(
  words: Int32Array,
  first: number,
  stride: number,
  count: number,
  key: Int32Array,
): number {
  let low = 0;
  let high = count | 0;
  // Each round leaves the keys that have one more word in common with the wanted one.
  for (let k = 0; k < key.length && low < high; k++) {
    const wanted = key[k];
    const column = (first + k) | 0;
    const last = words[(column + Math.imul(high - 1, stride)) | 0];
    if (last < wanted) return high;
    if (words[(column + Math.imul(low, stride)) | 0] < wanted) {
      low = searchWord(words, column, stride, low + 1, high, wanted);
    }
    const at = (column + Math.imul(low, stride)) | 0;
    if (words[at] !== wanted) break;
    if (last === wanted) continue;
    const isOnly = words[(at + stride) | 0] !== wanted;
    high = isOnly ? low + 1 : searchWord(words, column, stride, low + 2, high, wanted + 1);
  }
  return low;
}
