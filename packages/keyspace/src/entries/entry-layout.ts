// Hot path: the layout of an entry in its block, in words of 32 bits. Only constants.
//
//   0         slot (14 bits), kind (4), flags (3), key length (11)
//   1         value length (8), access data (24)
//   WIDE      value length, if it needs more than 8 bits
//   TIMED     expiry as a 64-bit integer (2 words, the low one first), place in the expiry heap or -1 (1 word)
//   LARGE     number in `LargeValues`, which holds the value, and the key if it is longer than 2047 bytes
//   then      key bytes and value bytes, unless `LargeValues` holds them
//
// The kind in the first word tells the blocks of a segment apart: 0 is a free block, and index pages have a kind of their
// own.

export const SLOT_MASK = 0x3fff;
export const KIND_SHIFT = 14;
export const KIND_MASK: number = 0xf << KIND_SHIFT;
export const WIDE: number = 1 << 18;
export const TIMED: number = 1 << 19;
export const LARGE: number = 1 << 20;
export const SHAPE_MASK: number = WIDE | TIMED | LARGE;
export const KEY_LENGTH_SHIFT = 21;
/** A longer key makes an entry LARGE, and its length is stored as 0 here. */
export const KEY_LENGTH_MAX = 2047;
export const VALUE_LENGTH_MASK = 0xff;
export const ACCESS_SHIFT = 8;

/** The kind of an index page. The kinds of values (value-kind.ts) follow. */
export const KIND_PAGE = 1;

/** Words before the key, by the three flags shifted down by {@link SHAPE_SHIFT}. */
export const SHAPE_SHIFT = 18;
export const HEADER_WORDS: Uint8Array = Uint8Array.from({ length: 8 }, (_, shape) => {
  const wide = shape & 1 ? 1 : 0;
  const timed = shape & 2 ? 3 : 0;
  const large = shape & 4 ? 1 : 0;
  return 2 + wide + timed + large;
});
