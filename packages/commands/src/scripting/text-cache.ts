// Hot path: the arguments of scripts as strings; bench in apps/node/bench/evalsha.bench.ts.
//
// Libraries such as `bullmq` pass the same dozen keys with every call. To recognize a key takes less time than to make a string of it.

import { sameWords, viewOf, writeWords } from '@slotmesh/arena';
import { latin1 } from '../bytes/bytes.ts';
import { luaText } from './long-text.ts';

/** Shorter strings are made faster than they are found. */
const LENGTH_MIN = 17;
const LENGTH_MAX = 64;
const PLACE_BITS = 9;
const PLACES: number = 1 << PLACE_BITS;
const HASH_FACTOR = 0x9e3779b1 | 0;

/** A direct-mapped cache: the hash of a text decides its place, and a new text replaces the one that was there. */
export class TextCache {
  readonly #texts: string[] = Array.from({ length: PLACES }, () => '');
  /** The bytes of each text. */
  readonly #bytes = new Uint8Array(PLACES * LENGTH_MAX);
  readonly #view = new DataView(this.#bytes.buffer);

  /** `bytes[start, end)` with one character per byte. */
  textOf(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start;
    if (length < LENGTH_MIN || length > LENGTH_MAX) return luaText(bytes, start, end);
    const view = viewOf(bytes);
    const middle = Math.imul(view.getInt32(start + (length >> 1), true) ^ length, HASH_FACTOR);
    const place =
      Math.imul(middle ^ view.getInt32(end - 4, true), HASH_FACTOR) >>> (32 - PLACE_BITS);
    const at = place * LENGTH_MAX;
    const known = this.#texts[place];
    if (known.length === length && sameWords(this.#view, at, view, start, length)) return known;
    writeWords(this.#bytes, this.#view, at, bytes, view, start, end);
    this.#texts[place] = latin1(bytes, start, end);
    return this.#texts[place];
  }
}
