// Hot path: changes the nodes of a stream (node-layout.ts); bench in apps/node/bench/all-commands.

import { sameBytes, writeBytes } from '@slotmesh/arena';
import { BlockType } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import type { ByteRanges } from '../byte-ranges.ts';
import {
  ELEMENT_OVERHEAD_MAX,
  LISTPACK_END,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackBytes,
  listpackCount,
  nextElement,
  writeListpackHeader,
} from '../listpack/listpack.ts';
import type { Tree } from '../tree/tree.ts';
import type { Int64 } from './int64.ts';
import { BOOKMARK_WORD, EntryFlag, NODE_ID_WORD, NODE_LISTPACK_BYTE } from './node-layout.ts';
import type { NodeReader } from './node-reader.ts';
import type { StreamId } from './stream-id.ts';

const END_BYTES = 1;
/** A node that grows gets half as many bytes more than it needs, and loses them when it is full. */
const SPARE_SHIFT = 1;
/** Integers up to this are one byte, and one byte for its length. */
const TINY_MAX = 0x7f;
const TINY_BYTES = 2;
/** Elements of an entry that are neither fields nor values. */
const ENTRY_ELEMENTS = 5;
/** Elements of a node without entries that are no fields. */
const NODE_ELEMENTS = 4;

/** Changes the current leaf of a tree, which must be owned. */
export class NodeWriter {
  readonly #blocks: Blocks;
  readonly #tree: Tree;
  readonly #reader: NodeReader;
  readonly #listpack: Listpack = new Listpack();
  readonly #counts: Uint8Array = new Uint8Array(2 * ELEMENT_OVERHEAD_MAX);

  /** `reader` shows the leaf that was opened last. */
  constructor(blocks: Blocks, tree: Tree, reader: NodeReader) {
    this.#blocks = blocks;
    this.#tree = tree;
    this.#reader = reader;
  }

  // ---- nodes -----------------------------------------------------------------------------------------------------

  /** Creates a leaf for streams without entries. */
  createEmpty(): number {
    const ref = this.#allocate(LISTPACK_HEADER_BYTES);
    writeListpackHeader(this.#blocks.bytes(ref), this.#listpackOf(ref), 0, 0);
    return ref;
  }

  /**
   * Creates a node with one entry. Its fields and values are the ranges from `from` up to `to`, in turn. `length`: how long its listpack will
   * probably become, 0 = unknown.
   */
  create(id: StreamId, ranges: ByteRanges, from: number, to: number, length: number): number {
    const { buffer, starts, ends } = ranges;
    let room = LISTPACK_HEADER_BYTES + NODE_ELEMENTS * ELEMENT_OVERHEAD_MAX + END_BYTES;
    for (let i = from; i < to; i += 2) room += ends[i] - starts[i] + ELEMENT_OVERHEAD_MAX;
    const ref = this.#allocate(Math.max(room + entryRoom(ranges, from, to), length));
    id.writeWords(this.#blocks.words(ref), this.#blocks.first(ref) + NODE_ID_WORD);
    const bytes = this.#blocks.bytes(ref);
    const start = this.#listpackOf(ref);
    const fieldCount = (to - from) / 2;
    const listpack = this.#listpack;
    let at = listpack.writeInteger(bytes, start + LISTPACK_HEADER_BYTES, 1);
    at = listpack.writeInteger(bytes, at, 0);
    at = listpack.writeInteger(bytes, at, fieldCount);
    for (let i = from; i < to; i += 2) {
      at = listpack.writeText(bytes, at, buffer, starts[i], ends[i]);
    }
    at = listpack.writeInteger(bytes, at, 0);
    at = this.#writeEntry(bytes, at, true, 0, 0, ranges, from, to);
    bytes[at] = LISTPACK_END;
    const count = NODE_ELEMENTS + fieldCount + elementsOf(true, fieldCount);
    writeListpackHeader(bytes, start, at + END_BYTES - start, count);
    return ref;
  }

  /** Creates a node from a listpack. */
  copy(id: StreamId, bytes: Uint8Array, start: number, end: number): number {
    const ref = this.#allocate(end - start);
    id.writeWords(this.#blocks.words(ref), this.#blocks.first(ref) + NODE_ID_WORD);
    writeBytes(this.#blocks.bytes(ref), this.#listpackOf(ref), bytes, start, end);
    return ref;
  }

  #allocate(listpackLength: number): number {
    const blocks = this.#blocks;
    const ref = blocks.allocate(NODE_LISTPACK_BYTE + listpackLength, BlockType.listpack, 0, 0);
    this.#removeBookmark(ref);
    return ref;
  }

  #removeBookmark(ref: number): void {
    this.#blocks.words(ref)[this.#blocks.first(ref) + BOOKMARK_WORD] = 0;
  }

  /** Where the listpack of a node begins. */
  #listpackOf(ref: number): number {
    return this.#blocks.byteOffset(ref) + NODE_LISTPACK_BYTE;
  }

  /** No more entries will be added to the leaf: it gives up its free room. Returns the length of its listpack. */
  seal(): number {
    const blocks = this.#blocks;
    const { leaf } = this.#tree;
    const length = listpackBytes(blocks.bytes(leaf), this.#listpackOf(leaf));
    const needed = NODE_LISTPACK_BYTE + length;
    if (blocks.bytesAt(leaf) - needed > needed >> 4) this.#move(needed);
    return length;
  }

  /** Moves the leaf to a block of so many bytes. */
  #move(length: number): void {
    const blocks = this.#blocks;
    const { leaf } = this.#tree;
    const ref = this.#allocate(length - NODE_LISTPACK_BYTE);
    const from = blocks.byteOffset(leaf) + NODE_ID_WORD * 4;
    const end = blocks.byteOffset(leaf) + Math.min(blocks.bytesAt(leaf), length);
    const to = blocks.byteOffset(ref) + NODE_ID_WORD * 4;
    writeBytes(blocks.bytes(ref), to, blocks.bytes(leaf), from, end);
    blocks.discard(leaf);
    this.#tree.replaceLeaf(ref);
  }

  /** Provides room for so many more bytes in the leaf, whose listpack has `length` bytes. */
  #reserve(length: number, more: number): void {
    const needed = NODE_LISTPACK_BYTE + length + more;
    if (needed > this.#blocks.bytesAt(this.#tree.leaf))
      this.#move(needed + (needed >> SPARE_SHIFT));
  }

  // ---- entries ---------------------------------------------------------------------------------------------------

  /** Appends an entry to the leaf. The reader must show the leaf; afterwards it has to be opened again. */
  append(id: StreamId, ranges: ByteRanges, from: number, to: number): void {
    const { nodeId, liveCount, deletedCount } = this.#reader;
    const hasNodeFields = this.#hasNodeFields(ranges, from, to);
    const ms = id.msSince(nodeId);
    const seq = id.seqSince(nodeId);
    this.setCounts(liveCount + 1, deletedCount);
    const tree = this.#tree;
    const length = listpackBytes(this.#blocks.bytes(tree.leaf), this.#listpackOf(tree.leaf));
    this.#reserve(length, entryRoom(ranges, from, to));
    const bytes = this.#blocks.bytes(tree.leaf);
    const start = this.#listpackOf(tree.leaf);
    const at = start + length - END_BYTES;
    const end = this.#writeEntry(bytes, at, hasNodeFields, ms, seq, ranges, from, to);
    bytes[end] = LISTPACK_END;
    const count = listpackCount(bytes, start) + elementsOf(hasNodeFields, (to - from) / 2);
    writeListpackHeader(bytes, start, end + END_BYTES - start, count);
  }

  #writeEntry(
    bytes: Uint8Array,
    start: number,
    hasNodeFields: boolean,
    ms: Int64,
    seq: Int64,
    { buffer, starts, ends }: ByteRanges,
    from: number,
    to: number,
  ): number {
    const listpack = this.#listpack;
    const fieldCount = (to - from) / 2;
    let at = listpack.writeInteger(bytes, start, hasNodeFields ? EntryFlag.sameFields : 0);
    at = listpack.writeInteger(bytes, at, ms);
    at = listpack.writeInteger(bytes, at, seq);
    if (!hasNodeFields) at = listpack.writeInteger(bytes, at, fieldCount);
    for (let i = from; i < to; i += 2) {
      if (!hasNodeFields) at = listpack.writeText(bytes, at, buffer, starts[i], ends[i]);
      at = listpack.writeText(bytes, at, buffer, starts[i + 1], ends[i + 1]);
    }
    // Without itself.
    return listpack.writeInteger(bytes, at, elementsOf(hasNodeFields, fieldCount) - 1);
  }

  /** Whether the fields of a new entry are those of the node. */
  #hasNodeFields({ buffer, starts, ends }: ByteRanges, from: number, to: number): boolean {
    const { bytes, nodeFieldCount, nodeFields } = this.#reader;
    const listpack = this.#listpack;
    if (to - from !== 2 * nodeFieldCount) return false;
    let at = nodeFields;
    for (let i = from; i < to; i += 2) {
      const next = listpack.read(bytes, at);
      if (listpack.end - listpack.start !== ends[i] - starts[i]) return false;
      if (!sameBytes(listpack.bytes, listpack.start, buffer, starts[i], ends[i])) return false;
      at = next;
    }
    return true;
  }

  /** Marks the entry as deleted that begins so many bytes behind the beginning of the leaf's listpack. */
  markDeleted(entry: number): void {
    const { leaf } = this.#tree;
    this.#blocks.bytes(leaf)[this.#listpackOf(leaf) + entry] |= EntryFlag.deleted;
  }

  /** Sets how many entries of the leaf are live, and how many are deleted. */
  setCounts(live: number, deleted: number): void {
    const { leaf } = this.#tree;
    const bytes = this.#blocks.bytes(leaf);
    const at = this.#listpackOf(leaf) + LISTPACK_HEADER_BYTES;
    const areTiny = bytes[at] <= TINY_MAX && bytes[at + TINY_BYTES] <= TINY_MAX;
    if (areTiny && live <= TINY_MAX && deleted <= TINY_MAX) {
      bytes[at] = live;
      bytes[at + TINY_BYTES] = deleted;
    } else this.#rewriteCounts(live, deleted);
  }

  /** As {@link setCounts}, for larger numbers. If their length changes, the entries move. */
  #rewriteCounts(live: number, deleted: number): void {
    const blocks = this.#blocks;
    const tree = this.#tree;
    const counts = this.#counts;
    const added = this.#listpack.writeInteger(
      counts,
      this.#listpack.writeInteger(counts, 0, live),
      deleted,
    );
    const length = listpackBytes(blocks.bytes(tree.leaf), this.#listpackOf(tree.leaf));
    this.#reserve(length, added);
    const bytes = blocks.bytes(tree.leaf);
    const start = this.#listpackOf(tree.leaf);
    const at = start + LISTPACK_HEADER_BYTES;
    const end = nextElement(bytes, nextElement(bytes, at));
    if (at + added !== end) {
      bytes.copyWithin(at + added, end, start + length);
      writeListpackHeader(bytes, start, at + added - end + length, listpackCount(bytes, start));
      this.#removeBookmark(tree.leaf);
    }
    writeBytes(bytes, at, counts, 0, added);
  }
}

/** Elements of an entry, with the one that has their number. */
function elementsOf(hasNodeFields: boolean, fieldCount: number): number {
  return hasNodeFields ? fieldCount + ENTRY_ELEMENTS - 1 : 2 * fieldCount + ENTRY_ELEMENTS;
}

/** An entry needs at most so many bytes. */
function entryRoom({ starts, ends }: ByteRanges, from: number, to: number): number {
  let bytes = (to - from + ENTRY_ELEMENTS) * ELEMENT_OVERHEAD_MAX;
  for (let i = from; i < to; i++) bytes += ends[i] - starts[i];
  return bytes;
}
