// Hot path: blocks of memory with several owners; bench in bench/collections.bench.ts.
//
// A collection is a tree of blocks. COPY and snapshots do not copy it: `share` makes them another owner of its root, in
// constant time. Before a tree changes a block, it asks for it with `own`. If the block has other owners, the tree gets a
// copy, and the copy becomes an owner of all blocks to which it refers. So a change copies only the path from the root to
// the changed block, and only once.
//
// Each block begins with two words:
//
//   0   number of owners
//   1   type (4 bits), details that depend on the type (4 bits), number of elements or children (24 bits)

import { Arena, UNIT_BITS, UNIT_BYTES, UNIT_MASK, UNIT_WORDS } from '@slotmesh/arena';
import type { BlockReader, BlockType } from './block-layout.ts';
import { hasReferences, referencesIn } from './references.ts';

const TYPE_BITS = 4;
const DETAIL_BITS = 4;
const COUNT_SHIFT: number = TYPE_BITS + DETAIL_BITS;
const LOW_MASK = 0xf;

/** Blocks of an {@link Arena} with a count of their owners, so that collections can share parts until one of them changes. */
export class Blocks implements BlockReader {
  readonly arena: Arena;
  /**
   * Grows and shrinks with the collections that are changed. Shared blocks count for each owner, so the difference over a change
   * is what one collection grew by.
   */
  ownedBytes = 0;
  /** The memory of all values that refer to blocks. Shared blocks count for each value. */
  valueBytes = 0;
  /** The part of {@link valueBytes} whose values belong to keys. The keyspace keeps this count. */
  keyedBytes = 0;
  /** Blocks without owners whose references have not been released yet. */
  readonly #abandoned: number[] = [];
  readonly #references: number[] = [];

  constructor(arena: Arena = new Arena()) {
    this.arena = arena;
  }

  /** Allocates a block with one owner. Its content behind the header is undefined. */
  allocate(bytes: number, type: BlockType, detail: number, count: number): number {
    const ref = this.arena.allocateAny((bytes + UNIT_BYTES - 1) >>> 3);
    const words = this.arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    words[at] = 1;
    words[at + 1] = type | (detail << TYPE_BITS) | (count << COUNT_SHIFT);
    this.ownedBytes += this.bytesAt(ref);
    return ref;
  }

  /** The memory in which a block lies. */
  words(ref: number): Int32Array {
    return this.arena.words[ref >>> UNIT_BITS];
  }

  /** The first word of a block within {@link words}. */
  first(ref: number): number {
    return (ref & UNIT_MASK) * UNIT_WORDS;
  }

  /** The same memory as {@link words}, as bytes and for unaligned access. */
  bytes(ref: number): Uint8Array {
    return this.arena.bytes[ref >>> UNIT_BITS];
  }
  view(ref: number): DataView {
    return this.arena.views[ref >>> UNIT_BITS];
  }

  /** The first byte of a block within {@link bytes}. */
  byteOffset(ref: number): number {
    return (ref & UNIT_MASK) * UNIT_BYTES;
  }

  /** The size of a block, which may be larger than was asked for. */
  bytesAt(ref: number): number {
    return this.arena.unitsAt(ref) * UNIT_BYTES;
  }

  typeOf(ref: number): BlockType {
    return (this.words(ref)[this.first(ref) + 1] & LOW_MASK) as BlockType;
  }

  /** See {@link allocate}. */
  detailOf(ref: number): number {
    return (this.words(ref)[this.first(ref) + 1] >>> TYPE_BITS) & LOW_MASK;
  }

  countOf(ref: number): number {
    return this.words(ref)[this.first(ref) + 1] >>> COUNT_SHIFT;
  }

  setDetail(ref: number, detail: number): void {
    const words = this.words(ref);
    const at = this.first(ref) + 1;
    words[at] = (words[at] & ~(LOW_MASK << TYPE_BITS)) | (detail << TYPE_BITS);
  }

  setCount(ref: number, count: number): void {
    const words = this.words(ref);
    const at = this.first(ref) + 1;
    words[at] = (words[at] & ((1 << COUNT_SHIFT) - 1)) | (count << COUNT_SHIFT);
  }

  isShared(ref: number): boolean {
    return this.words(ref)[this.first(ref)] > 1;
  }

  /** Adds an owner. */
  share(ref: number): void {
    this.words(ref)[this.first(ref)]++;
  }

  /** Removes an owner that {@link share} has added, while there are others. */
  unshare(ref: number): void {
    this.words(ref)[this.first(ref)]--;
  }

  /** Returns the block for its only owner, or a copy for the owner that asks. The caller must use the copy from then on. */
  own(ref: number): number {
    const words = this.words(ref);
    const at = this.first(ref);
    if (words[at] === 1) return ref;
    const units = this.arena.unitsAt(ref);
    const copy = this.arena.allocateAny(units);
    const target = this.words(copy);
    const to = this.first(copy);
    target.set(words.subarray(at, at + units * UNIT_WORDS), to);
    target[to] = 1;
    words[at]--;
    const references = this.#references;
    referencesIn(this, copy, references);
    for (const reference of references) this.share(reference);
    references.length = 0;
    return copy;
  }

  /**
   * Removes an owner. Without an owner the block is freed, and {@link reclaim} releases what it refers to.
   */
  release(ref: number): void {
    this.ownedBytes -= this.bytesAt(ref);
    this.#removeOwner(ref);
  }

  #removeOwner(ref: number): void {
    if (--this.words(ref)[this.first(ref)] > 0) return;
    if (hasReferences(this, ref)) this.#abandoned.push(ref);
    else this.arena.free(ref);
  }

  /**
   * Frees a block without releasing what it refers to: that has a new owner. The block must not be shared.
   */
  discard(ref: number): void {
    this.ownedBytes -= this.bytesAt(ref);
    this.arena.free(ref);
  }

  /** Whether released trees wait for {@link reclaim}. */
  get isReclaiming(): boolean {
    return this.#abandoned.length > 0;
  }

  /** Whether there are values without a key: those of snapshots, for example. */
  get hasUnkeyedValues(): boolean {
    return this.valueBytes !== this.keyedBytes;
  }

  /** Frees about `limit` blocks of released trees. Returns how many; 0 means that nothing is left to do. */
  reclaim(limit: number): number {
    const references = this.#references;
    let count = 0;
    while (count < limit) {
      const ref = this.#abandoned.pop();
      if (ref === undefined) break;
      referencesIn(this, ref, references);
      for (const reference of references) this.#removeOwner(reference);
      count += references.length + 1;
      references.length = 0;
      this.arena.free(ref);
    }
    return count;
  }
}
