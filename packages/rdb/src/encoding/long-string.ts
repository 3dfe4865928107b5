// Writes a string in slices. The LZF data of consecutive slices form valid LZF data of the whole string. Their length comes first in
// the file, so they are collected in memory. If that does not pay or takes too much memory, the string is written uncompressed.

import { LzfCompressor } from '../lzf.ts';

/** A third of a millisecond of compression. */
export const SLICE_BYTES: number = 32 * 1024;
/** A string whose compressed form is longer is written uncompressed. */
const PACKED_BYTES_MAX: number = 16 * 1024 * 1024;
/** From this many bytes on, the beginning of a string predicts the length of its compressed form. */
const SAMPLE_BYTES: number = 1024 * 1024;
/** LZF adds a byte to 32 that it cannot compress, and needs a few spare ones. */
const PACKED_SLICE_BYTES_MAX: number = SLICE_BYTES + SLICE_BYTES / 32 + 64;

/** Shared by all strings: no slice stays in it across a yield. */
let scratch: Uint8Array | null = null;

/** A string that is read part by part. */
export interface RdbLongString {
  readonly length: number;
  /** The bytes from `start` to `end`. They are used at once. */
  part(start: number, end: number): Uint8Array;
}

/** Yields after each slice. Returns the compressed slices, or null if the string is to be written uncompressed. */
export function* compressSlices(string: RdbLongString): Generator<void, Uint8Array[] | null> {
  const compressor = new LzfCompressor();
  scratch ??= new Uint8Array(PACKED_SLICE_BYTES_MAX);
  const slices: Uint8Array[] = [];
  let packedBytes = 0;
  for (let start = 0; start < string.length; start += SLICE_BYTES) {
    const end = Math.min(start + SLICE_BYTES, string.length);
    const part = string.part(start, end);
    const length = compressor.compress(part, 0, part.length, scratch, 0, scratch.length);
    packedBytes += length;
    if (length === 0 || packedBytes >= Math.min(end, PACKED_BYTES_MAX)) return null;
    if (end >= SAMPLE_BYTES && (packedBytes / end) * string.length > 2 * PACKED_BYTES_MAX)
      return null;
    slices.push(scratch.slice(0, length));
    yield;
  }
  return slices;
}
