// Hot path: the arguments of scripts as strings; bench in apps/node/bench/evalsha.bench.ts.
//
// Libraries such as `bullmq` pass the same dozen keys with every call. To recognize a key takes less time than to make a string of it.

import { viewOf } from '@slotmesh/arena';
import { latin1 } from '../bytes/bytes.ts';

/** Shorter strings are made faster than they are found. */
const LENGTH_MIN = 17;
const LENGTH_MAX = 64;
const PLACE_BITS = 9;
const PLACES: number = 1 << PLACE_BITS;
const WORDS_PER_PLACE: number = LENGTH_MAX / 4;
const HASH_FACTOR = 0x9e3779b1 | 0;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** A direct-mapped cache: the hash of a text decides its place, and a new text replaces the one that was there. */
export class TextCache {
  readonly #texts: string[] = Array.from({ length: PLACES }, () => '');
  /** The bytes of each text as words. The last word overlaps the one before it, unless the length is a multiple of four. */
  readonly #words = new Int32Array(PLACES * WORDS_PER_PLACE);
  #bytes: Uint8Array = NO_BYTES;
  #view: DataView = viewOf(NO_BYTES);

  /** `bytes[start, end)` with one character per byte. */
  textOf(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start;
    if (length < LENGTH_MIN || length > LENGTH_MAX) return latin1(bytes, start, end);
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#view = viewOf(bytes);
    }
    const view = this.#view;
    const words = this.#words;
    const last = end - 4;
    const middle = Math.imul(view.getInt32(start + (length >> 1), true) ^ length, HASH_FACTOR);
    const place = Math.imul(middle ^ view.getInt32(last, true), HASH_FACTOR) >>> (32 - PLACE_BITS);
    let difference = this.#texts[place].length ^ length;
    for (let at = start, i = place * WORDS_PER_PLACE; at < end; at += 4, i++) {
      const word = view.getInt32(Math.min(at, last), true);
      difference |= words[i] ^ word;
      words[i] = word;
    }
    if (difference !== 0) this.#texts[place] = latin1(bytes, start, end);
    return this.#texts[place];
  }
}
