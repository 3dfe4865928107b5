// Compaction: releases memory that deletions have left free, a little per call.
//
// First, the blocks of sparse segments move to free blocks in other segments of their class, until a segment is empty.
// Then whole segments move, so that a region becomes empty and returns to the system.

import {
  type Arena,
  type KeyProbe,
  SEGMENT_UNITS,
  UNIT_BITS,
  UNIT_MASK,
  UNIT_WORDS,
} from '@slotmesh/arena';
import type { Entries } from './entries/entries.ts';
import { KIND_MASK, KIND_PAGE, KIND_SHIFT } from './entries/entry-layout.ts';
import type { SlotIndex } from './slot-index/slot-index.ts';

/** A segment is sparse if less than this share of its blocks is in use. */
const SPARSE_SHARE = 0.8;
/** A segment below the average of its class is emptied too, while this share of their class's segments could be released. */
const SURPLUS_SHARE = 1 / 32;
/** Segments examined in one search for a sparse one. */
const SEARCHED_MAX = 2048;
const NO_SEGMENT = -1;
/** A block counts once, and again for each 4 KiB: to copy 4 KiB takes about as long as to find an entry. */
const COUNTED_UNITS_BITS = 9;
const MOVED_SEGMENT_COUNT: number = SEGMENT_UNITS >>> COUNTED_UNITS_BITS;

export class Compactor {
  readonly #arena: Arena;
  readonly #entries: Entries;
  readonly #index: SlotIndex;
  readonly #probe: KeyProbe;
  /** The segment that is being emptied, and the next unit in it. */
  #segment = NO_SEGMENT;
  #unit = 0;
  /** The segment where the next search begins. */
  #search = 0;

  constructor(arena: Arena, entries: Entries, index: SlotIndex, probe: KeyProbe) {
    this.#arena = arena;
    this.#entries = entries;
    this.#index = index;
    this.#probe = probe;
  }

  /**
   * Moves blocks until `limit` is reached, and returns how many it moved: less than `limit` if nothing is left to do. Large
   * blocks and whole segments count as several blocks.
   */
  step(limit: number): number {
    const arena = this.#arena;
    let moved = 0;
    while (moved < limit) {
      if (arena.retired !== this.#segment || this.#segment === NO_SEGMENT) {
        if (!this.#findSparse()) break;
      }
      const segment = this.#segment;
      const words = arena.words[segment];
      const units = arena.blockUnits(segment);
      const end = arena.freshIn(segment);
      while (this.#unit < end && words[this.#unit * UNIT_WORDS] === 0) this.#unit += units;
      // The arena closes the segment when its last block moves.
      this.#move((segment << UNIT_BITS) | this.#unit);
      this.#unit += units;
      moved += 1 + (units >>> COUNTED_UNITS_BITS);
    }
    while (moved < limit && arena.moveSegment()) moved += MOVED_SEGMENT_COUNT;
    return Math.min(moved, limit);
  }

  #findSparse(): boolean {
    const arena = this.#arena;
    const count = Math.min(arena.segmentCount, SEARCHED_MAX);
    for (let i = 0; i < count; i++) {
      const segment = this.#search++ % arena.segmentCount;
      if (!arena.isOpen(segment)) continue;
      const used = arena.usedIn(segment);
      const capacity = arena.capacityOf(segment);
      const share = arena.surplusShare(segment);
      const usedShareMax =
        share >= SURPLUS_SHARE ? Math.max(1 - share, SPARSE_SHARE) : SPARSE_SHARE;
      if (used > capacity * usedShareMax) continue;
      if (arena.freeBeside(segment) < used) continue;
      arena.retire(segment);
      this.#segment = segment;
      this.#unit = 0;
      return true;
    }
    return false;
  }

  #move(ref: number): void {
    const arena = this.#arena;
    const words = arena.words[ref >>> UNIT_BITS];
    const at = (ref & UNIT_MASK) * UNIT_WORDS;
    if ((words[at] & KIND_MASK) >> KIND_SHIFT === KIND_PAGE) {
      const units = arena.unitsAt(ref);
      const to = arena.allocatePage(units);
      const target = arena.words[to >>> UNIT_BITS];
      target.set(words.subarray(at, at + units * UNIT_WORDS), (to & UNIT_MASK) * UNIT_WORDS);
      this.#index.relocatePage(ref, to);
      arena.free(ref);
      return;
    }
    const entries = this.#entries;
    entries.openKey(ref);
    this.#probe.read(entries.keyBytes, entries.keyStart, entries.keyEnd);
    this.#index.locateEntry(entries.slotOf(ref), this.#probe.hash, ref);
    this.#index.replace(entries.move(ref));
  }
}
