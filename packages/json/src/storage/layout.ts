// The stored format. Append-only files and migrations carry these bytes, so a change needs a new version, and a reader for this one.
//
//   document = VERSION value
//   value    = canonical text, with nothing but text inside
//            | canonical string, u32 bytes of its content, LONG_STRING
//            | "[" block, u32 items, INDEXED_ARRAY
//            | "{" block, name index, u32 items, INDEXED_OBJECT
//   block    = n items,  n * (u32 bytes),            u8 n, u8 height = 0
//            | n blocks, n * (u32 bytes, u32 items), u8 n, u8 height > 0
//   item     = value ","  in an array
//            | canonical string ":" value ","  in an object
//   name index = for each item (u32 hash, u32 number of the item), in the order of text/names.ts
//
// So a document is its own text, with the directories of a B-tree between the items of each large container. Numbers are little-endian.
// A directory follows its items: the encoder needs one pass, and a block splits without moving an item. There are sizes but no offsets:
// an edit is one splice, and an update of one size per enclosing block. A value's last byte gives its kind. No block is empty.

export const VERSION = 1;

/** Canonical text has no byte below 0x20. */
export const LONG_STRING = 1;
export const INDEXED_ARRAY = 2;
export const INDEXED_OBJECT = 3;

/** The count and the tag at the end of a value that is not plain text. */
export const FOOTER_BYTES = 5;
export const NAME_ENTRY_BYTES = 8;
export const BLOCK_ENTRIES_MAX = 64;

/**
 * Plain text, which a path has to scan, has at most this size. The encoder indexes nothing smaller, and fills its blocks. So a document
 * never grows on its way through an RDB file, and always loads again.
 */
export const TEXT_BYTES_MAX = 2048;

export function entryBytes(height: number): number {
  return height === 0 ? 4 : 8;
}
