// Hot path: strings and arrays that can take much memory at once, and at a time that JavaScript chooses.

import { charge, requireRoom } from './memory.ts';

/** What JavaScript takes for a string besides its characters. */
const STRING_BYTES = 32;
/** An array is checked whenever its length has none of these bits. */
export const GROWTH_MASK = 0xffff;
/** As the array part of a table in C. V8 ends the process if an array grows to twice as much. */
const ARRAY_LENGTH_MAX = 2 ** 26;

/** Takes a character that was read, so that the optimizing compiler cannot leave the reading out. */
const sink = new Uint8Array(1);

/**
 * Counts a string that the program has made, and returns it.
 *
 * JavaScript keeps a sum of strings as a tree, and copies the characters when they are first read. So a program could hold gigabytes in
 * little memory, and unfold them in a comparison, where no limit is checked. Here the copy is made at once.
 */
export function made(text: string): string {
  const { length } = text;
  requireRoom(length);
  charge(length + STRING_BYTES);
  if (length > STRING_BYTES) sink[0] = text.charCodeAt(0);
  return text;
}

/** A copy for a cache. A slice would keep alive the whole string that it was cut from. */
export function detached(text: string): string {
  return ` ${text}`.slice(1);
}

/** To be called before an element is added. JavaScript copies a full array or map, and holds both for a moment. */
export function beforeGrowth(length: number, bytesPerElement: number): void {
  if ((length & GROWTH_MASK) !== 0) return;
  // As JavaScript reports it. The program gets 'not enough memory'.
  if (length >= ARRAY_LENGTH_MAX) throw new RangeError('Invalid array length');
  requireRoom(length * bytesPerElement);
}
