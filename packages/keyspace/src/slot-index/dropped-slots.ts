// Slots that were deleted as a whole. A dropped slot is empty at once, and its entries and pages are freed later, in
// slices.
//
// To drop a slot, its pages are taken out of the index. New keys of the slot get new pages. An open snapshot that has not
// reached the slot yet has a claim on the old pages: it visits the entries of each page right before they are freed. The
// compactor waits until all dropped slots are freed, because it cannot find their blocks.

import type { Arena } from '@slotmesh/arena';
import type { Entries } from '../entries/entries.ts';
import { PageView } from './index-page.ts';
import type { SlotIndex } from './slot-index.ts';

/** What an open snapshot still needs of a dropped slot. */
export interface SlotClaim {
  /** Whether the snapshot has yet to visit entries of a page. */
  needs(view: PageView): boolean;
  /** Visits about `limit` of them, and returns how many. Large entries count as several. */
  take(view: PageView, limit: number): number;
  /** Called after the last page. */
  end(): void;
}

interface DroppedSlot {
  /** The slot's pages in the form of a directory: a page may be repeated, and 0 means no page. */
  readonly pages: Int32Array;
  readonly claims: readonly SlotClaim[];
  /** The page that is being freed, and the next word among its cells. */
  page: number;
  word: number;
}

export class DroppedSlots {
  readonly #arena: Arena;
  readonly #index: SlotIndex;
  readonly #entries: Entries;
  readonly #view: PageView;
  readonly #slots: DroppedSlot[] = [];

  constructor(arena: Arena, index: SlotIndex, entries: Entries) {
    this.#arena = arena;
    this.#index = index;
    this.#entries = entries;
    this.#view = new PageView(arena);
  }

  /** Whether all dropped slots are freed. */
  get isIdle(): boolean {
    return this.#slots.length === 0;
  }

  add(slot: number, claims: readonly SlotClaim[]): void {
    this.#entries.dropSlot(slot);
    const pages = this.#index.detach(slot);
    this.#slots.push({ pages, claims, page: 0, word: 0 });
  }

  /**
   * Frees about `limit` entries and returns how many; 0 if there are none. Entries that a snapshot visits count twice.
   */
  release(limit: number): number {
    let done = 0;
    while (done < limit && this.#slots.length > 0) {
      const slot = this.#slots[0];
      const { pages, page } = slot;
      if (page === pages.length) {
        this.#index.tableBytes -= pages.byteLength;
        this.#slots.shift();
        for (const claim of slot.claims) claim.end();
      } else if (pages[page] === 0 || (page > 0 && pages[page] === pages[page - 1])) slot.page++;
      else done += this.#releasePage(slot, limit - done);
    }
    return done;
  }

  /** Frees entries of the current page, and after the last one the page. */
  #releasePage(slot: DroppedSlot, limit: number): number {
    const view = this.#view;
    view.open(slot.pages[slot.page]);
    const { words, first, end } = view;
    let done = 0;
    for (const claim of slot.claims) {
      if (claim.needs(view)) done += claim.take(view, limit - done);
      if (claim.needs(view)) return done;
    }
    let at = first + slot.word;
    for (; at < end && done < limit; at += 2) {
      if (words[at + 1] === 0) continue;
      this.#entries.releaseDropped(words[at + 1]);
      done++;
    }
    slot.word = at - first;
    if (at < end) return done;
    this.#arena.free(view.ref);
    slot.page++;
    slot.word = 0;
    return done;
  }
}
