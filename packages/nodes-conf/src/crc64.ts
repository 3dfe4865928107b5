// The checksum of nodes.conf, which is that of RDB files, and the search for a flipped bit.

import { Crc64, POLYNOMIAL_HIGH, POLYNOMIAL_LOW } from '@slotmesh/kernels/internal';

/** The checksum of the bytes as 16 lower-case hexadecimal digits, most significant first. */
export function crc64(bytes: Uint8Array): string {
  const sum = new Crc64();
  sum.update(bytes);
  return hex32(sum.high) + hex32(sum.low);
}

/**
 * The one bit whose flip turns content of `length` bytes with the checksum `actual` into content with the checksum `expected`, as
 * 8 * byte + bit; -1 if there is none. A CRC is linear, so the difference of the two is the checksum of that bit alone.
 */
export function findFlippedBit(length: number, actual: string, expected: string): number {
  const half = (digits: string, at: number) => Number.parseInt(digits.slice(at, at + 8), 16);
  const wantedHigh = half(actual, 0) ^ half(expected, 0);
  const wantedLow = half(actual, 8) ^ half(expected, 8);
  let high = POLYNOMIAL_HIGH;
  let low = POLYNOMIAL_LOW;
  for (let bit = length * 8 - 1; bit >= 0; bit--) {
    if (high === wantedHigh && low === wantedLow) return bit;
    const mask = -(low & 1);
    low = ((low >>> 1) | (high << 31)) ^ (POLYNOMIAL_LOW & mask);
    high = (high >>> 1) ^ (POLYNOMIAL_HIGH & mask);
  }
  return -1;
}

function hex32(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
