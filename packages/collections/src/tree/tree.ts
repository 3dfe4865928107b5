// Hot path: a tree of blocks whose leaves hold the elements of a collection; bench in bench/collections.bench.ts.
//
// The tree knows how many elements are below each branch, and the key with which each leaf begins. It finds a leaf by position
// or by key. It does not know what is in a leaf: its user changes leaves, and tells the tree about it.
//
// One `Tree` object reads many trees, one after the other: `open` selects one, and the fields `root`, `depth` and `count` are
// its state, which the user stores.

import { BlockType, HEADER_WORDS } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import { CHILD_WORD, CHILDREN_MAX, COUNT_WORD, KEY_WORD } from './branch-layout.ts';
import { searchHash, searchKey } from './hash-search.ts';

/** With at least two children per branch, 2^32 leaves need at most this many levels. */
const DEPTH_MAX = 32;
const WORD_BYTES = 4;
/** A key of so many words is a hash. */
const HASH_WORDS = 1;
const HASH_CELL_WORDS: number = KEY_WORD + HASH_WORDS;
const HASHES: number = 2 ** 32;

/**
 * Whether the first element of a leaf comes after the element that is searched for. The tree asks this where keys are equal.
 */
export type LeafComparison = (leaf: number) => boolean;

export class Tree {
  root = 0;
  /** Levels of branches above the leaves. */
  depth = 0;
  /** Number of elements. */
  count = 0;
  /** The leaf that the last search found. */
  leaf = 0;
  /** Where {@link seekIndex} found its element within the leaf. */
  indexInLeaf = 0;
  /** The key to search for, and the key of a leaf that is inserted: signed words, the most significant first. */
  readonly key: Int32Array;
  /** If keys are hashes: about which part of the leaf's elements comes before {@link key}, from 0 to 1. */
  estimate = 0.5;
  /** Number of elements in the leaf that {@link seekIndex} has found, and {@link seekKey} if keys are hashes. */
  leafCount = 0;

  readonly #blocks: Blocks;
  readonly #cellWords: number;
  readonly #beginsAfter: LeafComparison;
  /** The branches above the leaf, from the root on, and the child that the path takes in each. */
  readonly #branches: Int32Array = new Int32Array(DEPTH_MAX);
  readonly #places: Int32Array = new Int32Array(DEPTH_MAX);

  constructor(blocks: Blocks, keyWords: number, beginsAfter: LeafComparison) {
    this.#blocks = blocks;
    this.#cellWords = KEY_WORD + keyWords;
    this.#beginsAfter = beginsAfter;
    this.key = new Int32Array(keyWords);
  }

  open(root: number, depth: number, count: number): void {
    this.root = root;
    this.depth = depth;
    this.count = count;
  }

  // ---- searching -------------------------------------------------------------------------------------------------

  /** Finds the leaf to which an element with {@link key} belongs. */
  seekKey(): void {
    if (this.key.length === HASH_WORDS) {
      this.#seekHash();
      return;
    }
    const blocks = this.#blocks;
    const cellWords = this.#cellWords;
    let node = this.root;
    for (let level = 0; level < this.depth; level++) {
      const words = blocks.words(node);
      const first = blocks.first(node) + HEADER_WORDS;
      // The last child that does not begin after the key. The first child takes all smaller keys.
      let high = blocks.countOf(node) - 1;
      let low = searchKey(words, first + cellWords + KEY_WORD, cellWords, high, this.key);
      // Children may begin with the wanted key. Then the names decide.
      for (let middle = low + 1; low < high; middle = (low + high + 1) >>> 1) {
        if (this.#isAfterKey(words, first + middle * cellWords, level)) high = middle - 1;
        else low = middle;
      }
      this.#branches[level] = node;
      this.#places[level] = low;
      node = words[first + low * cellWords + CHILD_WORD];
    }
    this.leaf = node;
  }

  /** Keys of one word are hashes. */
  #seekHash(): void {
    const blocks = this.#blocks;
    const wanted = this.key[0];
    let low = -HASHES / 2;
    let high = HASHES / 2;
    let node = this.root;
    let { count } = this;
    for (let level = 0; level < this.depth; level++) {
      const words = blocks.words(node);
      const first = blocks.first(node) + HEADER_WORDS;
      const last = blocks.countOf(node) - 1;
      // The first child takes all smaller hashes, so its key is left out.
      const keys = first + HASH_CELL_WORDS + KEY_WORD;
      const estimate = (wanted - low) / (high - low);
      let place = searchHash(words, keys, HASH_CELL_WORDS, last, wanted, estimate);
      let cell = first + place * HASH_CELL_WORDS;
      // Children may begin with the wanted hash. Then the names decide.
      while (
        place < last &&
        words[cell + HASH_CELL_WORDS + KEY_WORD] === wanted &&
        !this.#isAfterKey(words, cell + HASH_CELL_WORDS, level)
      ) {
        place++;
        cell += HASH_CELL_WORDS;
      }
      if (place > 0) low = words[cell + KEY_WORD];
      if (place < last) high = Math.max(low + 1, words[cell + HASH_CELL_WORDS + KEY_WORD]);
      this.#branches[level] = node;
      this.#places[level] = place;
      count = words[cell + COUNT_WORD];
      node = words[cell + CHILD_WORD];
    }
    this.estimate = (wanted - low) / (high - low);
    this.leafCount = count;
    this.leaf = node;
  }

  #isAfterKey(words: Int32Array, cell: number, level: number): boolean {
    const { key } = this;
    for (let i = 0; i < key.length; i++) {
      const word = words[cell + KEY_WORD + i];
      if (word !== key[i]) return word > key[i];
    }
    return this.#beginsAfter(this.#firstLeaf(words[cell + CHILD_WORD], this.depth - level - 1));
  }

  #firstLeaf(node: number, levels: number): number {
    let ref = node;
    for (let i = 0; i < levels; i++) ref = this.#childAt(ref, 0);
    return ref;
  }

  /** Finds the leaf of the element at a position from 0 on, and sets {@link indexInLeaf}. */
  seekIndex(index: number): void {
    const blocks = this.#blocks;
    const cellWords = this.#cellWords;
    let node = this.root;
    let total = this.count;
    let left = index;
    for (let level = 0; level < this.depth; level++) {
      const words = blocks.words(node);
      const first = blocks.first(node) + HEADER_WORDS;
      const last = blocks.countOf(node) - 1;
      let at = first + COUNT_WORD;
      let place = 0;
      // Counts from the nearer end, so that both ends of a list are found at once.
      if (left < total >>> 1) {
        for (; place < last && left >= words[at]; place++, at += cellWords) left -= words[at];
      } else {
        place = last;
        at += last * cellWords;
        let before = total - words[at];
        for (; left < before; place--, before -= words[at]) at -= cellWords;
        left -= before;
      }
      total = words[at];
      this.#branches[level] = node;
      this.#places[level] = place;
      node = words[first + place * cellWords + CHILD_WORD];
    }
    this.leaf = node;
    this.leafCount = total;
    this.indexInLeaf = left;
  }

  /** Number of elements in the leaves before the current one. */
  countBefore(): number {
    let count = 0;
    let total = this.count;
    for (let level = 0; level < this.depth; level++) {
      const branch = this.#branches[level];
      const place = this.#places[level];
      const used = this.#blocks.countOf(branch);
      // Counts from the nearer end.
      if (2 * place <= used) count += this.#countBelow(branch, 0, place);
      else count += total - this.#countBelow(branch, place, used);
      total = this.#countBelow(branch, place, place + 1);
    }
    return count;
  }

  /** Whether the current leaf is the first or the last of several. */
  isOutermost(atFront: boolean): boolean {
    for (let level = 0; level < this.depth; level++) {
      const end = atFront ? 0 : this.#blocks.countOf(this.#branches[level]) - 1;
      if (this.#places[level] !== end) return false;
    }
    return this.depth > 0;
  }

  /** Moves to the next leaf. Returns false if there is none. */
  next(): boolean {
    return this.#move(1);
  }

  /** Moves to the previous leaf. Returns false if there is none. */
  previous(): boolean {
    return this.#move(-1);
  }

  #move(step: 1 | -1): boolean {
    const blocks = this.#blocks;
    let level = this.depth - 1;
    for (; level >= 0; level--) {
      const place = this.#places[level] + step;
      if (place >= 0 && place < blocks.countOf(this.#branches[level])) break;
    }
    if (level < 0) return false;
    this.#places[level] += step;
    let node = this.#childAt(this.#branches[level], this.#places[level]);
    for (level++; level < this.depth; level++) {
      this.#branches[level] = node;
      this.#places[level] = step === 1 ? 0 : blocks.countOf(node) - 1;
      node = this.#childAt(node, this.#places[level]);
    }
    this.leaf = node;
    return true;
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  /** Makes the current leaf belong to this tree alone. To be called before the leaf is changed. */
  own(): void {
    const blocks = this.#blocks;
    const branches = this.#branches;
    let isShared = blocks.isShared(this.leaf);
    for (let level = this.depth - 1; level >= 0 && !isShared; level--) {
      isShared = blocks.isShared(branches[level]);
    }
    if (isShared) this.#copyPath();
  }

  #copyPath(): void {
    const blocks = this.#blocks;
    let node = blocks.own(this.root);
    this.root = node;
    for (let level = 0; level < this.depth; level++) {
      this.#branches[level] = node;
      const words = blocks.words(node);
      const at = this.#cell(node, this.#places[level]) + CHILD_WORD;
      const child = blocks.own(words[at]);
      words[at] = child;
      node = child;
    }
    this.leaf = node;
  }

  /**
   * Goes to the first or the last leaf to add elements, or to remove them if `difference` is negative. As {@link seekIndex},
   * {@link own} and {@link resize}, in one step.
   */
  enterEnd(atFront: boolean, difference: number): void {
    const blocks = this.#blocks;
    let node = blocks.own(this.root);
    this.root = node;
    this.count += difference;
    for (let level = 0; level < this.depth; level++) {
      const place = atFront ? 0 : blocks.countOf(node) - 1;
      const words = blocks.words(node);
      const at = this.#cell(node, place);
      const child = blocks.own(words[at + CHILD_WORD]);
      words[at + CHILD_WORD] = child;
      words[at + COUNT_WORD] += difference;
      this.#branches[level] = node;
      this.#places[level] = place;
      node = child;
    }
    this.leaf = node;
  }

  /** Puts another block in the place of the current leaf, which must be owned. */
  replaceLeaf(leaf: number): void {
    this.leaf = leaf;
    if (this.depth === 0) this.root = leaf;
    else {
      const branch = this.#branches[this.depth - 1];
      const at = this.#cell(branch, this.#places[this.depth - 1]);
      this.#blocks.words(branch)[at + CHILD_WORD] = leaf;
    }
  }

  /** Elements were added to the current leaf, or removed from it if `difference` is negative. */
  resize(difference: number): void {
    const blocks = this.#blocks;
    const branches = this.#branches;
    const places = this.#places;
    const cellWords = this.#cellWords;
    this.count += difference;
    for (let level = this.depth - 1; level >= 0; level--) {
      const branch = branches[level];
      const cell = blocks.first(branch) + HEADER_WORDS + Math.imul(places[level], cellWords);
      blocks.words(branch)[(cell + COUNT_WORD) | 0] += difference;
    }
  }

  /**
   * Inserts a leaf behind the current one, which must be owned. {@link key} is the key of its first element. `count` elements
   * have moved to it from the current leaf. Search again before the next change.
   */
  insertNext(leaf: number, count: number): void {
    let child = leaf;
    let countBelow = count;
    for (let level = this.depth - 1; level >= 0; level--) {
      const branch = this.#branches[level];
      const place = this.#places[level];
      this.#blocks.words(branch)[this.#cell(branch, place) + COUNT_WORD] -= countBelow;
      if (this.#blocks.countOf(branch) < CHILDREN_MAX) {
        this.#insertChild(level, branch, place + 1, child, countBelow);
        // The branches above have lost nothing: the elements stay below them.
        return;
      }
      // A branch to which children are appended stays full. Others are divided in the middle.
      const isLast = place + 1 === CHILDREN_MAX;
      const middle = isLast ? CHILDREN_MAX : CHILDREN_MAX >> 1;
      const right = this.#divide(branch, middle);
      if (place + 1 >= middle) this.#writeChild(right, place + 1 - middle, child, countBelow);
      else this.#writeChild(branch, place + 1, child, countBelow);
      this.#keyOf(right);
      child = right;
      countBelow = this.#countBelow(right, 0, this.#blocks.countOf(right));
    }
    this.#addRoot(child, countBelow);
  }

  /** Removes the current leaf, which must be owned and have no elements, unless it is the only one. */
  remove(): void {
    if (this.depth === 0) return;
    const blocks = this.#blocks;
    let level = this.depth - 1;
    blocks.release(this.leaf);
    for (; level > 0 && blocks.countOf(this.#branches[level]) === 1; level--) {
      blocks.discard(this.#branches[level]);
    }
    this.#removeChild(this.#branches[level], this.#places[level]);
    this.#lowerRoot();
  }

  /**
   * Removes all leaves before the current one, or all behind it. The current leaf must be owned. Takes less than a millisecond per
   * gigabyte, because `Blocks.reclaim` frees the leaves.
   */
  removeBeside(isBefore: boolean): void {
    const blocks = this.#blocks;
    let removed = 0;
    for (let level = this.depth - 1; level >= 0; level--) {
      const branch = this.#branches[level];
      const words = blocks.words(branch);
      const used = blocks.countOf(branch);
      const place = this.#places[level];
      const from = isBefore ? 0 : place + 1;
      const end = isBefore ? place : used;
      words[this.#cell(branch, place) + COUNT_WORD] -= removed;
      for (let i = from; i < end; i++) {
        const at = this.#cell(branch, i);
        removed += words[at + COUNT_WORD];
        this.#releaseBelow(words[at + CHILD_WORD], this.depth - level - 1);
      }
      words.copyWithin(this.#cell(branch, from), this.#cell(branch, end), this.#cell(branch, used));
      blocks.setCount(branch, used - (end - from));
      if (isBefore) this.#places[level] = 0;
    }
    this.count -= removed;
    this.#lowerRoot();
  }

  /** Releases a child with all that is below it. `levels`: of branches, with the child. */
  #releaseBelow(node: number, levels: number): void {
    this.#blocks.ownedBytes -= this.#bytesBelow(node, levels);
    this.#blocks.release(node);
  }

  /** Bytes of the blocks below a node. Reads the branches only. */
  #bytesBelow(node: number, levels: number): number {
    if (levels === 0) return 0;
    const blocks = this.#blocks;
    let bytes = 0;
    for (let i = blocks.countOf(node) - 1; i >= 0; i--) {
      const child = this.#childAt(node, i);
      bytes += blocks.bytesAt(child) + this.#bytesBelow(child, levels - 1);
    }
    return bytes;
  }

  /** The leaf behind the current one, if both are below the same branch. Otherwise 0. */
  nextSibling(): number {
    if (this.depth === 0) return 0;
    const branch = this.#branches[this.depth - 1];
    const place = this.#places[this.depth - 1] + 1;
    return place < this.#blocks.countOf(branch) ? this.#childAt(branch, place) : 0;
  }

  /**
   * Removes the {@link nextSibling} of the current leaf, which must be owned and has got all its elements. Search again before
   * the next change.
   */
  joinNext(): void {
    const blocks = this.#blocks;
    const branch = this.#branches[this.depth - 1];
    const place = this.#places[this.depth - 1];
    const words = blocks.words(branch);
    const cell = this.#cell(branch, place);
    const next = cell + this.#cellWords;
    words[cell + COUNT_WORD] += words[next + COUNT_WORD];
    blocks.release(words[next + CHILD_WORD]);
    this.#removeChild(branch, place + 1);
    this.#lowerRoot();
  }

  // ---- branches --------------------------------------------------------------------------------------------------

  #cell(branch: number, place: number): number {
    return this.#blocks.first(branch) + HEADER_WORDS + place * this.#cellWords;
  }

  #childAt(branch: number, place: number): number {
    return this.#blocks.words(branch)[this.#cell(branch, place) + CHILD_WORD];
  }

  #allocate(children: number): number {
    const bytes = (HEADER_WORDS + children * this.#cellWords) * WORD_BYTES;
    return this.#blocks.allocate(bytes, BlockType.branch, this.key.length, 0);
  }

  /** Inserts a child with {@link key}, in a larger block if it does not fit. */
  #insertChild(level: number, branch: number, place: number, child: number, count: number): void {
    const blocks = this.#blocks;
    const used = blocks.countOf(branch);
    const end = (HEADER_WORDS + (used + 1) * this.#cellWords) * WORD_BYTES;
    let target = branch;
    if (end > blocks.bytesAt(branch)) {
      target = this.#allocate(Math.min(used * 2, CHILDREN_MAX));
      this.#copyChildren(branch, 0, used, target);
      blocks.discard(branch);
      this.#replaceBranch(level, target);
    }
    this.#writeChild(target, place, child, count);
  }

  #replaceBranch(level: number, branch: number): void {
    this.#branches[level] = branch;
    if (level === 0) {
      this.root = branch;
      return;
    }
    const parent = this.#branches[level - 1];
    this.#blocks.words(parent)[this.#cell(parent, this.#places[level - 1]) + CHILD_WORD] = branch;
  }

  /** Writes a child with {@link key} into a branch that has room. */
  #writeChild(branch: number, place: number, child: number, count: number): void {
    const blocks = this.#blocks;
    const words = blocks.words(branch);
    const used = blocks.countOf(branch);
    const at = this.#cell(branch, place);
    words.copyWithin(at + this.#cellWords, at, this.#cell(branch, used));
    words[at + CHILD_WORD] = child;
    words[at + COUNT_WORD] = count;
    words.set(this.key, at + KEY_WORD);
    blocks.setCount(branch, used + 1);
  }

  #removeChild(branch: number, place: number): void {
    const blocks = this.#blocks;
    const used = blocks.countOf(branch);
    const at = this.#cell(branch, place);
    blocks.words(branch).copyWithin(at, at + this.#cellWords, this.#cell(branch, used));
    blocks.setCount(branch, used - 1);
  }

  #copyChildren(from: number, place: number, end: number, to: number): void {
    const blocks = this.#blocks;
    const cells = blocks.words(from).subarray(this.#cell(from, place), this.#cell(from, end));
    blocks.words(to).set(cells, this.#cell(to, 0));
    blocks.setCount(to, end - place);
  }

  /** Moves the children from `place` on to a new branch. */
  #divide(branch: number, place: number): number {
    const blocks = this.#blocks;
    const used = blocks.countOf(branch);
    const right = this.#allocate(CHILDREN_MAX);
    this.#copyChildren(branch, place, used, right);
    blocks.setCount(branch, place);
    return right;
  }

  /** Sets {@link key} to the key of a branch's first child. */
  #keyOf(branch: number): void {
    const words = this.#blocks.words(branch);
    const at = this.#cell(branch, 0) + KEY_WORD;
    for (let i = 0; i < this.key.length; i++) this.key[i] = words[at + i];
  }

  /** Number of elements below the children from `from` up to `to`. */
  #countBelow(branch: number, from: number, to: number): number {
    const words = this.#blocks.words(branch);
    const end = this.#cell(branch, to);
    let count = 0;
    for (let at = this.#cell(branch, from); at < end; at += this.#cellWords) {
      count += words[at + COUNT_WORD];
    }
    return count;
  }

  /** Makes the root and a new child the children of a new root. */
  #addRoot(child: number, count: number): void {
    const root = this.#allocate(2);
    this.#writeChild(root, 0, child, count);
    // The key of a first child is never compared.
    this.#writeChild(root, 0, this.root, this.count - count);
    this.root = root;
    this.depth++;
  }

  /** While the root has one child, that child is the root. */
  #lowerRoot(): void {
    const blocks = this.#blocks;
    while (this.depth > 0 && blocks.countOf(this.root) === 1) {
      const child = this.#childAt(this.root, 0);
      blocks.discard(this.root);
      this.root = child;
      this.depth--;
    }
  }
}
