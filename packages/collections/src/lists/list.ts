// Hot path: lists; bench in apps/node/bench/all-commands.
//
// A small list is one listpack in the value of its key. A large list is a tree without keys, whose leaves hold up to 8 KiB of
// elements (`list-max-listpack-size`). A larger element has a leaf of its own.
//
// One `List` works with many lists, one after the other: `open` selects one. It has a cursor, which stands between two
// elements: `next` and `previous` pass an element and show it in `element`.

import { writeBytes } from '@slotmesh/arena';
import type { Blocks } from '../blocks.ts';
import type { ByteRanges } from '../byte-ranges.ts';
import type { CollectionLimits } from '../limits.ts';
import {
  EMPTY_LISTPACK,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackCount,
  nextElement,
  previousElement,
} from '../listpack/listpack.ts';
import { spliceListpack } from '../listpack/splice.ts';
import { Tree } from '../tree/tree.ts';
import {
  beginTreeChange,
  endTreeChange,
  Form,
  formOf,
  LARGE_ENCODING,
  openTree,
  saveTree,
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from '../value.ts';
import { ListEncoding } from './encoding.ts';
import { LEAF_HEADER_BYTES, Leaf } from './leaf.ts';

/** Where the listpack begins in the value of a small list. */
const LISTPACK_AT = 1;
/** A larger listpack becomes a tree. */
const LISTPACK_BYTES_MAX = 512;
/** What `list-max-listpack-size` -1 to -5 mean: bytes of a leaf. */
const LEAF_BYTES: readonly number[] = [4096, 8192, 16_384, 32_768, 65_536];
const LEAF_BYTES_DEFAULT = 8192;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** More bytes than this are not added to a text of the size that a listpack may have. */
const OVERHEAD_BYTES_MAX = 4;

/** Reads and changes lists: one object serves all lists of a server, and one list is current at a time. */
export class List {
  /** Shows the element that was passed last: it is `element.bytes[element.start, element.end)` until the next call. */
  readonly element: Listpack = new Listpack();
  /** Where the elements begin that {@link passRun} has passed. */
  readonly run: { bytes: Uint8Array; start: number } = { bytes: NO_BYTES, start: 0 };
  /** Number of elements. */
  length = 0;

  readonly #blocks: Blocks;
  readonly #limits: CollectionLimits;
  readonly #tree: Tree;
  readonly #encoding: ListEncoding;
  #cell!: ValueCell;
  #isCompact = true;
  /** The list has been created, and not opened again since. */
  #isNew = false;
  #ownedBytes = 0;
  /** Elements that are added in one step. */
  readonly #together: Uint8Array = new Uint8Array(LISTPACK_BYTES_MAX);
  /** The elements around the cursor: one leaf, or all of a small list. */
  readonly #leaf: Leaf;
  readonly #other: Leaf;
  /** The limit of a leaf, as `list-max-listpack-size` says: its value, and the elements that it allows. */
  #size = Number.NaN;
  #countMax = 0;
  /** The cursor, as an offset in the leaf and as a position in the list. */
  #at = 0;
  #index = 0;
  /** Position behind the last element of the leaf. */
  #leafEnd = 0;
  /** The element that was passed last. */
  #passedAt = 0;
  #passedIndex = 0;

  constructor(blocks: Blocks, limits: CollectionLimits) {
    this.#blocks = blocks;
    this.#limits = limits;
    this.#tree = new Tree(blocks, 0, () => false);
    this.#encoding = new ListEncoding(blocks, this.#tree);
    this.#leaf = new Leaf(blocks);
    this.#other = new Leaf(blocks);
  }

  /** Puts an empty list into a value, and opens it. */
  create(cell: ValueCell): void {
    cell.resize(LISTPACK_AT + EMPTY_LISTPACK.length);
    cell.bytes[cell.start] = Form.listpack;
    cell.bytes.set(EMPTY_LISTPACK, cell.start + LISTPACK_AT);
    this.open(cell);
    this.#isNew = true;
  }

  open(cell: ValueCell): void {
    const { bytes, start } = cell;
    this.#isNew = false;
    if (this.#limits.listMaxListpackSize !== this.#size) this.#readLimits();
    this.#cell = cell;
    this.#isCompact = formOf(bytes, start) === Form.listpack;
    if (this.#isCompact) this.length = listpackCount(bytes, start + LISTPACK_AT);
    else {
      openTree(bytes, start, 0, this.#tree);
      this.length = this.#tree.count;
    }
  }

  // ---- reading ---------------------------------------------------------------------------------------------------

  /** Puts the cursor in front of the element at a position from 0 on, or behind the last element. */
  seek(index: number): void {
    let place = index;
    if (this.#isCompact) this.#showListpack();
    else {
      this.#tree.seekIndex(index);
      this.#leaf.open(this.#tree.leaf);
      place = this.#tree.indexInLeaf;
    }
    this.#index = index;
    this.#leafEnd = index - place + this.#leaf.count;
    this.#at = this.#leaf.offsetOf(place);
  }

  #showListpack(): void {
    const { bytes, start, end } = this.#cell;
    this.#leaf.show(bytes, start + LISTPACK_AT + LISTPACK_HEADER_BYTES, end - 1, this.length);
  }

  /** Passes the next element. Returns false if there is none. */
  next(): boolean {
    if (!this.#pass(true)) return false;
    this.element.read(this.#leaf.bytes, this.#passedAt);
    return true;
  }

  /** The element that {@link next} has passed, as a listpack has it: `encodedBytes[encodedStart, encodedEnd)`. */
  get encodedBytes(): Uint8Array {
    return this.#leaf.bytes;
  }

  get encodedStart(): number {
    return this.#passedAt;
  }

  get encodedEnd(): number {
    return this.#at;
  }

  /** Passes the previous element. Returns false if there is none. */
  previous(): boolean {
    if (!this.#pass(false)) return false;
    this.element.read(this.#leaf.bytes, this.#passedAt);
    return true;
  }

  /** Passes the first or the last element. The list must have one. */
  passEnd(atFront: boolean): void {
    this.seek(atFront ? 0 : this.length);
    if (atFront) this.next();
    else this.previous();
  }

  /** Position of the element that was passed last. */
  get position(): number {
    return this.#passedIndex;
  }

  #pass(isForward: boolean): boolean {
    const leaf = this.#leaf;
    if (isForward) {
      if (this.#at === leaf.end) {
        if (this.#isCompact || !this.#tree.next()) return false;
        leaf.open(this.#tree.leaf);
        this.#at = leaf.start;
        this.#leafEnd = this.#index + leaf.count;
      }
      this.#passedAt = this.#at;
      this.#passedIndex = this.#index++;
      this.#at = nextElement(leaf.bytes, this.#at);
      return true;
    }
    if (this.#at === leaf.start) {
      if (this.#isCompact || !this.#tree.previous()) return false;
      leaf.open(this.#tree.leaf);
      this.#at = leaf.end;
      this.#leafEnd = this.#index;
    }
    this.#at = previousElement(leaf.bytes, this.#at);
    this.#passedAt = this.#at;
    this.#passedIndex = --this.#index;
    return true;
  }

  /**
   * Passes elements that lie one behind the other, at most `limit` of them, and returns how many. They are encoded as in a
   * listpack, in `run.bytes` from `run.start` on. If they are as many as the limit, the cursor has to be put somewhere afterwards.
   */
  passRun(limit: number): number {
    const leaf = this.#leaf;
    if (this.#index === this.#leafEnd) {
      if (this.#isCompact || !this.#tree.next()) return 0;
      leaf.open(this.#tree.leaf);
      this.#at = leaf.start;
      this.#leafEnd = this.#index + leaf.count;
    }
    const count = Math.min(limit, this.#leafEnd - this.#index);
    this.run.bytes = leaf.bytes;
    this.run.start = this.#at;
    this.#index += count;
    this.#at = leaf.end;
    return count;
  }

  /** Chooses the text that {@link find} searches for. */
  searchFor(bytes: Uint8Array, start: number, end: number): void {
    this.element.encode(bytes, start, end);
  }

  /** Passes elements up to the next one that is equal, at most `limit` of them. Returns false if there is none. */
  find(isForward: boolean, limit: number): boolean {
    const { element } = this;
    for (let left = limit; left > 0; left--) {
      if (!this.#pass(isForward)) return false;
      if (element.matches(this.#leaf.bytes, this.#passedAt)) return true;
    }
    return false;
  }

  // ---- changing --------------------------------------------------------------------------------------------------
  // Afterwards the cursor has to be put somewhere, unless something else is said.

  /**
   * Adds the texts from number `first` up to `end`, one after the other, in front of all elements or behind them. So the last text
   * comes first if they are added in front.
   */
  push(atFront: boolean, texts: ByteRanges, first: number, end: number): void {
    const { buffer, starts, ends } = texts;
    let textBytes = 0;
    for (let i = first; i < end; i++) textBytes += ends[i] - starts[i];
    this.#encoding.grow(this.#cell, textBytes, this.length + end - first);
    if (this.#isCompact && this.#pushTogether(atFront, texts, first, end, textBytes)) return;
    for (let i = first; i < end; i++) {
      this.element.encode(buffer, starts[i], ends[i]);
      this.#insert(atFront ? 0 : this.length);
    }
    // Many lists are written in one piece and never grow.
    if (this.#isNew && !this.#isCompact) this.#trimEnd(atFront);
  }

  #trimEnd(atFront: boolean): void {
    const tree = this.#tree;
    const leaf = this.#leaf;
    this.#begin();
    tree.enterEnd(atFront, 0);
    leaf.open(tree.leaf);
    leaf.trim();
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    this.#end();
  }

  /** Adds texts to a small list in one step. Returns false if the list might become too large for a listpack. */
  #pushTogether(
    atFront: boolean,
    texts: ByteRanges,
    first: number,
    end: number,
    textBytes: number,
  ): boolean {
    const { buffer, starts, ends } = texts;
    const { element } = this;
    const together = this.#together;
    const count = end - first;
    this.#showListpack();
    if (!this.#hasRoom(textBytes + count * OVERHEAD_BYTES_MAX, count)) return false;
    let length = 0;
    for (let i = 0; i < count; i++) {
      const text = atFront ? end - 1 - i : first + i;
      element.encode(buffer, starts[text], ends[text]);
      writeBytes(together, length, element.encoded, 0, element.encodedLength);
      length += element.encodedLength;
    }
    const at = atFront ? this.#leaf.start : this.#leaf.end;
    this.#spliceCompact(at, at, together, length, count);
    return true;
  }

  /** Inserts an element in front of the one that was passed last, or behind it. */
  insert(isBehind: boolean, bytes: Uint8Array, start: number, end: number): void {
    this.element.encode(bytes, start, end);
    this.#encoding.grow(this.#cell, end - start, this.length + 1);
    this.#insert(this.#passedIndex + (isBehind ? 1 : 0));
  }

  /** Replaces the element that was passed last. */
  replace(bytes: Uint8Array, start: number, end: number): void {
    const { element } = this;
    const index = this.#passedIndex;
    this.#encoding.grow(this.#cell, end - start, this.length + 1);
    this.seek(index);
    this.#pass(true);
    element.encode(bytes, start, end);
    const to = nextElement(this.#leaf.bytes, this.#passedAt);
    if (this.#hasRoom(element.encodedLength - (to - this.#passedAt), 0)) {
      this.#splice(this.#passedAt, to, element.encodedLength, 0);
      this.#encoding.shrink(this.#cell, this.length);
      return;
    }
    this.#insert(index);
    this.seek(index + 1);
    this.#pass(true);
    this.remove();
  }

  /** Removes the element that was passed last. The cursor stays where it is. */
  remove(): void {
    const leaf = this.#leaf;
    const before = this.#passedAt - leaf.start;
    const index = this.#passedIndex;
    this.#splice(this.#passedAt, nextElement(leaf.bytes, this.#passedAt), 0, -1);
    const isRebuilt = !this.#isCompact && this.#tidy();
    this.#encoding.shrink(this.#cell, this.length);
    if (isRebuilt) {
      this.seek(index);
      return;
    }
    this.#at = leaf.start + before;
    this.#index = index;
  }

  /** Removes the first or the last element after {@link passEnd} has passed it. The list must have others. */
  removePassedEnd(atFront: boolean): void {
    if (this.#isCompact) {
      this.remove();
      return;
    }
    const tree = this.#tree;
    const leaf = this.#leaf;
    const length = (atFront ? this.#at : leaf.end) - this.#passedAt;
    this.#begin();
    tree.own();
    if (leaf.ref !== tree.leaf) leaf.open(tree.leaf);
    leaf.drop(atFront, length);
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    tree.resize(-1);
    if (leaf.count === 0) tree.remove();
    this.#end();
    this.#encoding.shrink(this.#cell, this.length);
  }

  /**
   * Removes elements at the front or at the end, but not all of them: then the key is to be deleted. The time does not depend on
   * how many they are.
   */
  removeEnd(atFront: boolean, count: number): void {
    this.#removeEnd(atFront, count);
    this.#encoding.shrink(this.#cell, this.length);
  }

  #removeEnd(atFront: boolean, count: number): void {
    const leaf = this.#leaf;
    const tree = this.#tree;
    const first = atFront ? 0 : this.length - count;
    if (this.#isCompact) {
      this.#showListpack();
      const middle = leaf.offsetOf(atFront ? count : first);
      if (atFront) this.#splice(leaf.start, middle, 0, -count);
      else this.#splice(middle, leaf.end, 0, -count);
      return;
    }
    this.#begin();
    // The leaf of the element that is the first or the last one afterwards.
    tree.seekIndex(atFront ? count : first - 1);
    tree.own();
    leaf.open(tree.leaf);
    const middle = leaf.offsetOf(tree.indexInLeaf + (atFront ? 0 : 1));
    const removed = atFront ? tree.indexInLeaf : leaf.count - tree.indexInLeaf - 1;
    if (removed > 0) {
      if (atFront) leaf.splice(leaf.start, middle, NO_BYTES, 0, 0, -removed);
      else leaf.splice(middle, leaf.end, NO_BYTES, 0, 0, -removed);
      if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
      tree.resize(-removed);
    }
    if (removed < count) tree.removeBeside(atFront);
    this.#end();
  }

  // ---- parts -----------------------------------------------------------------------------------------------------

  /** The length of the current leaf may change by so much. */
  #hasRoom(bytes: number, count: number): boolean {
    const { start, end, count: now, bytesMax } = this.#leaf;
    const limit = this.#isCompact ? LISTPACK_BYTES_MAX : bytesMax;
    return end - start + bytes <= limit && now + count <= this.#countMax;
  }

  /** Replaces bytes of the current leaf by the first `length` bytes of the encoded element. */
  #splice(from: number, to: number, length: number, countDifference: number): void {
    const { encoded } = this.element;
    if (this.#isCompact) {
      this.#spliceCompact(from, to, encoded, length, countDifference);
      return;
    }
    this.#begin();
    const tree = this.#tree;
    const leaf = this.#leaf;
    const [at, end] = [from - leaf.start, to - leaf.start];
    tree.own();
    leaf.open(tree.leaf);
    leaf.splice(leaf.start + at, leaf.start + end, encoded, 0, length, countDifference);
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    tree.resize(countDifference);
    this.#end();
  }

  #spliceCompact(
    from: number,
    to: number,
    inserted: Uint8Array,
    length: number,
    countDifference: number,
  ): void {
    const cell = this.#cell;
    const { start } = cell;
    spliceListpack(cell, LISTPACK_AT, from - start, to - start, inserted, length, countDifference);
    this.length += countDifference;
    this.#showListpack();
  }

  /** To be called before a tree is changed. */
  #begin(): void {
    this.#ownedBytes = beginTreeChange(this.#cell, this.#blocks);
  }

  /** To be called when a tree has been changed. */
  #end(): void {
    const { bytes, start } = this.#cell;
    endTreeChange(this.#cell, this.#blocks, this.#ownedBytes);
    saveTree(bytes, start, 0, this.#tree);
    this.length = this.#tree.count;
  }

  /** Inserts the encoded element at a position. */
  #insert(index: number): void {
    const { encodedLength } = this.element;
    if (this.#isCompact) {
      this.#showListpack();
      if (this.#hasRoom(encodedLength, 1)) {
        const at = this.#leaf.offsetOf(index);
        this.#splice(at, at, encodedLength, 1);
        return;
      }
      this.#makeTree();
    }
    this.#begin();
    if (index === 0 || index === this.length) this.#insertAtEnd(index === 0);
    else while (!this.#insertIntoLeaf(index)) this.#divide();
    this.#end();
  }

  #readLimits(): void {
    const { listMaxListpackSize: size } = this.#limits;
    const bytes =
      size < 0 ? LEAF_BYTES[Math.min(-size, LEAF_BYTES.length) - 1] : LEAF_BYTES_DEFAULT;
    this.#leaf.bytesMax = bytes - LEAF_HEADER_BYTES;
    this.#other.bytesMax = bytes - LEAF_HEADER_BYTES;
    this.#countMax = size < 0 ? Number.MAX_SAFE_INTEGER : Math.max(1, size);
    this.#encoding.bytesMax = bytes;
    this.#encoding.countMax = this.#countMax;
    this.#size = size;
  }

  /** Moves the elements of a small list to the first leaf of a tree. */
  #makeTree(): void {
    const { start, end, bytes } = this.#leaf;
    const cell = this.#cell;
    const before = this.#blocks.ownedBytes;
    this.#other.create(bytes, start, end, this.length);
    this.#tree.open(this.#other.ref, 0, this.length);
    const name = cell.bytes[cell.start] & LARGE_ENCODING;
    cell.resize(treeValueBytes(1));
    writeTreeHead(cell.bytes, cell.start, 1);
    cell.bytes[cell.start] |= name;
    endTreeChange(cell, this.#blocks, before);
    this.#isCompact = false;
  }

  /** Inserts the encoded element in front of all others, or behind them. */
  #insertAtEnd(atFront: boolean): void {
    const tree = this.#tree;
    const leaf = this.#leaf;
    tree.enterEnd(atFront, 1);
    leaf.open(tree.leaf);
    const { encoded, encodedLength } = this.element;
    if (leaf.count === 0 || this.#hasRoom(encodedLength, 1)) {
      leaf.add(atFront, encoded, encodedLength);
      if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    } else this.#addLeaf(atFront);
  }

  /** Inserts the encoded element between two others. Returns false if the leaf has to be divided first. */
  #insertIntoLeaf(index: number): boolean {
    const tree = this.#tree;
    const leaf = this.#leaf;
    tree.seekIndex(index);
    leaf.open(tree.leaf);
    let place = tree.indexInLeaf;
    let hasRoom = this.#hasRoom(this.element.encodedLength, 1);
    if (!hasRoom) {
      if (place > 0) return false;
      // Between two leaves, so that there is a previous one.
      tree.previous();
      leaf.open(tree.leaf);
      place = leaf.count;
      hasRoom = this.#hasRoom(this.element.encodedLength, 1);
    }
    tree.own();
    tree.resize(1);
    leaf.open(tree.leaf);
    if (hasRoom) this.#insertAt(leaf.offsetOf(place));
    else this.#addLeaf(false);
    return true;
  }

  /** Inserts the encoded element into the current leaf, which the tree counts already. */
  #insertAt(at: number): void {
    const tree = this.#tree;
    const leaf = this.#leaf;
    const { encoded, encodedLength } = this.element;
    leaf.splice(at, at, encoded, 0, encodedLength, 1);
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
  }

  /** Adds a leaf with the encoded element in front of the current leaf, which the tree counts already, or behind it. */
  #addLeaf(inFront: boolean): void {
    const tree = this.#tree;
    const leaf = this.#leaf;
    const { encoded, encodedLength } = this.element;
    this.#other.create(encoded, 0, encodedLength, 1);
    if (inFront) {
      // The new leaf takes the place of the current one, which then follows it.
      tree.replaceLeaf(this.#other.ref);
      tree.insertNext(leaf.ref, leaf.count);
    } else tree.insertNext(this.#other.ref, 1);
  }

  /** Moves the second half of the current leaf to a new one. */
  #divide(): void {
    const leaf = this.#leaf;
    const other = this.#other;
    const tree = this.#tree;
    tree.own();
    leaf.open(tree.leaf);
    const place = leaf.count >> 1;
    const moved = leaf.count - place;
    const middle = leaf.offsetOf(place);
    other.create(leaf.bytes, middle, leaf.end, moved);
    leaf.splice(middle, leaf.end, NO_BYTES, 0, 0, -moved);
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    tree.insertNext(other.ref, moved);
  }

  /** Removes an empty leaf, and joins a small one with the next. Returns whether it has changed the tree. */
  #tidy(): boolean {
    const leaf = this.#leaf;
    const tree = this.#tree;
    if (leaf.count === 0) {
      if (tree.depth === 0) return false;
      this.#begin();
      tree.remove();
      this.#end();
      return true;
    }
    const length = leaf.end - leaf.start;
    const next = length < leaf.bytesMax / 4 ? tree.nextSibling() : 0;
    if (next === 0) return false;
    const other = this.#other;
    other.open(next);
    const isSmall = length + other.end - other.start <= leaf.bytesMax / 2;
    if (!isSmall || leaf.count + other.count > this.#countMax) return false;
    this.#begin();
    leaf.splice(leaf.end, leaf.end, other.bytes, other.start, other.end, other.count);
    if (leaf.ref !== tree.leaf) tree.replaceLeaf(leaf.ref);
    tree.joinNext();
    this.#end();
    return true;
  }
}
