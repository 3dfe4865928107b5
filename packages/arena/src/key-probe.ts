// Hot path: runs once per key of every command; bench in bench/keyspace.bench.ts.
//
// The hash function is HalfSipHash-1-3 (Aumasson and Bernstein's SipHash in its 32-bit form). It uses a secret key, so
// that clients cannot choose keys with equal hashes.

import { forgetViews, viewOf } from './views.ts';

/** The secret key of the hash function: two random 32-bit words. */
export interface HashKey {
  readonly low: number;
  readonly high: number;
}

const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Longer keys are not stored as words completely. */
export const PROBE_WORDS = 512;

/** The key that is being looked up: its hash, and its bytes as words, to compare them with those of entries. */
export class KeyProbe {
  /** A signed 32-bit integer. */
  hash = 0;
  length = 0;
  /** The key as little-endian words, padded with zeros. Valid only for keys of up to 2,048 bytes. */
  readonly words: Int32Array = new Int32Array(PROBE_WORDS);
  /** The buffer that contains the key. */
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  readonly #low: number;
  readonly #high: number;

  constructor(key: HashKey) {
    this.#low = key.low | 0;
    this.#high = key.high | 0;
  }

  /** Drops the references to the key, so that its memory can be freed. */
  forgetKey(): void {
    this.bytes = NO_BYTES;
    forgetViews();
  }

  /** Reads the key in `bytes[start, end)`. Faster if a recent key was in the same buffer, or with a `view` of it. */
  read(bytes: Uint8Array, start: number, end: number, view: DataView = viewOf(bytes)): void {
    if (bytes !== this.bytes) this.bytes = bytes;
    const { words } = this;
    const length = end - start;
    const wordCount = length >> 2;
    const tail = tailOf(view, end, length);
    words[wordCount & (PROBE_WORDS - 1)] = tail;
    // `| 0` tells the compiler that these are integers. Otherwise it adds them as floating point numbers, which takes a third longer.
    let v0 = this.#low | 0;
    let v1 = this.#high | 0;
    let v2 = 0x6c796765 ^ v0;
    let v3 = 0x74656462 ^ v1;
    for (let i = 0; i < wordCount; i++) {
      const word = view.getInt32((start + (i << 2)) | 0, true);
      // The words of a longer key overwrite each other. They are not used.
      words[i & (PROBE_WORDS - 1)] = word;
      v3 ^= word;
      v0 = (v0 + v1) | 0;
      v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
      v0 = (v0 << 16) | (v0 >>> 16);
      v2 = (v2 + v3) | 0;
      v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
      v0 = (v0 + v3) | 0;
      v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
      v2 = (v2 + v1) | 0;
      v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
      v2 = (v2 << 16) | (v2 >>> 16);
      v0 ^= word;
    }
    // As SipHash requires, the last word holds the remaining bytes and the length.
    const last = tail | (length << 24);
    v3 ^= last;
    for (let round = 0; round < 4; round++) {
      v0 = (v0 + v1) | 0;
      v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
      v0 = (v0 << 16) | (v0 >>> 16);
      v2 = (v2 + v3) | 0;
      v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
      v0 = (v0 + v3) | 0;
      v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
      v2 = (v2 + v1) | 0;
      v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
      v2 = (v2 << 16) | (v2 >>> 16);
      if (round === 0) {
        v0 ^= last;
        v2 ^= 0xff;
      }
    }
    this.start = start;
    this.length = length;
    this.hash = v1 ^ v3;
  }
}

/** The bytes behind the last whole word of a key that ends at `end`, as a little-endian word. */
function tailOf(view: DataView, end: number, length: number): number {
  // Two shifts, because a shift by 32 bits would do nothing.
  if (length >= 4) return (view.getInt32(end - 4, true) >>> 8) >>> ((~length & 3) << 3);
  let tail = 0;
  for (let i = 1; i <= length; i++) tail = (tail << 8) | view.getUint8(end - i);
  return tail;
}
