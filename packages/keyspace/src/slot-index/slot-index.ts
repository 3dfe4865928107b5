// Hot path: finds entries by slot and hash; bench in bench/keyspace.bench.ts.
//
// Each slot has a page of cells sorted by hash (index-page.ts), which grows with the slot. A page that would become too
// large is split into two, each for half of its range of hashes, and the slot gets a directory of pages. This is
// extendible hashing: only one page, or a directory of four bytes per thousand keys, ever grows at once. The order by
// slot and hash never changes, so scans and snapshots use it.

import {
  type Arena,
  type KeyProbe,
  PAGE_UNITS_MAX,
  UNIT_BITS,
  UNIT_MASK,
  UNIT_WORDS,
} from '@slotmesh/arena';
import type { Entries } from '../entries/entries.ts';
import { cellsIn, homeOf, PAGE_HEADER_WORDS, PageView, unitsFor } from './index-page.ts';

/** In place of a page: the slot has a directory. No block has this reference. */
const DIRECTORY = -1;
/** A slot has at most 2^22 pages, enough for four billion keys. */
const DEPTH_MAX = 22;
/** Slots are summed up in groups of 2^7, to find a random key faster. */
const GROUP_BITS = 7;
/** Empty places that a random draw may hit before it takes the next entry instead. */
const DRAW_TRIES = 16;
const NO_SLOT = -1;
const HASHES: number = 2 ** 32;

interface Directory {
  /** Number of leading hash bits that select the page. */
  depth: number;
  pages: Int32Array;
  /** By place: the depth of the page there. */
  depths: Uint8Array;
}

export class SlotIndex {
  size = 0;
  /** Number of keys by slot. */
  readonly counts: Uint32Array;
  /** Sequence number of the newest open snapshot, 0 if none is open. New pages get it as their stamp. */
  newestSnapshot = 0;
  /** Bytes of the tables outside of the arena. */
  tableBytes: number;
  /**
   * The hash that `locate` looked for, the page where it belongs (0 if there is none), and the first word of the found
   * cell.
   */
  hash = 0;
  page = 0;
  cell = 0;

  readonly #arena: Arena;
  readonly #entries: Entries;
  readonly #roots: Int32Array;
  readonly #groups: Uint32Array;
  readonly #directories: Map<number, Directory> = new Map();
  /** Depth of the page that `#pageOf` returned last. */
  #depth = 0;
  /** Where {@link drawEntry} has found its entry in the page in view. */
  #drawnCell = 0;
  /** The directory that was used last. */
  #latest: Directory | null = null;
  #latestSlot = NO_SLOT;
  /** See {@link presize}. */
  #presizedSlot = NO_SLOT;
  #presizedCount = 0;
  readonly #view: PageView;
  readonly #target: PageView;

  /** `newTable` returns a zero for each slot. */
  constructor(newTable: () => Uint32Array, arena: Arena, entries: Entries) {
    this.#arena = arena;
    this.#entries = entries;
    this.counts = newTable();
    const slotCount = this.counts.length;
    this.#roots = new Int32Array(newTable().buffer, 0, slotCount);
    this.#groups = new Uint32Array((slotCount >> GROUP_BITS) + 1);
    this.tableBytes = 2 * slotCount * Int32Array.BYTES_PER_ELEMENT + this.#groups.byteLength;
    this.#view = new PageView(arena);
    this.#target = new PageView(arena);
  }

  /**
   * Returns the entry of the key in the probe, or 0. Does not read the page's header, because that would wait for memory.
   */
  locate(slot: number, probe: KeyProbe): number {
    const { hash } = probe;
    const page = this.#pageOf(slot, hash);
    this.hash = hash;
    this.page = page;
    if (page === 0) return 0;
    const words = this.#arena.words[page >>> UNIT_BITS];
    const cells = cellsIn(this.#arena.unitsAt(page));
    const first = pageCells(page);
    const end = first + cells * 2;
    let at = (first + 2 * homeOf(hash, this.#depth, cells)) | 0;
    // Smaller hashes that were pushed behind their home cells come first.
    while (at < end && words[at] >>> 0 < hash >>> 0 && words[(at + 1) | 0] !== 0) at = (at + 2) | 0;
    for (; at < end && words[at] === hash; at += 2) {
      const ref = words[at + 1];
      if (ref === 0) return 0;
      if (this.#entries.matches(ref, probe)) {
        this.cell = at;
        return ref;
      }
    }
    return 0;
  }

  /** Sets `page` and `cell` to the start of the search for a hash, without reading the page. For {@link Prefetcher}. */
  aim(slot: number, hash: number): void {
    const page = this.#pageOf(slot, hash);
    this.page = page;
    const cells = cellsIn(this.#arena.unitsAt(page));
    this.cell = pageCells(page) + 2 * homeOf(hash, this.#depth, cells);
  }

  /** The first entry with a hash in the cells from `cell` on, whatever its key. 0 if there is none. */
  refFrom(page: number, cell: number, hash: number): number {
    const words = this.#arena.words[page >>> UNIT_BITS];
    const end = pageCells(page) + 2 * cellsIn(this.#arena.unitsAt(page));
    for (let at = cell; at < end; at += 2) {
      const ref = words[at + 1];
      if (words[at] === hash || ref === 0) return ref;
      if (words[at] >>> 0 > hash >>> 0) return 0;
    }
    return 0;
  }

  /** Sets `page` and `cell` to the cell of an existing entry. */
  locateEntry(slot: number, hash: number, ref: number): void {
    const page = this.#pageOf(slot, hash);
    const view = this.#view;
    view.open(page);
    let at = view.homeWord(hash);
    while (view.words[at + 1] !== ref) {
      at += 2;
      if (at >= view.end) throw new Error('the index does not contain an entry that exists');
    }
    this.hash = hash;
    this.page = page;
    this.cell = at;
  }

  /** Replaces the reference in the located cell. */
  replace(ref: number): void {
    this.#arena.words[this.page >>> UNIT_BITS][this.cell + 1] = ref;
  }

  /** Adds an entry, and locates it. Its key must not exist in the index. */
  insert(slot: number, hash: number, ref: number): void {
    this.size++;
    this.counts[slot]++;
    this.#groups[slot >> GROUP_BITS]++;
    for (;;) {
      const page = this.#pageOf(slot, hash);
      if (page === 0) this.#createPage(slot, hash);
      else this.#view.open(page);
      if (this.#view.insert(hash, ref)) break;
      this.#grow();
    }
    this.hash = hash;
    this.page = this.#view.ref;
    this.cell = this.#view.insertedCell;
  }

  /**
   * The first page of an empty slot will have room for `count` entries, so that it need not grow step by step. The page of the slot that
   * was presized before shrinks if it has too much room.
   */
  presize(slot: number, count: number): void {
    const page = this.#presizedSlot === NO_SLOT ? 0 : this.#roots[this.#presizedSlot];
    this.#presizedSlot = slot;
    this.#presizedCount = count;
    if (page === 0 || page === DIRECTORY) return;
    const view = this.#view;
    view.open(page);
    if (view.count * 5 < view.cells * 3 && view.cells > 8) this.#resize(unitsFor(view.count));
  }

  /** Removes the located entry. */
  remove(): void {
    const view = this.#view;
    view.open(this.page);
    view.remove(this.cell);
    this.#uncount(view.slot, 1);
    if (view.count === 0) this.#dropPage();
    else if (view.count * 3 < view.cells && view.cells > 8) this.#resize(unitsFor(view.count));
  }

  /**
   * Removes all pages of a slot that is not empty, and returns them. The caller frees the pages, and subtracts the
   * returned table from {@link tableBytes} when it drops the table.
   */
  detach(slot: number): Int32Array {
    const directory = this.#directories.get(slot);
    const pages = directory?.pages ?? Int32Array.of(this.#roots[slot]);
    this.tableBytes += pages.byteLength - (directory === undefined ? 0 : bytesOf(directory));
    this.#uncount(slot, this.counts[slot]);
    this.#roots[slot] = 0;
    this.#forgetDirectory(slot);
    return pages;
  }

  /** Whether the index contains an entry. It does not contain the entries of dropped slots. */
  lists(slot: number, hash: number, ref: number): boolean {
    const page = this.#pageOf(slot, hash);
    if (page === 0) return false;
    const view = this.#view;
    view.open(page);
    for (let at = view.homeWord(hash); at < view.end && view.words[at + 1] !== 0; at += 2) {
      if (view.words[at + 1] === ref) return true;
    }
    return false;
  }

  /** Opens in `view` the first page of the slot with hashes from `from` on. Returns false if there is none. */
  seek(slot: number, from: number, view: PageView): boolean {
    const root = this.#roots[slot];
    if (root === 0 || from >= HASHES) return false;
    if (root !== DIRECTORY) {
      view.open(root);
      return true;
    }
    const { pages, depth } = this.#directoryOf(slot);
    for (let i = from >>> (32 - depth); i < pages.length; i++) {
      if (pages[i] === 0) continue;
      view.open(pages[i]);
      return true;
    }
    return false;
  }

  /** A random entry, or 0 if there is none. `random()` returns a uint32. */
  drawEntry(random: () => number): number {
    if (this.size === 0) return 0;
    let left = drawBelow(random, this.size);
    let group = 0;
    while (left >= this.#groups[group]) left -= this.#groups[group++];
    let slot = group << GROUP_BITS;
    while (left >= this.counts[slot]) left -= this.counts[slot++];
    const view = this.#view;
    // A directory may have empty places, and a bad random generator might always hit them, so the tries are limited.
    let tries = DRAW_TRIES;
    while (!this.seek(slot, --tries > 0 ? random() : 0, view));
    let cell = drawBelow(random, view.cells);
    while (view.words[view.first + 2 * cell + 1] === 0) {
      cell = --tries > 0 ? drawBelow(random, view.cells) : (cell + 1) % view.cells;
    }
    this.#drawnCell = cell;
    return view.words[view.first + 2 * cell + 1];
  }

  /**
   * Writes random entries to `refs`; the index must not be empty. Neighbours in a page have nothing in common but their slot and a part
   * of their hash, and they come from memory together.
   */
  drawEntries(random: () => number, refs: Int32Array, wanted: number): void {
    for (let count = 0; count < wanted; ) {
      refs[count++] = this.drawEntry(random);
      const { words, first, cells } = this.#view;
      const end = Math.min(wanted, count + this.#view.count - 1);
      for (let cell = this.#drawnCell + 1; count < end; cell++) {
        if (cell === cells) cell = 0;
        const ref = words[first + 2 * cell + 1];
        if (ref !== 0) refs[count++] = ref;
      }
    }
  }

  /** A page has moved to another block. */
  relocatePage(page: number, to: number): void {
    this.#view.open(page);
    this.#link(to);
  }

  // ---- pages ---------------------------------------------------------------------------------------------------

  /** The page for a hash, or 0. Sets `#depth` to its depth. */
  #pageOf(slot: number, hash: number): number {
    const root = this.#roots[slot];
    if (root === DIRECTORY) return this.#pageInDirectory(slot, hash);
    this.#depth = 0;
    return root;
  }

  #forgetDirectory(slot: number): void {
    this.#directories.delete(slot);
    this.#latest = null;
    this.#latestSlot = NO_SLOT;
  }

  #directoryOf(slot: number): Directory {
    // Commands with several keys use one slot.
    if (slot !== this.#latestSlot) {
      this.#latest = this.#directories.get(slot)!;
      this.#latestSlot = slot;
    }
    return this.#latest!;
  }

  #pageInDirectory(slot: number, hash: number): number {
    const { pages, depths, depth } = this.#directoryOf(slot);
    const place = hash >>> (32 - depth);
    this.#depth = depths[place];
    return pages[place];
  }

  #createPage(slot: number, hash: number): void {
    const depth = this.#roots[slot] === DIRECTORY ? this.#directories.get(slot)!.depth : 0;
    const prefix = depth === 0 ? 0 : hash & (-1 << (32 - depth));
    const units = unitsFor(slot === this.#presizedSlot ? this.#presizedCount : 1);
    this.#presizedCount = 1;
    this.#view.create(slot, depth, prefix, this.newestSnapshot, units);
    this.#link(this.#view.ref);
  }

  /** Replaces all references to the page in view by `page`. */
  #link(page: number): void {
    const { slot, depth, prefix } = this.#view;
    if (this.#roots[slot] !== DIRECTORY) {
      this.#roots[slot] = page;
      return;
    }
    const directory = this.#directories.get(slot)!;
    const from = prefix >>> (32 - directory.depth);
    const to = from + 2 ** (directory.depth - depth);
    directory.pages.fill(page, from, to);
    directory.depths.fill(depth, from, to);
  }

  #uncount(slot: number, count: number): void {
    this.size -= count;
    this.counts[slot] -= count;
    this.#groups[slot >> GROUP_BITS] -= count;
  }

  #dropPage(): void {
    const { slot, ref } = this.#view;
    this.#link(0);
    if (this.counts[slot] === 0) {
      this.#roots[slot] = 0;
      const directory = this.#directories.get(slot);
      if (directory !== undefined) this.tableBytes -= bytesOf(directory);
      this.#forgetDirectory(slot);
    }
    this.#arena.free(ref);
  }

  #grow(): void {
    const units = this.#arena.unitsAt(this.#view.ref);
    if (units >= PAGE_UNITS_MAX) this.#split();
    else this.#resize(Math.min(units + (units >> 2) + 1, PAGE_UNITS_MAX));
  }

  /** Moves the page in view to a block of at least `units`. */
  #resize(units: number): void {
    const { ref, first, end, slot, depth, prefix, stamp, count } = this.#view;
    const page = this.#build(slot, depth, prefix, stamp, units, first, end, count);
    this.#link(page);
    this.#arena.free(ref);
  }

  /** Splits the page in view into two, each for half of its range of hashes. */
  #split(): void {
    const { ref, words, first, end, slot, depth, prefix, stamp, count } = this.#view;
    if (depth === DEPTH_MAX) throw new Error('too many keys share their hash');
    if (this.#roots[slot] !== DIRECTORY) {
      const directory = { depth: 0, pages: Int32Array.of(ref), depths: new Uint8Array(1) };
      this.#directories.set(slot, directory);
      this.#latestSlot = NO_SLOT;
      this.tableBytes += bytesOf(directory);
      this.#roots[slot] = DIRECTORY;
    }
    const directory = this.#directories.get(slot)!;
    if (directory.depth === depth) {
      this.tableBytes += bytesOf(directory);
      double(directory);
    }
    const bit = 1 << (31 - depth);
    const upper = (prefix | bit) >>> 0;
    let middle = first;
    let below = 0;
    for (; middle < end; middle += 2) {
      if (words[middle + 1] === 0) continue;
      if (words[middle] >>> 0 >= upper) break;
      below++;
    }
    const low = this.#build(slot, depth + 1, prefix, stamp, 0, first, middle, below);
    const high = this.#build(slot, depth + 1, upper | 0, stamp, 0, middle, end, count - below);
    const from = prefix >>> (32 - directory.depth);
    const half = 2 ** (directory.depth - depth - 1);
    directory.pages.fill(low, from, from + half);
    directory.pages.fill(high, from + half, from + 2 * half);
    directory.depths.fill(depth + 1, from, from + 2 * half);
    this.#arena.free(ref);
  }

  /** Creates a page with the entries of some cells of the page in view. Returns 0 if there are none. */
  #build(
    slot: number,
    depth: number,
    prefix: number,
    stamp: number,
    unitsMin: number,
    cell: number,
    cellEnd: number,
    count: number,
  ): number {
    if (count === 0) return 0;
    const target = this.#target;
    let units = Math.max(unitsMin, unitsFor(count));
    for (;;) {
      target.create(slot, depth, prefix, stamp, units);
      if (target.take(this.#view, cell, cellEnd)) return target.ref;
      this.#arena.free(target.ref);
      if (units === PAGE_UNITS_MAX) throw new Error('too many keys share their hash');
      units = Math.min(units + (units >> 2) + 1, PAGE_UNITS_MAX);
    }
  }
}

/** A random number below `limit`. Without the shifts V8 would divide floating point numbers, which takes ten times as long. */
export function drawBelow(random: () => number, limit: number): number {
  return ((random() >>> 0) % (limit >>> 0)) >>> 0;
}

/** The first word of a page's cells in its segment. */
function pageCells(page: number): number {
  return (page & UNIT_MASK) * UNIT_WORDS + PAGE_HEADER_WORDS;
}

function bytesOf({ pages, depths }: Directory): number {
  return pages.byteLength + depths.byteLength;
}

function double(directory: Directory): void {
  const { pages, depths } = directory;
  const size = pages.length * 2;
  directory.pages = new Int32Array(size).map((_, i) => pages[i >> 1]);
  directory.depths = new Uint8Array(size).map((_, i) => depths[i >> 1]);
  directory.depth++;
}
