// Hot path: checks listpacks that are stored as they are; bench in bench/rdb.bench.ts. See listpack.ts for the format.

import { integerBytes, isInt64Text } from '../number-text.ts';
import { backLengthSize, int64, uint32 } from './listpack.ts';

const HEADER_BYTES = 6;
const END = 0xff;
const UNKNOWN_COUNT = 0xffff;
/** The longest text of an integer. */
const INTEGER_TEXT_MAX = 20;
/** With more names a hostile input could make the search for duplicates slow. */
const NAMES_MAX = 1024;
/** Offsets of names by their hash, plus one. All checks share it, because each RESTORE makes a new one. */
const TABLE = new Int32Array(2 * NAMES_MAX);

/** Size of an element without the length behind it. The listpack must have been checked. */
function elementSize(bytes: Uint8Array, at: number): number {
  const first = bytes[at];
  if (first < 0x80) return 1;
  if (first < 0xc0) return 1 + (first & 0x3f);
  if (first < 0xe0) return 2;
  if (first < 0xf0) return 2 + (((first & 0x0f) << 8) | bytes[at + 1]);
  if (first === 0xf0) return 5 + uint32(bytes, at + 1);
  return first === 0xf4 ? 9 : first - 0xf1 + 3;
}

/** The offset behind an element of a listpack that has been checked. */
export function nextElement(bytes: Uint8Array, at: number): number {
  const size = elementSize(bytes, at);
  return at + size + backLengthSize(size);
}

/** The integer at an offset of a checked listpack. NaN if there is none, or a number would not be exact. */
export function integerAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at];
  if (first < 0x80) return first;
  if (first >= 0xc0 && first < 0xe0) return (((first << 8) | bytes[at + 1]) << 19) >> 19;
  if (first < 0xf1 || first > 0xf4) return Number.NaN;
  if (first === 0xf1) return ((bytes[at + 1] | (bytes[at + 2] << 8)) << 16) >> 16;
  if (first === 0xf2) {
    return ((bytes[at + 1] | (bytes[at + 2] << 8) | (bytes[at + 3] << 16)) << 8) >> 8;
  }
  if (first === 0xf3) return uint32(bytes, at + 1) | 0;
  const value = (uint32(bytes, at + 5) | 0) * 2 ** 32 + uint32(bytes, at + 1);
  return Number.isSafeInteger(value) ? value : Number.NaN;
}

/** Compares the texts of two elements of a checked listpack, byte by byte. */
export function compareElements(bytes: Uint8Array, a: number, b: number): number {
  const left = textAt(bytes, a);
  const right = textAt(bytes, b);
  for (let i = 0; i < left.length && i < right.length; i++) {
    if (left[i] !== right[i]) return left[i] - right[i];
  }
  return left.length - right.length;
}

function textAt(bytes: Uint8Array, at: number): Uint8Array {
  const first = bytes[at];
  const end = at + elementSize(bytes, at);
  if (first >= 0x80 && first < 0xc0) return bytes.subarray(at + 1, end);
  if (first >= 0xe0 && first < 0xf0) return bytes.subarray(at + 2, end);
  if (first === 0xf0) return bytes.subarray(at + 5, end);
  return integerBytes(first === 0xf4 ? int64(bytes, at + 1) : integerAt(bytes, at));
}

export class ListpackCheck {
  /** Number of elements of the listpack that {@link run} has checked. */
  count = 0;

  /**
   * Whether `bytes[start, end)` is a listpack in exactly the form that Redis gives it: texts of integers are stored as integers, and
   * everything in its shortest encoding. So two elements are equal if their bytes are.
   */
  run(bytes: Uint8Array, start: number, end: number): boolean {
    const stop = end - 1;
    if (stop < start + HEADER_BYTES || bytes[stop] !== END) return false;
    if (uint32(bytes, start) !== end - start) return false;
    let count = 0;
    let at = start + HEADER_BYTES;
    while (at < stop) {
      const size = elementSize(bytes, at);
      // The length behind the element must be there as well.
      if (!(at + size < stop) || !isShortest(bytes, at, size)) return false;
      at += size;
      if (size < 0x80) {
        if (bytes[at++] !== size) return false;
      } else {
        const next = at + backLengthSize(size);
        for (let i = next - 1, left = size; i >= at; i--, left = Math.floor(left / 0x80)) {
          if (bytes[i] !== ((left & 0x7f) | (i === at ? 0 : 0x80))) return false;
        }
        at = next;
      }
      count++;
    }
    this.count = count;
    const declared = bytes[start + 4] | (bytes[start + 5] << 8);
    return at === stop && (declared === count || declared === UNKNOWN_COUNT);
  }

  /**
   * Whether every `step`-th element is different, from the first one on. False if there are too many to find out. The listpack must have
   * been checked.
   */
  hasDistinctNames(bytes: Uint8Array, start: number, step: number): boolean {
    const names = this.count / step;
    if (names > NAMES_MAX) return false;
    let size = 16;
    while (size < 2 * names) size *= 2;
    const table = TABLE;
    // Most tables are small, and `fill` is a slow call.
    for (let i = 0; i < size; i++) table[i] = 0;
    let at = start + HEADER_BYTES;
    for (let i = 0; i < names; i++) {
      const end = at + elementSize(bytes, at);
      let hash = 0;
      for (let k = at; k < end; k++) hash = Math.imul(hash ^ bytes[k], 0x01000193);
      let place = (hash ^ (hash >>> 15)) & (size - 1);
      for (; table[place] !== 0; place = (place + 1) & (size - 1)) {
        if (isSame(bytes, at, start + table[place] - 1, end - at)) return false;
      }
      table[place] = at - start + 1;
      for (let k = 0; k < step; k++) at = nextElement(bytes, at);
    }
    return true;
  }
}

function isSame(bytes: Uint8Array, a: number, b: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (bytes[a + i] !== bytes[b + i]) return false;
  return true;
}

/** Whether there is no shorter encoding for an element of `size` bytes, and no integer is stored as text. */
function isShortest(bytes: Uint8Array, at: number, size: number): boolean {
  const first = bytes[at];
  if (first < 0x80) return true;
  if (first < 0xc0) {
    return size - 1 > INTEGER_TEXT_MAX || !isInt64Text(bytes, at + 1, at + size);
  }
  if (first < 0xe0) {
    const value = integerAt(bytes, at);
    return value < 0 || value >= 0x80;
  }
  if (first < 0xf0) return size - 2 >= 0x40;
  if (first === 0xf0) return size - 5 >= 0x1000;
  if (first > 0xf4) return false;
  const value = integerAt(bytes, at);
  if (first === 0xf1) return value < -0x1000 || value >= 0x1000;
  if (first === 0xf2) return value < -0x8000 || value >= 0x8000;
  if (first === 0xf3) return value < -0x800000 || value >= 0x800000;
  return !(value >= -0x80000000 && value < 0x80000000);
}
