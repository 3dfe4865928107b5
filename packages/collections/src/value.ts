// How a collection is stored as the value of a key. The first byte is its form:
//
//   listpack, intset   The other bytes are the elements, in the format of Redis.
//   timed              A hash with fields that expire (hashes/field-times.ts).
//   trees              The elements are in blocks, and the value refers to them:
//
//     1      number of trees
//     2      memory of the collection, in units of 8 bytes (4 bytes, little-endian, as all numbers)
//     6      for each tree: root (4 bytes), depth (1), number of elements (4)
//     then   what else the type needs
//
// The keyspace moves and copies values without knowing their type. If a value refers to blocks, it calls `shareTrees` for a
// copy and `releaseTrees` when the value is gone.

import type { Blocks } from './blocks.ts';
import { readUint32, writeUint32 } from './little-endian.ts';

/** How a collection is stored: the first byte of its value. */
export const Form = { listpack: 0, intset: 1, trees: 2, timed: 3 } as const;
export type Form = (typeof Form)[keyof typeof Form];

/**
 * Set in the first byte if OBJECT ENCODING names the encoding of large collections, although the elements are still in a listpack.
 * A list has it whenever it is called a quicklist.
 */
export const LARGE_ENCODING = 0x80;
const FORM_MASK = 0x7f;

const TREE_COUNT_AT = 1;
const MEMORY_AT = 2;
const TREES_AT = 6;
const TREE_BYTES = 9;
const DEPTH_AT = 4;
const COUNT_AT = 5;

/** The value of a key, where it lies. The keyspace provides it for the key that it has found. */
export interface ValueCell {
  /** The value is `bytes[start, end)`. A view that is valid until the next call of `resize`. */
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  /**
   * To be called before each change, also if the length stays the same: open snapshots read the old value then. Existing bytes stay,
   * new ones at the end are zero.
   */
  resize(length: number): void;
  /** Called after a change: the blocks of the value have grown by this many bytes. Negative if they have shrunk. */
  treesGrew?(bytes: number): void;
}

/** The state of one tree, as `OrderedTree` and `Tree` have it. */
export interface TreeState {
  readonly root: number;
  readonly depth: number;
  readonly count: number;
  open(root: number, depth: number, count: number): void;
}

/** The form of the collection whose value begins at `start`. */
export function formOf(bytes: Uint8Array, start: number): Form {
  return (bytes[start] & FORM_MASK) as Form;
}

/** Whether OBJECT ENCODING names the encoding of large collections. */
export function isLarge(bytes: Uint8Array, start: number): boolean {
  return bytes[start] >= LARGE_ENCODING || formOf(bytes, start) === Form.trees;
}

/** Length of a value that refers to trees, and has `more` bytes for its type behind them. */
export function treeValueBytes(trees: number, more = 0): number {
  return TREES_AT + trees * TREE_BYTES + more;
}

/** Writes the head of a value that refers to trees. {@link saveTree} adds each of them. */
export function writeTreeHead(bytes: Uint8Array, start: number, trees: number): void {
  bytes[start] = Form.trees;
  bytes[start + TREE_COUNT_AT] = trees;
  writeUint32(bytes, start + MEMORY_AT, 0);
}

/** Number of trees to which a value refers. */
export function treesIn(bytes: Uint8Array, start: number): number {
  return bytes[start + TREE_COUNT_AT];
}

/** A value refers to more trees from now on. {@link saveTree} must follow for each of them. */
export function setTreesIn(bytes: Uint8Array, start: number, trees: number): void {
  bytes[start + TREE_COUNT_AT] = trees;
}

/** Opens tree `i` of a value. */
export function openTree(bytes: Uint8Array, start: number, i: number, tree: TreeState): void {
  const at = start + TREES_AT + i * TREE_BYTES;
  tree.open(readUint32(bytes, at) | 0, bytes[at + DEPTH_AT], readUint32(bytes, at + COUNT_AT));
}

/** Stores the state of tree `i` of a value. */
export function saveTree(bytes: Uint8Array, start: number, i: number, tree: TreeState): void {
  const at = start + TREES_AT + i * TREE_BYTES;
  writeUint32(bytes, at, tree.root);
  bytes[at + DEPTH_AT] = tree.depth;
  writeUint32(bytes, at + COUNT_AT, tree.count);
}

/** Number of elements of a value's first tree. */
export function treeCount(bytes: Uint8Array, start: number): number {
  return readUint32(bytes, start + TREES_AT + COUNT_AT);
}

/** Bytes of the blocks to which a value refers. 0 for other forms. */
export function treeMemory(bytes: Uint8Array, start: number): number {
  return formOf(bytes, start) === Form.trees ? readUint32(bytes, start + MEMORY_AT) * 8 : 0;
}

/**
 * To be called before the trees of a value change, so that open snapshots see them. Returns `Blocks.ownedBytes`: its difference over the
 * change is for {@link endTreeChange}.
 */
export function beginTreeChange(cell: ValueCell, blocks: Blocks): number {
  cell.resize(cell.end - cell.start);
  return blocks.ownedBytes;
}

/** To be called when the trees of a value have changed. `ownedBytes` is what `Blocks.ownedBytes` was before. */
export function endTreeChange(cell: ValueCell, blocks: Blocks, ownedBytes: number): void {
  const difference = blocks.ownedBytes - ownedBytes;
  if (difference === 0) return;
  addTreeMemory(cell.bytes, cell.start, difference);
  blocks.valueBytes += difference;
  cell.treesGrew?.(difference);
}

/** The blocks of a value have grown by so many bytes: the difference of `Blocks.ownedBytes` over the change. */
export function addTreeMemory(bytes: Uint8Array, start: number, difference: number): void {
  if (difference === 0) return;
  const at = start + MEMORY_AT;
  writeUint32(bytes, at, readUint32(bytes, at) + difference / 8);
}

/** A copy of the value will exist. Takes constant time. */
export function shareTrees(blocks: Blocks, bytes: Uint8Array, start: number): void {
  blocks.valueBytes += treeMemory(bytes, start);
  forEachRoot(bytes, start, (root) => blocks.share(root));
}

/** The value will not exist any more. `Blocks.reclaim` frees the memory later. */
export function releaseTrees(blocks: Blocks, bytes: Uint8Array, start: number): void {
  blocks.valueBytes -= treeMemory(bytes, start);
  forEachRoot(bytes, start, (root) => blocks.release(root));
}

/** The root of tree `i` of a value. */
export function rootOf(bytes: Uint8Array, start: number, i: number): number {
  return readUint32(bytes, start + TREES_AT + i * TREE_BYTES) | 0;
}

/** The root of tree `i` has moved to another block. */
export function replaceRoot(bytes: Uint8Array, start: number, i: number, root: number): void {
  writeUint32(bytes, start + TREES_AT + i * TREE_BYTES, root);
}

function forEachRoot(bytes: Uint8Array, start: number, visit: (root: number) => void): void {
  if (formOf(bytes, start) !== Form.trees) return;
  for (let i = 0; i < treesIn(bytes, start); i++) visit(rootOf(bytes, start, i));
}
