// The size of a new layer. A replica of Redis computes it too, so the constants and the rounding are those of RedisBloom.

import type { Layer } from './layer.ts';

// biome-ignore lint/suspicious/noApproximativeNumericConstant: Math.LN2 has more digits, and gives other numbers of probes.
const LN2 = 0.693147180559945;
const LN2_SQUARED = 0.480453013918201;

/** An empty layer for at least `capacity` items. */
export function planLayer(wanted: {
  capacity: number;
  errorRate: number;
  hasExactSize: boolean;
}): Layer {
  const { errorRate } = wanted;
  const bitsPerItem = -Math.log(errorRate) / LN2_SQUARED;
  const neededBits = wanted.capacity * bitsPerItem;
  let { capacity } = wanted;
  let usedBits = Math.max(1, Math.floor(neededBits));
  let exponent = 0;
  if (!wanted.hasExactSize) {
    for (usedBits = 1; usedBits <= neededBits; usedBits *= 2) exponent++;
    capacity += Math.floor(Math.floor(usedBits - neededBits) / bitsPerItem);
  }
  const bytes = Math.ceil(usedBits / 64) * 8;
  const probes = probesFor(bitsPerItem);
  return { bytes, bits: bytes * 8, items: 0, errorRate, bitsPerItem, probes, capacity, exponent };
}

/** The number of probes that gives the fewest false positives. */
export function probesFor(bitsPerItem: number): number {
  return Math.ceil(LN2 * bitsPerItem);
}
