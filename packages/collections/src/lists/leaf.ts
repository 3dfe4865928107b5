// Hot path: elements of a list that lie one behind the other; bench in apps/node/bench/all-commands.
//
// A small list is one listpack. A large one has leaves, which are blocks with elements in the encoding of listpacks. To insert
// at the front of a listpack moves all its elements. A leaf may have free space on both sides of them:
//
//   2   where the elements begin, in bytes from the start of the block
//   3   where they end
//   4   free space, elements, free space

import { writeBytes } from '@slotmesh/arena';
import { BlockType } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import { nextElement, previousElement } from '../listpack/listpack.ts';
import { moveBytes } from '../listpack/splice.ts';

const START_WORD = 2;
const END_WORD = 3;
const WORD_BYTES = 4;
export const LEAF_HEADER_BYTES = 16;
/** A leaf that grows gets free space for an eighth of its elements, and at least this much. */
const SPACE_BYTES_MIN = 48;
/** A leaf of which less than a quarter is in use moves to a smaller block, unless it is small already. */
const SHRINKING_BYTES_MIN = 512;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Bytes of the elements of a leaf. */
export function leafBytes(blocks: Blocks, ref: number): number {
  const words = blocks.words(ref);
  const first = blocks.first(ref);
  return words[first + END_WORD] - words[first + START_WORD];
}

export class Leaf {
  /** The block; 0 for a listpack. */
  ref = 0;
  /** The elements lie in `bytes[start, end)`. */
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;
  /** Number of elements. */
  count = 0;
  /** Up to this many bytes of elements a leaf gets free space. */
  bytesMax = 0;

  readonly #blocks: Blocks;

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
  }

  /** Opens the block of a leaf. */
  open(ref: number): void {
    const blocks = this.#blocks;
    const words = blocks.words(ref);
    const first = blocks.first(ref);
    const offset = first * WORD_BYTES;
    this.ref = ref;
    this.bytes = blocks.bytes(ref);
    this.start = offset + words[first + START_WORD];
    this.end = offset + words[first + END_WORD];
    this.count = blocks.countOf(ref);
  }

  /** Shows elements that are no leaf, to read them. */
  show(bytes: Uint8Array, start: number, end: number, count: number): void {
    this.ref = 0;
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    this.count = count;
  }

  /** Creates a leaf with copies of elements. */
  create(bytes: Uint8Array, start: number, end: number, count: number): void {
    this.show(bytes, start, end, count);
    this.#move(0, false);
  }

  /** Where an element begins, by its position from 0 on; for {@link count} it is the end. */
  offsetOf(place: number): number {
    const { bytes, count } = this;
    let at: number;
    if (place <= count >> 1) {
      at = this.start;
      for (let i = place; i > 0; i--) at = nextElement(bytes, at);
    } else {
      at = this.end;
      for (let i = count - place; i > 0; i--) at = previousElement(bytes, at);
    }
    return at;
  }

  /**
   * Replaces `bytes[from, to)` by the bytes of other elements, and moves what is in front of them or behind them, whichever is
   * shorter. `countDifference`: how many elements more there are then. The leaf may lie in another block afterwards.
   */
  splice(
    from: number,
    to: number,
    inserted: Uint8Array,
    insertedStart: number,
    insertedEnd: number,
    countDifference: number,
  ): void {
    const difference = insertedEnd - insertedStart - (to - from);
    const before = from - this.start;
    const behind = this.end - to;
    const movesFront = before < behind;
    if (difference > (movesFront ? this.#spaceInFront : this.#spaceBehind)) {
      this.#makeRoom(difference, movesFront);
    }
    const { bytes, start, end } = this;
    if (movesFront) {
      this.start = start - difference;
      if (before > 0) moveBytes(bytes, this.start, start, start + before);
    } else {
      this.end = end + difference;
      if (behind > 0) moveBytes(bytes, this.end - behind, end - behind, end);
    }
    writeBytes(bytes, this.start + before, inserted, insertedStart, insertedEnd);
    this.count += countDifference;
    if (difference < 0) this.#shrink();
    this.#save();
  }

  /** Adds an encoded element in front of all others or behind them. The leaf may lie in another block afterwards. */
  add(atFront: boolean, encoded: Uint8Array, length: number): void {
    if (length > (atFront ? this.#spaceInFront : this.#spaceBehind)) {
      this.#makeRoom(length, atFront);
    }
    let at = this.end;
    if (atFront) {
      this.start -= length;
      at = this.start;
    } else this.end += length;
    writeBytes(this.bytes, at, encoded, 0, length);
    this.count++;
    this.#save();
  }

  /** Removes the first or the last element, which has so many bytes. The leaf may lie in another block afterwards. */
  drop(atFront: boolean, length: number): void {
    if (atFront) this.start += length;
    else this.end -= length;
    this.count--;
    this.#shrink();
    this.#save();
  }

  get #spaceInFront(): number {
    return this.start - this.#blocks.byteOffset(this.ref) - LEAF_HEADER_BYTES;
  }

  get #spaceBehind(): number {
    return this.#blocks.byteOffset(this.ref) + this.#blocks.bytesAt(this.ref) - this.end;
  }

  /** Half of the free space moves to the side where it is needed. If it is too small, the leaf moves to a larger block. */
  #makeRoom(needed: number, inFront: boolean): void {
    const free = this.#spaceInFront + this.#spaceBehind;
    if (free < needed) {
      this.#move(needed, inFront);
      return;
    }
    const wanted = Math.max(needed, free >> 1);
    const { start, end } = this;
    this.start = this.#blocks.byteOffset(this.ref) + LEAF_HEADER_BYTES;
    this.start += inFront ? wanted : free - wanted;
    this.end = this.start + end - start;
    moveBytes(this.bytes, this.start, start, end);
  }

  /** Gives up free space, because probably nothing will be added. */
  trim(): void {
    if (this.#spaceInFront + this.#spaceBehind >= SPACE_BYTES_MIN) this.#move(0, false, false);
  }

  #shrink(): void {
    const size = this.#blocks.bytesAt(this.ref);
    const used = LEAF_HEADER_BYTES + this.end - this.start;
    if (size >= SHRINKING_BYTES_MIN && used < size / 4) this.#move(0, false);
  }

  /** Moves the elements to a new block that has free space in front of them or behind them, and room for `needed` more bytes. */
  #move(needed: number, inFront: boolean, getsSpace = true): void {
    const blocks = this.#blocks;
    const { ref: old, bytes, start, end, count } = this;
    const length = end - start + needed;
    const space = getsSpace ? Math.max(length >> 3, SPACE_BYTES_MIN) : 0;
    const size = LEAF_HEADER_BYTES + Math.max(length, Math.min(length + space, this.bytesMax));
    const ref = blocks.allocate(size, BlockType.listpack, 0, count);
    this.ref = ref;
    this.bytes = blocks.bytes(ref);
    this.start = blocks.byteOffset(ref) + LEAF_HEADER_BYTES;
    if (inFront) this.start = blocks.byteOffset(ref) + blocks.bytesAt(ref) - (end - start);
    this.end = this.start + end - start;
    writeBytes(this.bytes, this.start, bytes, start, end);
    if (old !== 0) blocks.discard(old);
    this.#save();
  }

  #save(): void {
    const blocks = this.#blocks;
    const { ref } = this;
    const words = blocks.words(ref);
    const first = blocks.first(ref);
    const offset = first * WORD_BYTES;
    words[first + START_WORD] = this.start - offset;
    words[first + END_WORD] = this.end - offset;
    blocks.setCount(ref, this.count);
  }
}
