// Hot path: reads and writes one page (page-layout.ts) at a time; bench in bench/collections.bench.ts.

import { viewOf, writeBytes, writeWords } from '@slotmesh/arena';
import { BlockType, HEADER_WORDS } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import { searchHash, searchKey } from '../tree/hash-search.ts';
import {
  CELLS_WORD,
  DISTANCE_MASK,
  GAPS_WORD,
  HAS_REFERENCES,
  KEY_WORDS_SHIFT,
  LARGE,
  NAME_SHIFT,
  REFERENCE_BYTES,
  readReference,
  USED_WORD,
} from './page-layout.ts';

const WORD_BYTES = 4;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** A page is divided above this size. */
export const PAGE_BYTES_MAX = 4096;
/** A page that grows or shrinks gets an eighth more than it needs. */
const SPARE_SHIFT = 3;
/** An element with more bytes has a block of its own. */
const ELEMENT_BYTES_MAX = 1024;
const LENGTH_BYTES = 2;
/** Before the name in the block of a large element: the lengths of the name and of the value. */
const LARGE_HEADER_WORDS: number = HEADER_WORDS + 2;

/** The form of all pages of one tree. */
export interface PageForm {
  /** Words per key. Keys of one word are found fastest if they are hashes, because their place is estimated. */
  readonly keyWords: number;
  /** Bytes per value, or null if values differ in length. */
  readonly valueBytes: number | null;
}

/** A name and a value as ranges of buffers. */
export interface Element {
  readonly nameBytes: Uint8Array;
  readonly nameStart: number;
  readonly nameEnd: number;
  readonly valueBytes: Uint8Array;
  readonly valueStart: number;
  readonly valueEnd: number;
}

export class Page implements Element {
  ref = 0;
  count = 0;
  /** Whether the last {@link search} has found an element. */
  isFound = false;

  /** The element that {@link show} read. */
  nameBytes: Uint8Array = NO_BYTES;
  nameStart = 0;
  nameEnd = 0;
  valueBytes: Uint8Array = NO_BYTES;
  valueStart = 0;
  valueEnd = 0;

  readonly #blocks: Blocks;
  readonly #form: PageForm;
  readonly #cellWords: number;
  #words: Int32Array = new Int32Array(0);
  /** The first word of the block, and the byte behind it. */
  #base = 0;
  #end = 0;
  /** The block in which the shown element lies. */
  #nameRef = 0;

  constructor(blocks: Blocks, form: PageForm) {
    this.#blocks = blocks;
    this.#form = form;
    this.#cellWords = form.keyWords + 1;
  }

  /** A caller that knows the number of elements saves a look at the header, which may have to come from memory. */
  open(ref: number, count: number = this.#blocks.countOf(ref)): void {
    this.ref = ref;
    this.count = count;
    this.#words = this.#blocks.words(ref);
    this.#base = this.#blocks.first(ref);
    this.#end = this.#base * WORD_BYTES + this.#blocks.bytesAt(ref);
  }

  /** Creates and opens a page without elements. */
  create(bytes: number): void {
    const detail = this.#form.keyWords << KEY_WORDS_SHIFT;
    const ref = this.#blocks.allocate(bytes, BlockType.page, detail, 0);
    this.open(ref);
    this.#words[this.#base + USED_WORD] = 0;
    this.#words[this.#base + GAPS_WORD] = 0;
  }

  // ---- reading ---------------------------------------------------------------------------------------------------

  /** Bytes that the elements and their cells need. */
  get usedBytes(): number {
    const words = this.#words;
    const base = this.#base;
    const cells = (CELLS_WORD + this.count * this.#cellWords) * WORD_BYTES;
    return cells + words[base + USED_WORD] - words[base + GAPS_WORD];
  }

  /** Word `word` of the key of element `i`. */
  keyWord(i: number, word: number): number {
    return this.#words[this.#cell(i) + word];
  }

  /** Reads the name and the value of an element. */
  show(i: number): void {
    const blocks = this.#blocks;
    const place = this.#place(i);
    const nameLength = place >>> NAME_SHIFT;
    if (nameLength === LARGE) {
      this.#showLarge(readReference(blocks, this.ref, place));
      return;
    }
    const { valueBytes } = this.#form;
    const bytes = blocks.bytes(this.ref);
    let at = this.#byteAt(place);
    let valueLength = valueBytes ?? 0;
    if (valueBytes === null) {
      valueLength = bytes[at] | (bytes[at + 1] << 8);
      at += LENGTH_BYTES;
    }
    this.#nameRef = this.ref;
    this.nameBytes = bytes;
    this.valueBytes = bytes;
    this.nameStart = at;
    this.nameEnd = at + nameLength;
    this.valueStart = this.nameEnd;
    this.valueEnd = this.nameEnd + valueLength;
  }

  /** The memory of the shown name and value. @internal */
  get view(): DataView {
    return this.#blocks.view(this.#nameRef);
  }

  #showLarge(ref: number): void {
    const blocks = this.#blocks;
    const words = blocks.words(ref);
    const first = blocks.first(ref);
    this.#nameRef = ref;
    this.nameBytes = blocks.bytes(ref);
    this.valueBytes = this.nameBytes;
    this.nameStart = (first + LARGE_HEADER_WORDS) * WORD_BYTES;
    this.nameEnd = this.nameStart + words[first + HEADER_WORDS];
    this.valueStart = this.nameEnd;
    this.valueEnd = this.nameEnd + words[first + HEADER_WORDS + 1];
  }

  /**
   * The position of the first element that does not come before a key and a name. {@link isFound} says whether it is equal to
   * them. `estimate` says where a hash probably is, from 0 to 1.
   */
  search(key: Int32Array, estimate: number, name: Uint8Array, start: number, end: number): number {
    return this.#searchName(this.#searchKey(key, estimate), key, name, start, end);
  }

  #searchKey(key: Int32Array, estimate: number): number {
    const cells = this.#base + CELLS_WORD;
    return key.length === 1
      ? searchHash(this.#words, cells, this.#cellWords, this.count, key[0], estimate)
      : searchKey(this.#words, cells, this.#cellWords, this.count, key);
  }

  /** The elements before `from` have smaller keys. */
  #searchName(from: number, key: Int32Array, name: Uint8Array, start: number, end: number): number {
    let low = from;
    let high = this.count;
    this.isFound = false;
    // Most keys occur once, so this looks at the first element first.
    for (let middle = low; low < high; middle = (low + high) >>> 1) {
      const order = this.compare(middle, key, name, start, end);
      if (order === 0) {
        this.isFound = true;
        return middle;
      }
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * As {@link search}, for an element that is in the page. If no other one has its key, the name is not compared, which may have to come from
   * memory.
   */
  searchExisting(
    key: Int32Array,
    estimate: number,
    name: Uint8Array,
    start: number,
    end: number,
  ): number {
    const place = this.#searchKey(key, estimate);
    this.isFound = true;
    return this.#isOnly(place, key) ? place : this.#searchName(place, key, name, start, end);
  }

  /** Whether element `i` has a key, and the next one has another. */
  #isOnly(i: number, key: Int32Array): boolean {
    if (i + 1 >= this.count) return false;
    const words = this.#words;
    const cell = this.#cell(i);
    const next = cell + this.#cellWords;
    let isOther = false;
    for (let k = 0; k < key.length; k++) {
      if (words[cell + k] !== key[k]) return false;
      isOther ||= words[next + k] !== key[k];
    }
    return isOther;
  }

  /**
   * Compares an element with a key and a name: negative if the element comes first, 0 if they are equal. Keys are compared word
   * by word, names byte by byte.
   */
  compare(i: number, key: Int32Array, name: Uint8Array, start: number, end: number): number {
    const words = this.#words;
    const cell = this.#cell(i);
    for (let k = 0; k < key.length; k++) {
      if (words[cell + k] !== key[k]) return words[cell + k] < key[k] ? -1 : 1;
    }
    return this.#compareName(i, name, start, end);
  }

  #compareName(i: number, name: Uint8Array, start: number, end: number): number {
    this.show(i);
    const { nameBytes, nameStart, nameEnd } = this;
    const length = Math.min(nameEnd - nameStart, end - start);
    let j = 0;
    if (length >= WORD_BYTES) {
      const { view } = this;
      const other = viewOf(name);
      // The last word may overlap the one before it.
      const last = length - WORD_BYTES;
      while (view.getInt32(nameStart + j, true) === other.getInt32(start + j, true)) {
        if (j === last) return nameEnd - nameStart - (end - start);
        j = Math.min(j + WORD_BYTES, last);
      }
    }
    for (; j < length; j++) {
      const difference = nameBytes[nameStart + j] - name[start + j];
      if (difference !== 0) return difference;
    }
    return nameEnd - nameStart - (end - start);
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  /**
   * Inserts an element before element `i`. Returns false, without a change, if the page is full: then {@link divide} it. The page
   * may move to a larger block. The element's bytes must not lie in the page.
   */
  insert(i: number, key: Int32Array, element: Element): boolean {
    const { nameStart, nameEnd, valueStart, valueEnd } = element;
    const isLarge = nameEnd - nameStart + valueEnd - valueStart > ELEMENT_BYTES_MAX;
    const size = isLarge ? REFERENCE_BYTES : this.#inlineBytes(element);
    if (!this.#makeRoom(size + this.#cellWords * WORD_BYTES)) return false;
    const place = isLarge ? this.#addLarge(element) : this.#add(size, element);
    const words = this.#words;
    const cell = this.#cell(i);
    if (i < this.count) words.copyWithin(cell + this.#cellWords, cell, this.#cell(this.count));
    for (let k = 0; k < key.length; k++) words[cell + k] = key[k];
    words[cell + key.length] = place;
    this.#setCount(this.count + 1);
    return true;
  }

  remove(i: number): void {
    this.#release(this.#place(i));
    const words = this.#words;
    const cell = this.#cell(i);
    const behind = cell + this.#cellWords;
    if (i < this.count - 1) words.copyWithin(cell, behind, this.#cell(this.count));
    this.#setCount(this.count - 1);
  }

  /** Removes the elements from `from` up to `to` for which `isRemoved` holds. It must not read other elements. @internal */
  removeIf(from: number, to: number, isRemoved: (page: Page, i: number) => boolean): void {
    const words = this.#words;
    let kept = from;
    for (let i = from; i < to; i++) {
      if (isRemoved(this, i)) {
        this.#release(this.#place(i));
        continue;
      }
      const source = this.#cell(i);
      const target = this.#cell(kept++);
      for (let k = 0; k < this.#cellWords; k++) words[target + k] = words[source + k];
    }
    words.copyWithin(this.#cell(kept), this.#cell(to), this.#cell(this.count));
    this.#setCount(this.count - (to - kept));
  }

  #release(place: number): void {
    const isLarge = place >>> NAME_SHIFT === LARGE;
    if (isLarge) this.#blocks.release(readReference(this.#blocks, this.ref, place));
    this.#words[this.#base + GAPS_WORD] += this.#sizeAt(place);
  }

  /**
   * Moves element `i` to where another key and its name belong. Returns false, without a change, if that may be in another page. Not for
   * hashes, which never change.
   */
  move(i: number, key: Int32Array, name: Uint8Array, start: number, end: number): boolean {
    const place = this.search(key, 0, name, start, end);
    if (place === 0 || place === this.count) return false;
    const words = this.#words;
    const cellWords = this.#cellWords;
    const from = this.#cell(i);
    const element = words[from + cellWords - 1];
    // The elements between the two places move by one.
    const to = this.#cell(place > i ? place - 1 : place);
    if (place > i) words.copyWithin(from, from + cellWords, this.#cell(place));
    else words.copyWithin(to + cellWords, to, from);
    for (let k = 0; k < key.length; k++) words[to + k] = key[k];
    words[to + cellWords - 1] = element;
    return true;
  }

  /** Writes another value over that of element `i`. Returns false, without a change, if it has another length. */
  overwrite(i: number, { valueBytes, valueStart, valueEnd }: Element): boolean {
    this.show(i);
    if (this.valueEnd - this.valueStart !== valueEnd - valueStart) return false;
    if (this.#place(i) >>> NAME_SHIFT === LARGE) return false;
    writeBytes(this.valueBytes, this.valueStart, valueBytes, valueStart, valueEnd);
    return true;
  }

  /** Copies the elements from `i` up to `end` behind the elements of this page. Returns false if they do not fit. */
  append(from: Page, i: number, end: number): boolean {
    let bytes = 0;
    for (let j = i; j < end; j++) {
      bytes += this.#cellWords * WORD_BYTES + from.#sizeAt(from.#place(j));
    }
    if (!this.#makeRoom(bytes)) return false;
    const blocks = this.#blocks;
    const first = this.count;
    this.#words.set(from.#words.subarray(from.#cell(i), from.#cell(end)), this.#cell(first));
    this.#setCount(first + end - i);
    this.#copyPacked(from.ref, first);
    if ((blocks.detailOf(from.ref) & HAS_REFERENCES) === 0) return true;
    for (let j = first; j < this.count; j++) {
      if (this.#place(j) >>> NAME_SHIFT !== LARGE) continue;
      blocks.share(readReference(blocks, this.ref, this.#place(j)));
      blocks.setDetail(this.ref, blocks.detailOf(this.ref) | HAS_REFERENCES);
    }
    return true;
  }

  /** Removes the elements from `i` on, whose copies have other owners. */
  truncate(i: number): void {
    for (let j = i; j < this.count; j++) {
      const place = this.#place(j);
      this.#words[this.#base + GAPS_WORD] += this.#sizeAt(place);
      if (place >>> NAME_SHIFT === LARGE) {
        this.#blocks.unshare(readReference(this.#blocks, this.ref, place));
      }
    }
    this.#setCount(i);
  }

  /** Bytes of the page's block. */
  get blockBytes(): number {
    return this.#end - this.#base * WORD_BYTES;
  }

  /** Moves the page to a smaller block. `isFull`: no elements will be added. */
  shrink(isFull: boolean): void {
    const { usedBytes } = this;
    this.#rebuild(isFull ? usedBytes : usedBytes + (usedBytes >> SPARE_SHIFT));
  }

  // ---- parts -----------------------------------------------------------------------------------------------------

  #cell(i: number): number {
    return (this.#base + CELLS_WORD + Math.imul(i, this.#cellWords)) | 0;
  }

  #place(i: number): number {
    return this.#words[(this.#cell(i) + this.#cellWords - 1) | 0];
  }

  #byteAt(place: number): number {
    return (this.#end - (place & DISTANCE_MASK)) | 0;
  }

  #setCount(count: number): void {
    this.count = count;
    this.#blocks.setCount(this.ref, count);
  }

  /** Bytes that an element uses at the end of the block. */
  #sizeAt(place: number): number {
    return this.#sizeIn(this.#blocks.bytes(this.ref), this.#byteAt(place), place);
  }

  /** Like {@link #sizeAt}, for an element that lies at an offset of any buffer. */
  #sizeIn(bytes: Uint8Array, at: number, place: number): number {
    const nameLength = place >>> NAME_SHIFT;
    if (nameLength === LARGE) return REFERENCE_BYTES;
    const { valueBytes } = this.#form;
    if (valueBytes !== null) return nameLength + valueBytes;
    return LENGTH_BYTES + nameLength + (bytes[at] | (bytes[at + 1] << 8));
  }

  #inlineBytes({ nameStart, nameEnd, valueStart, valueEnd }: Element): number {
    const length = this.#form.valueBytes === null ? LENGTH_BYTES : 0;
    return length + nameEnd - nameStart + valueEnd - valueStart;
  }

  /** Takes bytes from the free room, which has them, and returns their distance from the end of the block. */
  #take(size: number): number {
    const distance = this.#words[this.#base + USED_WORD] + size;
    this.#words[this.#base + USED_WORD] = distance;
    return distance;
  }

  #add(size: number, element: Element): number {
    const { nameBytes, nameStart, nameEnd, valueBytes, valueStart, valueEnd } = element;
    const place = this.#take(size) | ((nameEnd - nameStart) << NAME_SHIFT);
    const target = this.#blocks.bytes(this.ref);
    let at = this.#byteAt(place);
    if (this.#form.valueBytes === null) {
      const length = valueEnd - valueStart;
      target[at] = length;
      target[at + 1] = length >>> 8;
      at += LENGTH_BYTES;
    }
    writeBytes(target, at, nameBytes, nameStart, nameEnd);
    writeBytes(target, at + nameEnd - nameStart, valueBytes, valueStart, valueEnd);
    return place;
  }

  #addLarge(element: Element): number {
    const { nameBytes, nameStart, nameEnd, valueBytes, valueStart, valueEnd } = element;
    const blocks = this.#blocks;
    const nameLength = nameEnd - nameStart;
    const valueLength = valueEnd - valueStart;
    const size = LARGE_HEADER_WORDS * WORD_BYTES + nameLength + valueLength;
    const ref = blocks.allocate(size, BlockType.element, 0, 0);
    const words = blocks.words(ref);
    const first = blocks.first(ref);
    words[first + HEADER_WORDS] = nameLength;
    words[first + HEADER_WORDS + 1] = valueLength;
    const target = blocks.bytes(ref);
    const at = (first + LARGE_HEADER_WORDS) * WORD_BYTES;
    writeBytes(target, at, nameBytes, nameStart, nameEnd);
    writeBytes(target, at + nameLength, valueBytes, valueStart, valueEnd);
    const place = this.#take(REFERENCE_BYTES) | (LARGE << NAME_SHIFT);
    blocks.view(this.ref).setInt32(this.#byteAt(place), ref, true);
    blocks.setDetail(this.ref, blocks.detailOf(this.ref) | HAS_REFERENCES);
    return place;
  }

  /** Provides free room, in a larger block if necessary. Returns false if the page would become too large. */
  #makeRoom(bytes: number): boolean {
    const words = this.#words;
    const cells = (CELLS_WORD + this.count * this.#cellWords) * WORD_BYTES;
    if (cells + words[this.#base + USED_WORD] + bytes <= this.blockBytes) return true;
    const needed = this.usedBytes + bytes;
    if (needed > PAGE_BYTES_MAX && this.count > 0) return false;
    this.#rebuild(needed + (needed >> SPARE_SHIFT));
    return true;
  }

  /** Moves the page to a block of at least `size` bytes, without gaps between the elements. */
  #rebuild(size: number): void {
    const blocks = this.#blocks;
    const old = this.ref;
    const oldWords = this.#words;
    const oldBase = this.#base;
    const oldEnd = this.#end;
    const { count } = this;
    const ref = blocks.allocate(size, BlockType.page, blocks.detailOf(old), count);
    const cells = oldWords.subarray(oldBase + CELLS_WORD, this.#cell(count));
    this.open(ref);
    this.#words.set(cells, this.#base + CELLS_WORD);
    const hasGaps = oldWords[oldBase + GAPS_WORD] > 0;
    const used = hasGaps ? 0 : oldWords[oldBase + USED_WORD];
    this.#words[this.#base + USED_WORD] = used;
    this.#words[this.#base + GAPS_WORD] = 0;
    if (hasGaps) this.#copyPacked(old, 0);
    else
      blocks.bytes(ref).set(blocks.bytes(old).subarray(oldEnd - used, oldEnd), this.#byteAt(used));
    blocks.discard(old);
  }

  /** The cells from `first` on were copied from another block. Copies their elements too, without the gaps between them. */
  #copyPacked(source: number, first: number): void {
    const bytes = this.#blocks.bytes(source);
    const view = this.#blocks.view(source);
    const end = this.#blocks.byteOffset(source) + this.#blocks.bytesAt(source);
    const words = this.#words;
    const target = this.#blocks.bytes(this.ref);
    const targetView = this.#blocks.view(this.ref);
    const targetEnd = this.#byteAt(0);
    const cellWords = this.#cellWords;
    const last = this.#cell(this.count);
    let distance = words[this.#base + USED_WORD];
    for (let cell = this.#cell(first) + cellWords - 1; cell < last; cell += cellWords) {
      const place = words[cell];
      const at = end - (place & DISTANCE_MASK);
      const size = this.#sizeIn(bytes, at, place);
      distance += size;
      writeWords(target, targetView, targetEnd - distance, bytes, view, at, at + size);
      words[cell] = distance | (place & ~DISTANCE_MASK);
    }
    words[this.#base + USED_WORD] = distance;
  }
}
