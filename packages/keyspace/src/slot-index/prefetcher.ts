// Hot path: prefetches the memory that the lookups of several keys will need; bench in bench/keyspace.bench.ts.
//
// In a large database a lookup waits for memory twice: for the cell in the index and for the entry. For one key after the
// other, this takes longer than the commands themselves. So one loop reads the cells of all keys, and another loop reads
// their entries. The loops do nothing else, because the processor can only overlap reads that are few instructions apart.

import {
  type Arena,
  type KeyProbe,
  SEGMENT_UNITS,
  UNIT_BITS,
  UNIT_MASK,
  UNIT_WORDS,
} from '@slotmesh/arena';
import type { SlotIndex } from './slot-index.ts';

/** Keys per batch: somewhat more than the number of reads that a processor can overlap. */
const KEYS_MAX = 64;
/** Words per cache line. */
const LINE_WORDS = 16;
const SEGMENT_WORDS: number = SEGMENT_UNITS * UNIT_WORDS;

export class Prefetcher {
  #count = 0;
  /** Combines all words that were read. Without a result, the compiler could remove the reads. */
  seen = 0;
  readonly #arena: Arena;
  readonly #index: SlotIndex;
  readonly #hashes: Int32Array = new Int32Array(KEYS_MAX);
  readonly #pages: Int32Array = new Int32Array(KEYS_MAX);
  readonly #cells: Int32Array = new Int32Array(KEYS_MAX);
  readonly #refs: Int32Array = new Int32Array(KEYS_MAX);

  constructor(arena: Arena, index: SlotIndex) {
    this.#arena = arena;
    this.#index = index;
  }

  get isFull(): boolean {
    return this.#count === KEYS_MAX;
  }

  /** Adds the key in the probe. The batch must not be full. */
  add(slot: number, probe: KeyProbe): void {
    const at = this.#count;
    const index = this.#index;
    if (index.counts[slot] === 0) return;
    index.aim(slot, probe.hash);
    if (index.page === 0) return;
    this.#hashes[at] = probe.hash;
    this.#pages[at] = index.page;
    this.#cells[at] = index.cell;
    this.#count = at + 1;
  }

  fetch(): void {
    const count = this.#count;
    this.#count = 0;
    if (count < 2) return;
    const { words } = this.#arena;
    const pages = this.#pages;
    const cells = this.#cells;
    const refs = this.#refs;
    let seen = 0;
    for (let i = 0; i < count; i++) seen ^= words[pages[i] >>> UNIT_BITS][cells[i]];
    for (let i = 0; i < count; i++) {
      refs[i] = this.#index.refFrom(pages[i], cells[i], this.#hashes[i]);
    }
    // Reference 0 leads to valid memory as well.
    for (let i = 0; i < count; i++) {
      seen ^= words[refs[i] >>> UNIT_BITS][(refs[i] & UNIT_MASK) * UNIT_WORDS];
    }
    for (let i = 0; i < count; i++) {
      const next = (refs[i] & UNIT_MASK) * UNIT_WORDS + LINE_WORDS;
      seen ^= words[refs[i] >>> UNIT_BITS][next & (SEGMENT_WORDS - 1)];
    }
    this.seen = seen;
  }

  /** Prefetches the entries of the cells in `cells[from, end)`. */
  fetchEntries(cells: Int32Array, from: number, end: number): void {
    const { words } = this.#arena;
    let seen = 0;
    for (let at = from + 1; at < end; at += 2) {
      const ref = cells[at];
      const segment = words[ref >>> UNIT_BITS];
      const first = (ref & UNIT_MASK) * UNIT_WORDS;
      seen ^= segment[first] ^ segment[(first + LINE_WORDS) & (SEGMENT_WORDS - 1)];
    }
    this.seen = seen;
  }
}
