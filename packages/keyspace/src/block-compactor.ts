// Compaction of the blocks of collections, a little per call.
//
// A block cannot be traced back to its key. So compaction works in passes: it retires all sparse segments at once, walks over all keys,
// and moves the blocks that it finds in those segments. A pass costs time for every key, so it begins only if it can free enough.
// Blocks with several owners cannot move. If they keep segments open, the next pass waits, and the wait doubles each time.

import { SEGMENT_UNITS, UNIT_BYTES } from '@slotmesh/arena';
import { type Blocks, Form, formOf, TreeMover } from '@slotmesh/collections';
import type { Store } from './store.ts';
import { ValueKind } from './value-kind.ts';

const SEGMENT_BYTES: number = SEGMENT_UNITS * UNIT_BYTES;
/** A pass has to promise this many segments, and this share of all data. */
const SEGMENTS_MIN = 4;
const SHARE_MIN = 1 / 64;
/** Calls to skip after a pass that has left segments open. An idle node calls twice a second. */
const WAIT_CALLS_MIN = 4;
const WAIT_CALLS_MAX = 512;
/** A look at a key takes about a quarter of the unit of work. */
const KEYS_PER_WORK = 4;

export class BlockCompactor {
  readonly #blocks: Blocks;
  readonly #databases: readonly { readonly store: Store }[];
  readonly #mover: TreeMover;
  #isRunning = false;
  /** The position of the pass. Each database has its field timers first, then its keys. */
  #database = 0;
  #isAtTimers = true;
  #slot = 0;
  #hash = 0;
  /** The entry at that position, if the last call has stopped within its value. Else 0. */
  #cutEntry = 0;
  /** Segments that the last pass could not empty, and the wait that follows from them. */
  #stuckSegments = 0;
  #waitCalls = 0;
  #nextWaitCalls = WAIT_CALLS_MIN;

  constructor(blocks: Blocks, databases: readonly { readonly store: Store }[]) {
    this.#blocks = blocks;
    this.#databases = databases;
    this.#mover = new TreeMover(blocks);
  }

  /** Works for about `limit` microseconds and returns how many: less than `limit` if nothing is left to do. `dataBytes` is the size of all data. */
  step(limit: number, dataBytes: number): number {
    if (!this.#isRunning && !this.#begin(dataBytes)) return 0;
    const mover = this.#mover;
    const { arena } = this.#blocks;
    mover.workLeft = limit;
    while (this.#database < this.#databases.length && arena.retiredCount > 0) {
      if (mover.workLeft <= 0) return limit;
      if (this.#advance(this.#databases[this.#database].store)) continue;
      this.#enter(this.#database + 1);
    }
    this.#end();
    return Math.min(limit, Math.ceil(limit - mover.workLeft));
  }

  #begin(dataBytes: number): boolean {
    const { arena, isReclaiming } = this.#blocks;
    const wanted = Math.max(SEGMENTS_MIN, (dataBytes * SHARE_MIN) / SEGMENT_BYTES);
    const isWaiting = this.#waitCalls > 0;
    if (isWaiting) this.#waitCalls--;
    // Deleted collections are freed first: no key leads to their blocks.
    if (isReclaiming) return false;
    if (arena.surplusSegments < wanted + (isWaiting ? this.#stuckSegments : 0)) return false;
    arena.retireSparse();
    this.#isRunning = true;
    this.#enter(0);
    return true;
  }

  #end(): void {
    const { arena } = this.#blocks;
    this.#isRunning = false;
    this.#stuckSegments = arena.retiredCount;
    arena.reopenRetired();
    const isStuck = this.#stuckSegments >= SEGMENTS_MIN;
    this.#waitCalls = isStuck ? this.#nextWaitCalls : 0;
    this.#nextWaitCalls = isStuck ? Math.min(2 * this.#waitCalls, WAIT_CALLS_MAX) : WAIT_CALLS_MIN;
  }

  #enter(database: number): void {
    this.#database = database;
    this.#isAtTimers = true;
    this.#slot = 0;
    this.#hash = 0;
    this.#cutEntry = 0;
    this.#mover.restart();
  }

  /** Continues in a database. Returns false at its end. */
  #advance(store: Store): boolean {
    if (store.entries.collectionCount === 0) return false;
    if (this.#isAtTimers) {
      store.fieldTimers.move(this.#mover);
      this.#isAtTimers = this.#mover.isCut;
      return true;
    }
    if (this.#cutEntry === 0) return this.#walk(store);
    const ref = this.#cutEntry;
    if (store.index.lists(this.#slot, this.#hash | 0, ref) && !this.#moveEntry(store, ref)) {
      return true;
    }
    this.#cutEntry = 0;
    this.#hash++;
    return true;
  }

  #walk(store: Store): boolean {
    const mover = this.#mover;
    const lastSlot = store.index.counts.length - 1;
    const count = Math.ceil(mover.workLeft * KEYS_PER_WORK);
    const hasMore = store.walk(this.#slot, this.#hash, lastSlot, count, (ref) => {
      if (this.#cutEntry !== 0) return;
      mover.workLeft -= 1 / KEYS_PER_WORK;
      if (store.entries.kindOf(ref) === ValueKind.string) return;
      mover.restart();
      if (mover.workLeft <= 0 || !this.#moveEntry(store, ref)) this.#cutEntry = ref;
    });
    if (this.#cutEntry === 0) {
      this.#slot = store.nextSlot;
      this.#hash = store.nextHash;
      return hasMore;
    }
    store.locateEntry(this.#cutEntry);
    this.#slot = store.entries.slotOf(this.#cutEntry);
    this.#hash = store.index.hash >>> 0;
    return true;
  }

  /** Returns false if blocks of the entry are left for the next call. */
  #moveEntry({ entries }: Store, ref: number): boolean {
    entries.open(ref);
    const { kind, bytes, valueStart } = entries;
    if (kind === ValueKind.string || formOf(bytes, valueStart) !== Form.trees) return true;
    this.#mover.moveValue(bytes, valueStart);
    return !this.#mover.isCut;
  }
}
