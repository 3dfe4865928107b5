// The header of every block (see blocks.ts), in words of 32 bits. And what the functions need that know one type of blocks.

export const HEADER_WORDS = 2;

/** What a block contains. */
export const BlockType = {
  /** An inner node of a tree. */
  branch: 1,
  /** Ordered elements: a leaf of an `OrderedTree`. */
  page: 2,
  /** Elements in a listpack: a leaf of a list or a stream. */
  listpack: 3,
  /** One element that is too large for a page. */
  element: 4,
  /** A leaf that refers to trees of its own. Its first words are the references, 0 = none, and its detail is their number. */
  record: 5,
  /** Bytes: a leaf of a blob. */
  chunk: 6,
} as const;
export type BlockType = (typeof BlockType)[keyof typeof BlockType];

/** Reads blocks. `Blocks` implements it. */
export interface BlockReader {
  words(ref: number): Int32Array;
  view(ref: number): DataView;
  /** The first word of a block within `words`, and its first byte within `view`. */
  first(ref: number): number;
  byteOffset(ref: number): number;
  bytesAt(ref: number): number;
  typeOf(ref: number): BlockType;
  detailOf(ref: number): number;
  countOf(ref: number): number;
}
