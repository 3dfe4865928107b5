// Hot path: one page of the index, which is a block of the arena; bench in bench/keyspace.bench.ts.
//
// A page consists of cells of two words, a hash and a reference to an entry. The cells are sorted by hash (unsigned),
// with gaps between them. Each hash has a home cell, which is proportional to its position in the page's range of hashes.
// An entry lies in its home cell or behind it, without a gap between. So a search starts at the home cell and ends at a
// gap or at a larger hash. The last cells are no hash's home; they take entries that are pushed back.
//
//   0   slot, kind, depth: the number of leading hash bits that all entries share
//   1   number of entries (16 bits), number of cells (16 bits)
//   2   stamp: the newest snapshot that needs none of the entries, because all of them are younger
//   3   prefix: the leading hash bits that all entries share, followed by zeros
//   4   cells

import { type Arena, PAGE_UNITS_MAX, UNIT_BITS, UNIT_MASK, UNIT_WORDS } from '@slotmesh/arena';
import { KIND_PAGE, KIND_SHIFT } from '../entries/entry-layout.ts';

export const PAGE_HEADER_WORDS = 4;
const HEADER_UNITS: number = PAGE_HEADER_WORDS / UNIT_WORDS;
export const PAGE_UNITS_MIN = 4;
/** An eighth of a full page is empty. If all of that were at its end, each change would move hundreds of cells. */
const OVERFLOW_CELLS_MAX = 32;
const DEPTH_SHIFT = 21;
const STAMP_WORD = 2;
const PREFIX_WORD = 3;

/** Bytes per entry in a page of average fill, to estimate the memory of a key. */
export const CELL_BYTES = 10;

/** The home cell of a hash. */
export function homeOf(hash: number, depth: number, cells: number): number {
  return (((hash << depth) >>> 16) * (cells - Math.min(cells >> 3, OVERFLOW_CELLS_MAX))) >>> 16;
}

/** Number of cells of a page in a block of this size. */
export function cellsIn(units: number): number {
  return Math.min(units, PAGE_UNITS_MAX) - HEADER_UNITS;
}

/** Size of a page for `count` entries, with some spare room. */
export function unitsFor(count: number): number {
  const units = HEADER_UNITS + Math.ceil((count * 4) / 3);
  return Math.min(Math.max(units, PAGE_UNITS_MIN), PAGE_UNITS_MAX);
}

/** Reads and writes one page at a time. */
export class PageView {
  ref = 0;
  words: Int32Array = new Int32Array(0);
  /** The first word of the page's header. */
  base = 0;
  /** The first word of the cells, and the end of the last cell. */
  first = 0;
  end = 0;
  slot = 0;
  depth = 0;
  cells = 0;
  count = 0;
  /** The first word of the cell that {@link insert} has filled last. */
  insertedCell = 0;
  readonly #arena: Arena;

  constructor(arena: Arena) {
    this.#arena = arena;
  }

  open(ref: number): void {
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const base = (ref & UNIT_MASK) * UNIT_WORDS;
    const head = words[base];
    const size = words[base + 1];
    const cells = size >>> 16;
    this.ref = ref;
    this.words = words;
    this.base = base;
    this.first = base + PAGE_HEADER_WORDS;
    this.end = this.first + cells * 2;
    this.slot = head & 0x3fff;
    this.depth = head >>> DEPTH_SHIFT;
    this.cells = cells;
    this.count = size & 0xffff;
  }

  /** Creates and opens a page without entries. */
  create(slot: number, depth: number, prefix: number, stamp: number, units: number): void {
    const ref = this.#arena.allocatePage(units);
    const cells = cellsIn(this.#arena.unitsAt(ref));
    const words = this.#arena.words[ref >>> UNIT_BITS];
    const base = (ref & UNIT_MASK) * UNIT_WORDS;
    words[base] = slot | (KIND_PAGE << KIND_SHIFT) | (depth << DEPTH_SHIFT);
    words[base + 1] = cells << 16;
    words[base + STAMP_WORD] = stamp;
    words[base + PREFIX_WORD] = prefix;
    words.fill(0, base + PAGE_HEADER_WORDS, base + PAGE_HEADER_WORDS + cells * 2);
    this.open(ref);
  }

  get stamp(): number {
    return this.words[this.base + STAMP_WORD];
  }

  get prefix(): number {
    return this.words[this.base + PREFIX_WORD];
  }

  /** The end of the page's range of hashes, up to 2^32. */
  get hashEnd(): number {
    return (this.prefix >>> 0) + (-1 >>> this.depth) + 1;
  }

  homeWord(hash: number): number {
    return this.first + 2 * homeOf(hash, this.depth, this.cells);
  }

  /** Returns false, without a change, if the page is too full. Otherwise {@link insertedCell} is the new entry's cell. */
  insert(hash: number, ref: number): boolean {
    const { words, end, cells } = this;
    if (this.count >= cells - (cells >> 3)) return false;
    let at = this.homeWord(hash);
    while (at < end && words[at + 1] !== 0 && words[at] >>> 0 <= hash >>> 0) at += 2;
    let gap = at;
    while (gap < end && words[gap + 1] !== 0) gap += 2;
    if (gap >= end) return false;
    // Few cells move, so a loop is faster than `copyWithin`.
    for (let word = gap - 1; word >= at; word--) words[word + 2] = words[word];
    words[at] = hash;
    words[at + 1] = ref;
    this.insertedCell = at;
    this.#setCount(this.count + 1);
    return true;
  }

  /** Empties a cell and moves the following cells up. */
  remove(cell: number): void {
    const { words, end, first } = this;
    let at = cell;
    for (let next = at + 2; next < end && words[next + 1] !== 0; next += 2) {
      if (first + 2 * homeOf(words[next], this.depth, this.cells) === next) break;
      words[at] = words[next];
      words[at + 1] = words[next + 1];
      at = next;
    }
    words[at] = 0;
    words[at + 1] = 0;
    this.#setCount(this.count - 1);
  }

  /** Copies the entries in cells [cell, cellEnd) of another page. Returns false if not all of them fit. */
  take(from: PageView, cell: number, cellEnd: number): boolean {
    const { words, end } = this;
    let free = this.first;
    let count = this.count;
    for (let at = cell; at < cellEnd; at += 2) {
      const ref = from.words[at + 1];
      if (ref === 0) continue;
      const hash = from.words[at];
      const home = this.homeWord(hash);
      if (home > free) free = home;
      if (free >= end) return false;
      words[free] = hash;
      words[free + 1] = ref;
      free += 2;
      count++;
    }
    this.#setCount(count);
    return true;
  }

  #setCount(count: number): void {
    this.count = count;
    this.words[this.base + 1] = (this.cells << 16) | count;
  }
}
