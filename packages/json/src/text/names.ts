// Hot path. Names of members are ordered by hash, then by text. Unlike a hash table, that order stays fast if all hashes are equal.

import { type IntList, sortRange } from '../buffers.ts';
import { STEP_NAMES, type Steps } from '../steps.ts';
import { BACKSLASH, QUOTE } from './syntax.ts';

/** The name of a member: a range of canonical text, without the quotes. */
export interface Name {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

export const HASH_BITS = 30;

/** Part of the stored format: FNV-1a, mixed so that the high bits are uniform. */
export function hashName(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at], 0x01000193);
  return Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> (32 - HASH_BITS);
}

/** Compares the strings at two positions byte by byte, including their closing quotes. */
export function compareQuoted(text: Uint8Array, a: number, b: number): number {
  for (let i = 1, isEscaped = false; ; i++) {
    const byte = text[a + i];
    if (byte !== text[b + i]) return byte - text[b + i];
    if (byte === QUOTE && !isEscaped) return 0;
    isEscaped = byte === BACKSLASH && !isEscaped;
  }
}

/**
 * The numbers of an object's members in the order of their names; equal names keep their order.
 * From `base` on, `names` has two items per member: the hash, and the position of the opening quote in `text`.
 */
export function* sortNames(text: Uint8Array, names: IntList, base: number): Steps<Int32Array> {
  const { items } = names;
  const count = (names.length - base) / 2;
  const hashOf = (member: number): number => items[base + 2 * member];
  const compare = (a: number, b: number): number =>
    hashOf(a) - hashOf(b) || compareQuoted(text, items[base + 2 * a + 1], items[base + 2 * b + 1]);

  // A counting sort by the high bits leaves one or two members in most buckets.
  const bits = 31 - Math.clz32(count);
  const shift = HASH_BITS - bits;
  const starts = new Int32Array((1 << bits) + 1);
  const order = new Int32Array(count);
  const spare = new Int32Array(count);
  for (let i = 1; i <= count; i++) {
    starts[hashOf(i - 1) >> shift]++;
    if (i % STEP_NAMES === 0) yield null;
  }
  for (let i = 1; i < starts.length; i++) {
    starts[i] += starts[i - 1];
    if (i % STEP_NAMES === 0) yield null;
  }
  for (let i = count; i > 0; i--) {
    order[--starts[hashOf(i - 1) >> shift]] = i - 1;
    if (i % STEP_NAMES === 0) yield null;
  }
  for (let i = 1; i < starts.length; i++) {
    sortRange(order, spare, starts[i - 1], starts[i], compare);
    if (i % STEP_NAMES === 0) yield null;
  }
  return order;
}
