// Which blocks a block refers to. To copy, move or free a block, its references must be known, whatever its type is.

import { type BlockReader, BlockType, HEADER_WORDS } from './block-layout.ts';
import { HAS_REFERENCES, pageReferences, replacePageReference } from './ordered/page-layout.ts';
import { branchReferences, KEY_WORD } from './tree/branch-layout.ts';

export function hasReferences(blocks: BlockReader, ref: number): boolean {
  const type = blocks.typeOf(ref);
  return (
    type === BlockType.branch ||
    type === BlockType.record ||
    (type === BlockType.page && (blocks.detailOf(ref) & HAS_REFERENCES) !== 0)
  );
}

/** Appends the references of a block to `references`. */
export function referencesIn(blocks: BlockReader, ref: number, references: number[]): void {
  if (!hasReferences(blocks, ref)) return;
  const type = blocks.typeOf(ref);
  if (type === BlockType.branch) branchReferences(blocks, ref, references);
  else if (type === BlockType.page) pageReferences(blocks, ref, references);
  else recordReferences(blocks, ref, references);
}

/** A block that `ref` refers to has moved. */
export function replaceReference(blocks: BlockReader, ref: number, from: number, to: number): void {
  const type = blocks.typeOf(ref);
  if (type === BlockType.page) {
    replacePageReference(blocks, ref, from, to);
    return;
  }
  // The cells of a branch begin with their reference. A record begins with all of its references.
  const step = type === BlockType.branch ? KEY_WORD + blocks.detailOf(ref) : 1;
  const words = blocks.words(ref);
  let at = blocks.first(ref) + HEADER_WORDS;
  while (words[at] !== from) at += step;
  words[at] = to;
}

function recordReferences(blocks: BlockReader, ref: number, references: number[]): void {
  const words = blocks.words(ref);
  const first = blocks.first(ref) + HEADER_WORDS;
  const end = first + blocks.detailOf(ref);
  for (let at = first; at < end; at++) if (words[at] !== 0) references.push(words[at]);
}
