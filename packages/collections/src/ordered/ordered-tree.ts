// Hot path: elements in order, in pages that are the leaves of a tree; bench in bench/collections.bench.ts.
//
// Elements are ordered by a key of fixed size, and by name where keys are equal. Hashes and sets use the hash of the name as key.
// Sorted sets have two trees: one with hashes, to find the score of a member, and one with scores as keys.
//
// One object works with many trees, one after the other: `open` selects one. The current element is the one that the last search
// has found or passed; its name and value are in `page`.

import type { Blocks } from '../blocks.ts';
import { Tree } from '../tree/tree.ts';
import { NewElement } from './new-element.ts';
import { type Element, PAGE_BYTES_MAX, Page, type PageForm } from './page.ts';

const FIRST_PAGE_BYTES = 512;
/** A page with fewer bytes is joined with the next one, if the result has at most {@link JOINED_BYTES_MAX}. */
const SPARSE_BYTES: number = PAGE_BYTES_MAX / 4;
/** Half of a page, with room for elements that are added next. */
const HALF_WITH_SPARE = 5 / 8;
/** A page with this many bytes would not fit into a smaller block. */
const FULL_BYTES: number = (PAGE_BYTES_MAX * 15) / 16;
const JOINED_BYTES_MAX: number = (PAGE_BYTES_MAX * 3) / 4;

/** Elements in order, in pages. One object serves many trees, one at a time. */
export class OrderedTree {
  /** The page of the current element, which shows the element's name and value. */
  readonly page: Page;
  /** The words of the key to search for, the most significant first. They are compared as signed numbers. */
  readonly key: Int32Array;

  readonly #blocks: Blocks;
  readonly #tree: Tree;
  /** The neighbour of {@link page}, when two pages are compared, divided or joined. */
  readonly #other: Page;
  /** The current element within its page. */
  #index = 0;
  /** Whether {@link page} is still the leaf that {@link findNext} has found. */
  #isPlaced = false;
  /**
   * Holds the name that was searched for last. The name is no private field of its own: V8 sets such a field slowly once it has
   * held buffers of different classes.
   */
  readonly #searched: NewElement = new NewElement();

  constructor(blocks: Blocks, form: PageForm) {
    this.#blocks = blocks;
    this.page = new Page(blocks, form);
    this.#other = new Page(blocks, form);
    this.#tree = new Tree(blocks, form.keyWords, (leaf) => {
      this.#other.open(leaf);
      const { nameBytes, nameStart, nameEnd } = this.#searched;
      return this.#other.compare(0, this.key, nameBytes, nameStart, nameEnd) > 0;
    });
    this.key = this.#tree.key;
  }

  // ---- which tree ------------------------------------------------------------------------------------------------

  /** Creates and opens an empty tree. */
  create(): void {
    this.page.create(FIRST_PAGE_BYTES);
    this.open(this.page.ref, 0, 0);
  }

  /** Opens a tree. The arguments are the fields of the same names when it was used last. */
  open(root: number, depth: number, count: number): void {
    this.#isPlaced = false;
    this.#tree.open(root, depth, count);
  }

  get root(): number {
    return this.#tree.root;
  }

  get depth(): number {
    return this.#tree.depth;
  }

  get count(): number {
    return this.#tree.count;
  }

  // ---- searching -------------------------------------------------------------------------------------------------

  /**
   * Searches for the element with {@link key} and a name. If there is none, the current element is the first one behind that place,
   * and {@link insert} would insert there.
   */
  find(name: Uint8Array, start: number, end: number): boolean {
    const { page } = this;
    this.#openPage(name, start, end);
    this.#index = page.search(this.key, this.#tree.estimate, name, start, end);
    return page.isFound;
  }

  /** As {@link find}, for an element that exists. {@link page} does not show it: that may save a look at its memory. */
  findExisting(name: Uint8Array, start: number, end: number): void {
    this.#openPage(name, start, end);
    this.#index = this.page.searchExisting(this.key, this.#tree.estimate, name, start, end);
  }

  /** As {@link find}, but faster if hashes are searched in their order. No block may move between two calls without {@link open}. @internal */
  findNext(name: Uint8Array, start: number, end: number): boolean {
    const { page, key } = this;
    if (!this.#isPlaced || !this.#belongsToPage(key[0])) {
      this.#isPlaced = true;
      return this.find(name, start, end);
    }
    this.#searched.setName(name, start, end);
    this.#index = page.search(key, (this.#index + 1) / page.count, name, start, end);
    return page.isFound;
  }

  #belongsToPage(hash: number): boolean {
    const { page } = this;
    if (page.count === 0 || hash <= page.keyWord(0, 0)) return false;
    return (
      hash < page.keyWord(page.count - 1, 0) || this.depth === 0 || this.#tree.isOutermost(false)
    );
  }

  #openPage(name: Uint8Array, start: number, end: number): void {
    this.#searched.setName(name, start, end);
    this.#tree.seekKey();
    if (this.key.length === 1) this.page.open(this.#tree.leaf, this.#tree.leafCount);
    else this.page.open(this.#tree.leaf);
  }

  /** Goes to the element at a position from 0 on. Returns false if there are not so many. */
  seek(index: number): boolean {
    if (index < 0 || index >= this.count) return false;
    this.#tree.seekIndex(index);
    this.#index = this.#tree.indexInLeaf;
    this.page.open(this.#tree.leaf, this.#tree.leafCount);
    this.page.show(this.#index);
    return true;
  }

  /** Number of elements before the current one. */
  get rank(): number {
    return this.#tree.countBefore() + this.#index;
  }

  /** Shows the current element. Returns false if the last search has passed all elements. */
  show(): boolean {
    if (this.#index === this.page.count) {
      if (!this.#tree.next()) return false;
      this.page.open(this.#tree.leaf);
      this.#index = 0;
      if (this.page.count === 0) return false;
    }
    this.page.show(this.#index);
    return true;
  }

  /** Shows the next element. Returns false if there is none. */
  next(): boolean {
    if (this.#index < this.page.count) this.#index++;
    return this.show();
  }

  /** Shows the previous element. Returns false if there is none. */
  previous(): boolean {
    if (this.#index === 0) {
      if (!this.#tree.previous()) return false;
      this.page.open(this.#tree.leaf);
      this.#index = this.page.count;
    }
    this.#index--;
    this.page.show(this.#index);
    return true;
  }

  /** A word of the current element's key. */
  keyWord(word: number): number {
    return this.page.keyWord(this.#index, word);
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  /** Inserts an element with {@link key}, after {@link find} has not found it. */
  insert(element: Element): void {
    this.#own();
    while (!this.page.insert(this.#index, this.key, element)) {
      this.#divide();
      const { nameBytes, nameStart, nameEnd } = this.#searched;
      this.find(nameBytes, nameStart, nameEnd);
      this.#own();
    }
    if (this.page.ref !== this.#tree.leaf) this.#tree.replaceLeaf(this.page.ref);
    this.#tree.resize(1);
  }

  /** Creates and opens a tree of elements that are in order. `elementAt` sets {@link key} for the element that it returns. @internal */
  createOf(count: number, elementAt: (i: number) => Element): void {
    const { page, key } = this;
    const tree = this.#tree;
    let i = 0;
    do {
      page.create(PAGE_BYTES_MAX);
      while (i < count && page.insert(page.count, key, elementAt(i))) i++;
      if (page.usedBytes < FULL_BYTES) page.shrink(true);
      if (i === page.count) this.open(page.ref, 0, i);
      else {
        for (let k = 0; k < key.length; k++) key[k] = page.keyWord(0, k);
        tree.enterEnd(false, page.count);
        tree.insertNext(page.ref, page.count);
      }
    } while (i < count);
  }

  /** Replaces the value of the element that {@link find} has found. */
  replace(element: Element): void {
    this.#own();
    if (this.page.overwrite(this.#index, element)) return;
    this.page.remove(this.#index);
    this.#tree.resize(-1);
    this.insert(element);
  }

  /**
   * Gives the element that {@link find} has found the key that {@link key} has now. Returns false, without a change, if the element may
   * belong to another page then: remove and insert it.
   */
  move(): boolean {
    this.#own();
    const { nameBytes, nameStart, nameEnd } = this.#searched;
    return this.page.move(this.#index, this.key, nameBytes, nameStart, nameEnd);
  }

  /** Removes the current element. Search again before the next step. */
  remove(): void {
    this.#own();
    this.page.remove(this.#index);
    this.#afterRemoval(1);
  }

  /** Removes the elements from position `start` up to `end` for which `isRemoved` holds. Search again afterwards. @internal */
  removeIf(start: number, end: number, isRemoved: (page: Page, i: number) => boolean): void {
    const { page } = this;
    // Backwards, so that positions stay valid, and a page is joined with one that has shrunk already.
    for (let left = end - start; left > 0; ) {
      this.seek(start + left - 1);
      this.#own();
      const { count } = page;
      const to = this.#index + 1;
      const from = Math.max(0, to - left);
      page.removeIf(from, to, isRemoved);
      this.#index = from;
      this.#afterRemoval(count - page.count);
      left -= to - from;
    }
  }

  /** Drops, shrinks or joins the current page, which has lost elements. */
  #afterRemoval(count: number): void {
    const { page } = this;
    const tree = this.#tree;
    const atFront = this.#index === 0;
    this.#isPlaced = false;
    tree.resize(0 - count);
    if (page.count === 0) {
      tree.remove();
      return;
    }
    if (page.usedBytes >= page.blockBytes / 2) return;
    // Elements are often taken from one end of a tree, whose page will soon be empty.
    if ((atFront || this.#index === page.count) && tree.isOutermost(atFront)) return;
    page.shrink(false);
    tree.replaceLeaf(page.ref);
    if (page.usedBytes < SPARSE_BYTES) this.#join();
  }

  #own(): void {
    this.#tree.own();
    if (this.page.ref !== this.#tree.leaf) this.page.open(this.#tree.leaf);
  }

  /** Divides the current page. If elements are added at the end of the tree, its pages stay full. */
  #divide(): void {
    const { page } = this;
    const other = this.#other;
    const { count } = page;
    const isAtEnd = this.#index === count;
    const middle = isAtEnd ? count - 1 : count >> 1;
    other.create(isAtEnd ? FIRST_PAGE_BYTES : page.usedBytes * HALF_WITH_SPARE);
    other.append(page, middle, count);
    page.truncate(middle);
    page.shrink(isAtEnd);
    this.#tree.replaceLeaf(page.ref);
    const { key } = this;
    const searched = [...key];
    for (let k = 0; k < key.length; k++) key[k] = other.keyWord(0, k);
    this.#tree.insertNext(other.ref, count - middle);
    key.set(searched);
  }

  /** Moves the elements of the next page to the current one, if both are small. */
  #join(): void {
    const next = this.#tree.nextSibling();
    if (next === 0) return;
    const { page } = this;
    const other = this.#other;
    other.open(next);
    if (page.usedBytes + other.usedBytes > JOINED_BYTES_MAX) return;
    page.append(other, 0, other.count);
    this.#tree.replaceLeaf(page.ref);
    this.#tree.joinNext();
  }

  /** Releases the tree. Its memory is freed by `Blocks.reclaim`. */
  drop(): void {
    this.#blocks.release(this.root);
  }
}
