// The layout of a page, which holds ordered elements. An element has a key of one or two words, a name and a value. Behind the
// header of the block:
//
//   2      bytes used at the end of the block, with gaps
//   3      bytes of gaps, which removed elements have left
//   then   a cell per element, in order: the words of the key, then the place
//   ...    free room
//   end    the names and values, in any order
//
// The place of an element has its distance from the end of the block in the low 16 bits, and the length of its name in the high
// ones. So the elements stay valid when the end of a block is copied to the end of a larger one. The value follows the name. If
// values differ in length, two bytes before the name hold the length.
//
// An element that is too large for a page has a block of its own (large-element.ts). The page holds a reference to it, and the
// length of the name in the cell is LARGE.

import { type BlockReader, HEADER_WORDS } from '../block-layout.ts';

export const USED_WORD: number = HEADER_WORDS;
export const GAPS_WORD: number = HEADER_WORDS + 1;
export const CELLS_WORD: number = HEADER_WORDS + 2;
export const DISTANCE_MASK = 0xffff;
export const NAME_SHIFT = 16;
export const LARGE = 0xffff;
export const REFERENCE_BYTES = 4;

/** Details of a page's block: whether it has references to large elements, and the number of words in its keys. */
export const HAS_REFERENCES = 1;
export const KEY_WORDS_SHIFT = 1;

/** Appends the large elements of a page. */
export function pageReferences(blocks: BlockReader, ref: number, references: number[]): void {
  forEachLarge(blocks, ref, (place) => references.push(readReference(blocks, ref, place)));
}

/** A large element of a page has moved. */
export function replacePageReference(
  blocks: BlockReader,
  ref: number,
  from: number,
  to: number,
): void {
  forEachLarge(blocks, ref, (place) => {
    if (readReference(blocks, ref, place) !== from) return;
    blocks.view(ref).setInt32(referenceAt(blocks, ref, place), to, true);
  });
}

function forEachLarge(blocks: BlockReader, ref: number, visit: (place: number) => void): void {
  const words = blocks.words(ref);
  const keyWords = blocks.detailOf(ref) >>> KEY_WORDS_SHIFT;
  const count = blocks.countOf(ref);
  let at = blocks.first(ref) + CELLS_WORD + keyWords;
  for (let i = 0; i < count; i++, at += keyWords + 1) {
    if (words[at] >>> NAME_SHIFT === LARGE) visit(words[at]);
  }
}

/** The reference of a large element, by its place. */
export function readReference(blocks: BlockReader, page: number, place: number): number {
  return blocks.view(page).getInt32(referenceAt(blocks, page, place), true);
}

function referenceAt(blocks: BlockReader, page: number, place: number): number {
  return blocks.byteOffset(page) + blocks.bytesAt(page) - (place & DISTANCE_MASK);
}
