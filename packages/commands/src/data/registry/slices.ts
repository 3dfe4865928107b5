// How values are cut into slices: by the number of their elements, by their bytes, and inside a long string.

import type { ValueCell } from '@slotmesh/collections';
import { HeldValue } from '@slotmesh/keyspace';
import type { RdbEncoder, RdbLongString } from '@slotmesh/rdb';
import { latin1Bytes } from '../../bytes/bytes.ts';

/** Elements that one slice writes: some ten microseconds of work. */
export const SLICE_ELEMENTS = 64;
/** A slice also ends after this many bytes. */
export const SLICE_BYTES: number = 32 * 1024;
/** A longer string is written in slices. As an element it has a block of its own, so a view of it stays valid between slices. */
export const STRING_BYTES_MAX: number = HeldValue.BYTES_MIN + 1024;

/** `bytes[start, end)`, which must not change. */
export function longBytes(bytes: Uint8Array, start: number, end: number): RdbLongString {
  return { length: end - start, part: (from, to) => bytes.subarray(start + from, start + to) };
}

/** A text with a character per byte. */
export function longText(text: string): RdbLongString {
  return { length: text.length, part: (from, to) => latin1Bytes(text.slice(from, to)) };
}

/** Writes the strings of one value, and decides where its slices end. */
export class Slicer {
  readonly encoder: RdbEncoder;
  /** The `RdbType` of the value. */
  readonly type: number;
  readonly #stringBytesMax: number;
  #elements = 0;
  #bytes = 0;

  /** `isWhole`: the value is written in one go, so no string is cut, and the bytes are exactly those of Redis. */
  constructor(encoder: RdbEncoder, type: number, isWhole: boolean) {
    this.encoder = encoder;
    this.type = type;
    this.#stringBytesMax = isWhole ? Number.POSITIVE_INFINITY : STRING_BYTES_MAX;
  }

  isLong(length: number): boolean {
    return length > this.#stringBytesMax;
  }

  /** Writes a short string and returns null. For a long one, returns the slices that the caller has to run next. */
  string(bytes: Uint8Array, start: number, end: number): Generator<void> | null {
    this.#bytes += end - start;
    if (this.isLong(end - start)) return this.encoder.longString(longBytes(bytes, start, end));
    this.encoder.string(bytes, start, end);
    return null;
  }

  /** Like {@link string}, for a small collection that is stored as files have it: all its bytes behind the form. */
  packed({ bytes, start, end }: ValueCell): Generator<void> | null {
    return this.string(bytes, start + 1, end);
  }

  /** Counts an element that was written. Returns true if the slice ends with it, which it does after a long string. */
  endsSlice(): boolean {
    if (++this.#elements < SLICE_ELEMENTS && this.#bytes < SLICE_BYTES) return false;
    this.#elements = 0;
    this.#bytes = 0;
    return true;
  }
}
