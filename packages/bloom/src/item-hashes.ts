// Hot path: per item; bench in apps/node/bench/bloom.bench.ts. The two hashes from which all probes of an item follow.
//
// Numbers of 64 bits are two halves of 32 bits, because a BigInt would be allocated in each step.

/** The multiplier of MurmurHash64A, which is also the first seed. Its low half is the multiplier of MurmurHash2. */
const FACTOR_HIGH = 0xc6a4a793 | 0;
const FACTOR_LOW = 0x5bd1e995;
const NARROW_SEED = 0x9747b28c | 0;

/** The hashes of the last item: the low and the high half of the first one, then those of the second one. */
const halves = new Int32Array(4);

/** Hashes an item for {@link probeOf}. The first hash is the seed of the second one. */
export function hashItem(item: Uint8Array, isWide: boolean): void {
  if (isWide) {
    murmur64(item, FACTOR_LOW, FACTOR_HIGH, 0);
    murmur64(item, halves[0], halves[1], 2);
  } else {
    halves.fill(0);
    halves[0] = murmur32(item, NARROW_SEED);
    halves[2] = murmur32(item, halves[0]);
  }
}

/** Probe `i` of the last item: (first + i * second) mod 2^64 mod `bits`. Exact for up to 2^37 bits. */
export function probeOf(i: number, bits: number): number {
  const low = (halves[0] >>> 0) + i * (halves[2] >>> 0);
  const high = (halves[1] + Math.imul(i, halves[3]) + Math.floor(low / 2 ** 32)) >>> 0;
  // A long division in two steps. `%` of doubles takes several times as long.
  const upper = high * 2 ** 16 + (low >>> 16);
  const rest = (upper - Math.floor(upper / bits) * bits) * 2 ** 16 + (low & 0xffff);
  return rest - Math.floor(rest / bits) * bits;
}

/** MurmurHash64A, into `halves` from `to` on. */
function murmur64(item: Uint8Array, seedLow: number, seedHigh: number, to: number): void {
  const { length } = item;
  let high = highOfProduct(length, 0) ^ seedHigh;
  let low = Math.imul(length, FACTOR_LOW) ^ seedLow;
  for (let at = 0; at < length; at += 8) {
    if (at + 8 <= length) {
      const word = wordAt(item, at);
      const mixedHigh = highOfProduct(word, wordAt(item, at + 4));
      const mixedLow = Math.imul(word, FACTOR_LOW) ^ (mixedHigh >>> 15);
      high ^= highOfProduct(mixedLow, mixedHigh);
      low ^= Math.imul(mixedLow, FACTOR_LOW);
    } else if (at + 4 <= length) {
      low ^= wordAt(item, at);
      high ^= tailAt(item, at + 4);
    } else low ^= tailAt(item, at);
    high = highOfProduct(low, high);
    low = Math.imul(low, FACTOR_LOW);
  }
  low ^= high >>> 15;
  high = highOfProduct(low, high);
  halves[to] = Math.imul(low, FACTOR_LOW) ^ (high >>> 15);
  halves[to + 1] = high;
}

/** The high half of a number times the multiplier. The low half is `Math.imul(low, FACTOR_LOW)`. */
function highOfProduct(low: number, high: number): number {
  // In quarters of 16 bits. No sum exceeds 32 bits, so no carry is lost.
  const right = low & 0xffff;
  const left = low >>> 16;
  const inner = (Math.imul(left, 0xe995) + (Math.imul(right, 0xe995) >>> 16)) | 0;
  const outer = (Math.imul(right, 0x5bd1) + (inner & 0xffff)) | 0;
  const carry = Math.imul(left, 0x5bd1) + (inner >>> 16) + (outer >>> 16);
  return (carry + Math.imul(low, FACTOR_HIGH) + Math.imul(high, FACTOR_LOW)) | 0;
}

/** MurmurHash2, for old filters. */
function murmur32(item: Uint8Array, seed: number): number {
  let hash = seed ^ item.length;
  let at = 0;
  for (; at + 4 <= item.length; at += 4) {
    const mixed = Math.imul(wordAt(item, at), FACTOR_LOW);
    hash = Math.imul(hash, FACTOR_LOW) ^ Math.imul(mixed ^ (mixed >>> 24), FACTOR_LOW);
  }
  if (at < item.length) hash = Math.imul(hash ^ tailAt(item, at), FACTOR_LOW);
  hash = Math.imul(hash ^ (hash >>> 13), FACTOR_LOW);
  return hash ^ (hash >>> 15);
}

function wordAt(item: Uint8Array, at: number): number {
  return item[at] | (item[at + 1] << 8) | (item[at + 2] << 16) | (item[at + 3] << 24);
}

/** The last bytes, at most three, as a little-endian number. */
function tailAt(item: Uint8Array, start: number): number {
  let word = 0;
  for (let at = item.length - 1; at >= start; at--) word = (word << 8) | item[at];
  return word;
}
