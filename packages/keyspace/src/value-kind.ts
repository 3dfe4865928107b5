// The types of values, as numbers in the header of an entry. The numbers below the first are taken: 0 marks a free block
// and 1 an index page. Those up to 15 are free for further types.

import { nextFieldExpiry } from '@slotmesh/collections';

/** The type of a value. */
export const ValueKind = {
  string: 2,
  list: 3,
  set: 4,
  zset: 5,
  hash: 6,
  stream: 7,
} as const;

export type ValueKind = (typeof ValueKind)[keyof typeof ValueKind];

/** The names that the TYPE command prints, by kind. */
export const TYPE_NAMES: readonly string[] = ['', '', ...Object.keys(ValueKind)];

/** When the timer for the fields of a value is due; 0: it has none. Only hashes have such timers. */
export function fieldTimerMs(kind: number, bytes: Uint8Array, start: number): number {
  return kind === ValueKind.hash ? nextFieldExpiry(bytes, start) : 0;
}
