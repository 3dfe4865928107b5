// Inserts and removes items in the B-tree of an indexed container. A full block splits, and an empty one is removed. Blocks never merge:
// they have no spare room, so a block with few items wastes only its own entry.

import { NO_BYTES, Output } from '../buffers.ts';
import type { Document } from './document.ts';
import { type Entry, writeDirectory } from './encode.ts';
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

/** Changes the root block that is stored from `start` up to `end`. At least one item must remain. */
export function spliceTree(
  document: Document,
  start: number,
  end: number,
  change: ItemSplice,
): void {
  let height = document.byte(end - 1);
  let roots = spliceBlock(document, start, end, change);
  while (roots.length > 1) roots = writeDirectories(document, start, roots, ++height, 0);
  const loneEntryBytes = entryBytes(1) + 2;
  for (let at = start + roots[0].bytes; height > 0 && document.byte(at - 2) === 1; height--) {
    document.splice(at - loneEntryBytes, at, NO_BYTES);
    at -= loneEntryBytes;
  }
}

/** Returns the blocks that take the place of this one. */
function spliceBlock(
  document: Document,
  start: number,
  end: number,
  { from, to, added }: ItemSplice,
): Entry[] {
  const height = document.byte(end - 1);
  const width = entryBytes(height);
  const directoryBytes = document.byte(end - 2) * width + 2;
  const old: Entry[] = [];
  for (let at = end - directoryBytes; at < end - 2; at += width) {
    old.push({ bytes: document.uint32(at), items: height === 0 ? 1 : document.uint32(at + 4) });
  }
  if (height === 0) {
    document.splice(start + bytesOf(old, from), start + bytesOf(old, to), added.bytes);
    const entries = old.slice(0, from).concat(added.entries, old.slice(to));
    return writeDirectories(document, start, entries, 0, directoryBytes);
  }

  const entries: Entry[] = [];
  let at = start;
  let first = 0;
  for (const child of old) {
    const next = first + child.items;
    const receives =
      added !== NO_ITEMS && from >= first && (from < next || child === old[old.length - 1]);
    if (!receives && (to <= first || from >= next)) {
      entries.push(child);
      at += child.bytes;
    } else if (!receives && from <= first && to >= next) {
      document.splice(at, at + child.bytes, NO_BYTES);
    } else {
      const change = {
        from: Math.max(from - first, 0),
        to: Math.min(to, next) - first,
        added: receives ? added : NO_ITEMS,
      };
      for (const block of spliceBlock(document, at, at + child.bytes, change)) {
        entries.push(block);
        at += block.bytes;
      }
    }
    first = next;
  }
  return writeDirectories(document, start, entries, height, directoryBytes);
}

/** Makes as few blocks as possible of the children from `start` on. The last directory replaces the `oldBytes` after them. */
function writeDirectories(
  document: Document,
  start: number,
  entries: readonly Entry[],
  height: number,
  oldBytes: number,
): Entry[] {
  const perBlock = Math.ceil(entries.length / Math.ceil(entries.length / BLOCK_ENTRIES_MAX));
  const blocks: Entry[] = [];
  for (let i = 0, end = start; i < entries.length; i += perBlock) {
    const out = new Output(perBlock * entryBytes(height) + 2);
    const block = writeDirectory(out, entries.slice(i, i + perBlock), height);
    end += block.bytes;
    const at = end - out.length;
    spliceDifference(document, at, i + perBlock < entries.length ? 0 : oldBytes, out);
    blocks.push(block);
  }
  return blocks;
}

/** Leaves out what is equal at both ends. The server keeps all replaced bytes until the command ends, and it may make a million edits. */
function spliceDifference(
  document: Document,
  start: number,
  oldBytes: number,
  { bytes, length }: Output,
): void {
  const at = document.open(start - 1, start + oldBytes) + 1;
  const { window } = document;
  const shared = Math.min(oldBytes, length);
  let head = 0;
  let tail = 0;
  while (head < shared && window[at + head] === bytes[head]) head++;
  while (head + tail < shared && window[at + oldBytes - 1 - tail] === bytes[length - 1 - tail])
    tail++;
  document.splice(start + head, start + oldBytes - tail, bytes.subarray(head, length - tail));
}

function bytesOf(entries: readonly Entry[], count: number): number {
  let bytes = 0;
  for (let i = 0; i < count; i++) bytes += entries[i].bytes;
  return bytes;
}
