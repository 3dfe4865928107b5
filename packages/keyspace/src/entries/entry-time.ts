// Hot path: the expiry in an entry's block (entry-layout.ts); bench in bench/keyspace.bench.ts.

import { type ExpiryTime, NO_EXPIRY } from '../keyspace.ts';
import { WIDE } from './entry-layout.ts';

/** In place of a position in the expiry heap: the entry does not expire. */
export const UNPLACED = -1;
/** If the high word of an expiry is at least this, a number cannot hold the expiry exactly: 2^53 / 2^32. */
const INEXACT_HIGH_WORD: number = 2 ** 21;

/** The offset of the expiry within an entry, in words. */
export function timedWord(head: number): number {
  return (head & WIDE) !== 0 ? 3 : 2;
}

export function timeAt(words: Int32Array, timed: number): ExpiryTime {
  if (words[timed + 2] === UNPLACED) return NO_EXPIRY;
  const low = words[timed] >>> 0;
  const high = words[timed + 1];
  if (high < INEXACT_HIGH_WORD && high >= -INEXACT_HIGH_WORD) return high * 2 ** 32 + low;
  return (BigInt(high) << 32n) | BigInt(low);
}

export function writeTime(words: Int32Array, timed: number, time: ExpiryTime): void {
  if (typeof time === 'number') {
    // The assignment keeps the low 32 bits.
    words[timed] = time;
    words[timed + 1] = Math.floor(time / 2 ** 32);
  } else {
    words[timed] = Number(BigInt.asIntN(32, time));
    words[timed + 1] = Number(BigInt.asIntN(32, time >> 32n));
  }
}
