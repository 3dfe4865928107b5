// Inserts and removes items in the B-tree of an indexed container. A full block splits, and an empty one is removed. Blocks never merge:
// they have no spare room, so a block with few items wastes only its own entry.

import { NO_BYTES, Output } from '../buffers.ts';
import type { Document } from './document.ts';
import { type Entry, writeDirectory, writeEntry } from './encode.ts';
import { BLOCK_ENTRIES_MAX, entryBytes } from './layout.ts';

/** Stored items in a row, each with its comma. */
export interface NewItems {
  readonly bytes: Uint8Array;
  readonly entries: readonly Entry[];
}

export const NO_ITEMS: NewItems = { bytes: NO_BYTES, entries: [] };

/** The items from `from` up to `to` give way to `added`. */
export interface ItemSplice {
  readonly from: number;
  readonly to: number;
  readonly added: NewItems;
}

/** A block and where it is stored. */
export interface Block extends Entry {
  readonly start: number;
}

/** Returns the new root. At least one item must remain. */
export function spliceTree(document: Document, root: Block, change: ItemSplice): Block {
  const { start } = root;
  let height = document.byte(start + root.bytes - 1);
  let roots = spliceBlock(document, root, change);
  while (roots.length > 1) roots = insertDirectories(document, start, roots, ++height);
  const loneEntryBytes = entryBytes(1) + 2;
  let end = start + roots[0].bytes;
  for (; height > 0 && document.byte(end - 2) === 1; height--) {
    document.splice(end - loneEntryBytes, end, NO_BYTES);
    end -= loneEntryBytes;
  }
  return { start, bytes: end - start, items: roots[0].items };
}

/** Returns the blocks that take the place of this one. */
function spliceBlock(document: Document, block: Block, change: ItemSplice): Entry[] {
  const { from, to, added } = change;
  const { length } = document;
  const end = block.start + block.bytes;
  const height = document.byte(end - 1);
  const width = entryBytes(height);
  const count = document.byte(end - 2);

  // From the end, where most changes are: finds the children that the change concerns. Their entries begin at `at`.
  const children: Block[] = [];
  let at = end - 2;
  let start = at - count * width;
  let first = block.items;
  while (first > from || (height > 0 && children.length === 0)) {
    at -= width;
    const { bytes, items } = readEntry(document, at, height);
    start -= bytes;
    first -= items;
    if (first < to || (height > 0 && first === from)) children.unshift({ start, bytes, items });
  }

  let { entries } = added;
  if (height > 0)
    entries = spliceChildren(document, children, { from: from - first, to: to - first, added });
  else
    document.splice(
      start,
      children.reduce((sum, { bytes }) => sum + bytes, start),
      added.bytes,
    );

  const out = new Output(entries.length * width);
  for (const entry of entries) writeEntry(out, entry, height);
  at += document.length - length;
  document.splice(at, at + children.length * width, out.view());

  const bytes = block.bytes + document.length - length;
  const newCount = count - children.length + entries.length;
  if (newCount > BLOCK_ENTRIES_MAX)
    return split(document, block.start, block.start + bytes, newCount);
  if (newCount !== count) document.setByte(block.start + bytes - 2, newCount);
  return [{ bytes, items: block.items - (to - from) + added.entries.length }];
}

/** The change counts its items from the first child, which gets the added ones. */
function spliceChildren(
  document: Document,
  children: readonly Block[],
  { from, to, added }: ItemSplice,
): Entry[] {
  const entries: Entry[] = [];
  let { start } = children[0];
  for (const { bytes, items } of children) {
    if (from === 0 && to >= items && added === NO_ITEMS)
      document.splice(start, start + bytes, NO_BYTES);
    else {
      const change = { from, to: Math.min(to, items), added };
      for (const entry of spliceBlock(document, { start, bytes, items }, change)) {
        entries.push(entry);
        start += entry.bytes;
      }
    }
    from = 0;
    to -= items;
    added = NO_ITEMS;
  }
  return entries;
}

/** Replaces a directory of too many entries by several. */
function split(document: Document, start: number, end: number, count: number): Entry[] {
  const height = document.byte(end - 1);
  const width = entryBytes(height);
  const directory = end - 2 - count * width;
  const entries: Entry[] = [];
  for (let at = directory; at < end - 2; at += width) entries.push(readEntry(document, at, height));
  document.splice(directory, end, NO_BYTES);
  return insertDirectories(document, start, entries, height);
}

/** Makes as few blocks as possible of the children from `start` on. */
function insertDirectories(
  document: Document,
  start: number,
  entries: readonly Entry[],
  height: number,
): Entry[] {
  const perBlock = Math.ceil(entries.length / Math.ceil(entries.length / BLOCK_ENTRIES_MAX));
  const blocks: Entry[] = [];
  for (let i = 0, end = start; i < entries.length; i += perBlock) {
    const out = new Output(perBlock * entryBytes(height) + 2);
    const block = writeDirectory(out, entries.slice(i, i + perBlock), height);
    end += block.bytes;
    document.splice(end - out.length, end - out.length, out.view());
    blocks.push(block);
  }
  return blocks;
}

function readEntry(document: Document, at: number, height: number): Entry {
  return { bytes: document.uint32(at), items: height === 0 ? 1 : document.uint32(at + 4) };
}
