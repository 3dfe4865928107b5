/**
 * ## Usage
 *
 * - A string is hashed as UTF-8, with U+FFFD (`EF BF BD`) for an unpaired surrogate: the bytes that encoders send to the
 *   server. This allocates nothing.
 * - `keySlotOfRange(bytes, start, end)` hashes a key inside a larger buffer.
 * - `keyForSlot(slot, prefix)` returns `prefix{abc}`. If the prefix contains braces, they decide what is hashed: an open brace
 *   is closed (`a{b` becomes `a{babc}`), after an empty tag the whole key is hashed (`a{}abc`), and a tag that belongs to
 *   another slot is an error.
 * - A `SlotSet` is immutable. An operation returns its operand if the result is equal to it, and there is only one empty set
 *   (`SlotSet.EMPTY`) and one full set (`SlotSet.ALL`). So compare references first. `bitmap` is the memory of the set: do not
 *   write to it.
 * - Invalid slots, ranges and bitmaps throw a `SlotRangeError` with a stable `code`. `parse` accepts slots and ranges separated
 *   by white space, which may overlap.
 *
 * ## Tests against Redis
 *
 * The tests compare `keySlot` with `CLUSTER KEYSLOT` of redis-server 7.0 for 24,000 keys: text and bytes, with many braces, and
 * with unpaired surrogates. Widely used libraries return wrong slots for these keys:
 *
 * | key | server, and this package | cluster-key-slot 1.1.2 | @redis/client 6.3.1 |
 * |---|---|---|---|
 * | `foo{}{bar}` | 8363 | 4015 | 8363 |
 * | `{}{a}` | 13650 | 10276 | 13650 |
 * | `{}}` | 14790 | 0 | 14790 |
 * | `x{}y{z}w` | 11371 | 3559 | 11371 |
 * | `\ud800x` | 5380 | 9463 | 9463 |
 *
 * @packageDocumentation
 */

export { crc16 } from './crc16.ts';
export { SlotRangeError, type SlotRangeErrorCode } from './errors.ts';
export { keyForSlot } from './key-for-slot.ts';
export { hashTag, keySlot, keySlotOfRange, SLOT_COUNT, sameSlot } from './key-slot.ts';
export { type SlotRange, SlotSet } from './slot-set.ts';
