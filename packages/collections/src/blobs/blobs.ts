// Hot path: a blob is a sequence of bytes that can grow and shrink at any position; bench in apps/node/bench/bloom.bench.ts.
//
// A short blob is stored behind its form. A longer one is a tree whose leaves are chunks and whose elements are bytes. So a change moves
// at most one chunk, and COPY and snapshots share the others. The block of a chunk is only as large as its bytes need.
//
// The upper six bits of one byte are flags for the owner: of the first byte of a short blob, and of the last byte of a tree's cell.

import { clearBytes, copyBytes, writeBytes } from '@slotmesh/arena';
import { BlockType, HEADER_WORDS } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import { CHILD_WORD, CHILDREN_MAX, COUNT_WORD, KEY_WORD } from '../tree/branch-layout.ts';
import { Tree } from '../tree/tree.ts';
import {
  beginTreeChange,
  endTreeChange,
  Form,
  formOf,
  openTree,
  saveTree,
  treeCount,
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from '../value.ts';

const HEADER_BYTES = HEADER_WORDS * 4;
/** With its header, a full chunk fills a block of 16 KiB. */
const CHUNK_BYTES_MAX = 16 * 1024 - HEADER_BYTES;
/** Each level of full branches multiplies the number of chunks by 2 to this power. */
const LEVEL_BITS: number = Math.log2(CHILDREN_MAX);
/** Neighbours are joined below this size. The gap to a full chunk keeps one byte from joining and splitting them in turn. */
const JOINED_BYTES_MAX = (CHUNK_BYTES_MAX * 3) / 4;
/** A chunk moves to a smaller block when it uses less than this share. */
const USED_SHARE_MIN = 3 / 4;

/** A contiguous part of a blob: its bytes `[from, to)` are at `bytes[offset + from]` and behind. */
export interface Chunk {
  bytes: Uint8Array;
  offset: number;
  from: number;
  to: number;
}

/** Reads and changes blobs. It keeps nothing between calls, and does not check positions. */
export class Blobs {
  readonly #blocks: Blocks;
  readonly #tree: Tree;

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
    this.#tree = new Tree(blocks, 0, () => false);
  }

  /** Makes an empty blob of a new cell. */
  create(cell: ValueCell): void {
    cell.resize(1);
    cell.bytes[cell.start] = Form.listpack;
  }

  lengthOf({ bytes, start, end }: ValueCell): number {
    return formOf(bytes, start) === Form.trees ? treeCount(bytes, start) : end - start - 1;
  }

  /** Sets `chunk` to the one with the byte at `at`. With `willChange`, the caller may overwrite its bytes during this command. */
  locate(cell: ValueCell, at: number, chunk: Chunk, willChange: boolean): void {
    if (willChange) cell.resize(cell.end - cell.start);
    const { bytes, start } = cell;
    if (formOf(bytes, start) !== Form.trees) {
      chunk.bytes = bytes;
      chunk.offset = start + 1;
      chunk.from = 0;
      chunk.to = cell.end - start - 1;
      return;
    }
    const tree = this.#tree;
    openTree(bytes, start, 0, tree);
    if (this.#locateByDivision(at, chunk, willChange)) return;
    tree.seekIndex(at);
    if (willChange) {
      tree.own();
      saveTree(bytes, start, 0, tree);
    }
    chunk.from = at - tree.indexInLeaf;
    chunk.to = chunk.from + tree.leafCount;
    chunk.bytes = this.#blocks.bytes(tree.leaf);
    chunk.offset = this.#startOf(tree.leaf) - chunk.from;
  }

  /** Inserts `count` zero bytes before the byte at `at`. */
  insert(cell: ValueCell, at: number, count: number): void {
    const length = this.lengthOf(cell);
    if (formOf(cell.bytes, cell.start) !== Form.trees && length + count <= CHUNK_BYTES_MAX) {
      cell.resize(1 + length + count);
      if (at < length) openGap(cell.bytes, cell.start + 1 + at, length - at, count);
      return;
    }
    const ownedBytes = this.#beginChange(cell);
    for (let done = 0; done < count; ) done += this.#insertSome(at + done, count - done);
    this.#endChange(cell, ownedBytes);
  }

  /** Removes `count` bytes from `at` on. */
  remove(cell: ValueCell, at: number, count: number): void {
    if (formOf(cell.bytes, cell.start) !== Form.trees) {
      cell.resize(cell.end - cell.start);
      const gap = cell.start + 1 + at;
      cell.bytes.copyWithin(gap, gap + count, cell.end);
      cell.resize(cell.end - cell.start - count);
      return;
    }
    const ownedBytes = this.#beginChange(cell);
    for (let left = count; left > 0; ) left -= this.#removeSome(at, left);
    this.#joinAt(at);
    this.#joinAt(at - 1);
    this.#endChange(cell, ownedBytes);
  }

  // ---- trees -----------------------------------------------------------------------------------------------------

  /**
   * A blob that has only grown at its end has full chunks and branches, except for the last ones. Then no counts have to be added up.
   * False for other blobs, and for a change of a shared chunk.
   */
  #locateByDivision(at: number, chunk: Chunk, willChange: boolean): boolean {
    const blocks = this.#blocks;
    const index = (at / CHUNK_BYTES_MAX) | 0;
    let { root: node, count, depth } = this.#tree;
    while (depth-- > 0) {
      const words = blocks.words(node);
      const first = blocks.first(node) + HEADER_WORDS;
      const last = blocks.countOf(node) - 1;
      const shift = depth * LEVEL_BITS;
      const isFull =
        count - words[first + last * KEY_WORD + COUNT_WORD] === (last << shift) * CHUNK_BYTES_MAX;
      if (!isFull || (willChange && blocks.isShared(node))) return false;
      const child = first + ((index >> shift) & (CHILDREN_MAX - 1)) * KEY_WORD;
      count = words[child + COUNT_WORD];
      node = words[child + CHILD_WORD];
    }
    if (willChange && blocks.isShared(node)) return false;
    chunk.from = index * CHUNK_BYTES_MAX;
    chunk.to = chunk.from + count;
    chunk.bytes = blocks.bytes(node);
    chunk.offset = this.#startOf(node) - chunk.from;
    return true;
  }

  /** Opens the tree. A short blob becomes its first chunk. */
  #beginChange(cell: ValueCell): number {
    const ownedBytes = beginTreeChange(cell, this.#blocks);
    if (formOf(cell.bytes, cell.start) === Form.trees) {
      openTree(cell.bytes, cell.start, 0, this.#tree);
      return ownedBytes;
    }
    const bytes = copyBytes(cell.bytes, cell.start + 1, cell.end);
    const leaf = this.#allocate(bytes.length);
    this.#blocks.bytes(leaf).set(bytes, this.#startOf(leaf));
    const flags = cell.bytes[cell.start];
    cell.resize(treeValueBytes(1, 1));
    writeTreeHead(cell.bytes, cell.start, 1);
    cell.bytes[cell.end - 1] = flags;
    this.#tree.open(leaf, 0, bytes.length);
    return ownedBytes;
  }

  #endChange(cell: ValueCell, ownedBytes: number): void {
    saveTree(cell.bytes, cell.start, 0, this.#tree);
    endTreeChange(cell, this.#blocks, ownedBytes);
  }

  /** Inserts as many bytes as fit into one chunk, and returns their number. A full chunk is split instead. */
  #insertSome(at: number, wanted: number): number {
    const tree = this.#tree;
    tree.seekIndex(at);
    tree.own();
    const { leafCount: length, indexInLeaf } = tree;
    if (length === CHUNK_BYTES_MAX) {
      // Appending leaves full chunks behind.
      this.#split(at === tree.count ? length : length >> 1);
      return 0;
    }
    const count = Math.min(wanted, CHUNK_BYTES_MAX - length);
    const leaf = this.#resizeLeaf(length + count);
    openGap(
      this.#blocks.bytes(leaf),
      this.#startOf(leaf) + indexInLeaf,
      length - indexInLeaf,
      count,
    );
    tree.resize(count);
    return count;
  }

  /** Moves all but the first `kept` bytes of the current chunk to a new one. */
  #split(kept: number): void {
    const tree = this.#tree;
    const moved = tree.leafCount - kept;
    const next = this.#allocate(moved);
    this.#copy(tree.leaf, kept, next, 0, moved);
    this.#resizeLeaf(kept);
    tree.insertNext(next, moved);
  }

  /** Removes bytes of one chunk, and returns their number. */
  #removeSome(at: number, wanted: number): number {
    const tree = this.#tree;
    tree.seekIndex(at);
    tree.own();
    const { leaf, leafCount: length, indexInLeaf } = tree;
    const count = Math.min(wanted, length - indexInLeaf);
    const start = this.#startOf(leaf);
    const gap = start + indexInLeaf;
    this.#blocks.bytes(leaf).copyWithin(gap, gap + count, start + length);
    this.#resizeLeaf(length - count);
    tree.resize(-count);
    if (count === length) tree.remove();
    return count;
  }

  /** Joins the chunk at a position with the next one, if both are short. */
  #joinAt(at: number): void {
    const tree = this.#tree;
    tree.seekIndex(Math.max(0, at));
    const next = tree.nextSibling();
    if (next === 0) return;
    const count = this.#blocks.countOf(next);
    if (tree.leafCount + count > JOINED_BYTES_MAX) return;
    tree.own();
    this.#copy(next, 0, this.#resizeLeaf(tree.leafCount + count), tree.leafCount, count);
    tree.joinNext();
  }

  /** Gives the current chunk, which must be owned, another length. Returns its block, which may be a new one. */
  #resizeLeaf(length: number): number {
    const blocks = this.#blocks;
    const { leaf } = this.#tree;
    const share = (HEADER_BYTES + length) / blocks.bytesAt(leaf);
    if (share >= USED_SHARE_MIN && share <= 1) {
      blocks.setCount(leaf, length);
      return leaf;
    }
    const fitting = this.#allocate(length);
    this.#copy(leaf, 0, fitting, 0, Math.min(length, blocks.countOf(leaf)));
    blocks.discard(leaf);
    this.#tree.replaceLeaf(fitting);
    return fitting;
  }

  #allocate(length: number): number {
    return this.#blocks.allocate(HEADER_BYTES + length, BlockType.chunk, 0, length);
  }

  #copy(source: number, from: number, target: number, to: number, count: number): void {
    const blocks = this.#blocks;
    const start = this.#startOf(source) + from;
    const at = this.#startOf(target) + to;
    writeBytes(blocks.bytes(target), at, blocks.bytes(source), start, start + count);
  }

  #startOf(leaf: number): number {
    return this.#blocks.byteOffset(leaf) + HEADER_BYTES;
  }
}

/** Moves the `tail` bytes at `at` to make room for `count` zero bytes. */
function openGap(bytes: Uint8Array, at: number, tail: number, count: number): void {
  if (tail > 0) bytes.copyWithin(at + count, at, at + tail);
  clearBytes(bytes, at, at + count);
}
