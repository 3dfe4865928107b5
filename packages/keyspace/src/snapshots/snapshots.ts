// Snapshots: the entries of some slots as of one moment, visited in slices between commands, without copying them first.
//
// A snapshot visits the index in the order of slots and hashes. Before an entry changes or is added, every open snapshot
// that has not reached its hash visits all entries of that hash, and notes that it did. So each snapshot visits each
// entry exactly once, and a write costs only what it changes.
//
// A page created while a snapshot is open has no entries that the snapshot needs. The page's stamp says so, also after it
// was split or moved. If a slot is dropped, the snapshot keeps a claim on its pages, and visits them before it continues.

import type { Arena } from '@slotmesh/arena';
import { treeMemory } from '@slotmesh/collections';
import type { Entries } from '../entries/entries.ts';
import {
  type ExpiryTime,
  NO_EXPIRY,
  type Snapshot,
  type SnapshotEntry,
  type SnapshotVisitor,
} from '../keyspace.ts';
import type { DroppedSlots, SlotClaim } from '../slot-index/dropped-slots.ts';
import { PageView } from '../slot-index/index-page.ts';
import type { Prefetcher } from '../slot-index/prefetcher.ts';
import type { SlotIndex } from '../slot-index/slot-index.ts';
import { ValueKind } from '../value-kind.ts';
import { SnapshotProgress } from './snapshot-progress.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Cells, of two words each, whose entries are prefetched together. */
const FETCHED_WORDS = 64;
/** An entry of a dropped slot counts once more for this many bytes, up to the size from which visitors keep a value without a copy. */
const COUNTED_BYTES = 256;
const COUNTED_BYTES_MAX: number = 128 * 1024;

class OpenSnapshot implements Snapshot {
  readonly sequence: number;
  readonly progress: SnapshotProgress = new SnapshotProgress();
  isOpen = true;
  /** Number of dropped slots with pages that the snapshot still needs. */
  claims = 0;
  /** The visitor has ended the running step. */
  isStepOver = false;
  readonly #owner: Snapshots;
  readonly #slots: ReadonlySet<number> | null;
  readonly #visit: SnapshotVisitor;

  constructor(
    owner: Snapshots,
    sequence: number,
    slots: ReadonlySet<number> | null,
    visit: SnapshotVisitor,
  ) {
    this.#owner = owner;
    this.sequence = sequence;
    this.#slots = slots;
    this.#visit = visit;
  }

  covers(slot: number): boolean {
    return this.#slots === null || this.#slots.has(slot);
  }

  take(entry: SnapshotEntry): void {
    this.#visit(entry);
  }

  step(count: number): boolean {
    return this.isOpen && this.#owner.step(this, count);
  }

  endStep(): void {
    this.isStepOver = true;
  }

  get heldBytes(): number {
    return this.progress.heldBytes;
  }

  close(): void {
    if (this.isOpen) this.#owner.close(this);
  }
}

/** The object that visitors get. It is reused, because one object per entry would be millions of objects of garbage. */
class ShownEntry implements SnapshotEntry {
  slot = 0;
  kind: ValueKind = ValueKind.string;
  type = '';
  keyBytes: Uint8Array = NO_BYTES;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Uint8Array = NO_BYTES;
  valueStart = 0;
  valueEnd = 0;
  expireAtMs: ExpiryTime = NO_EXPIRY;
}

/** The open snapshots of one store. */
export class Snapshots {
  readonly #index: SlotIndex;
  readonly #entries: Entries;
  readonly #dropped: DroppedSlots;
  readonly #prefetcher: Prefetcher;
  readonly #typeNames: readonly string[];
  readonly #view: PageView;
  readonly #entry: ShownEntry = new ShownEntry();
  #open: OpenSnapshot[] = [];
  #lastSequence = 0;
  /** The hash where the last call of `#visit` stopped. */
  #nextHash = 0;

  constructor(
    arena: Arena,
    index: SlotIndex,
    entries: Entries,
    dropped: DroppedSlots,
    prefetcher: Prefetcher,
    typeNames: readonly string[],
  ) {
    this.#index = index;
    this.#entries = entries;
    this.#dropped = dropped;
    this.#prefetcher = prefetcher;
    this.#typeNames = typeNames;
    this.#view = new PageView(arena);
  }

  /** No snapshot is open. */
  get isIdle(): boolean {
    return this.#open.length === 0;
  }

  /** Drops the references to the entry shown last, so that their memory can be freed. */
  forgetEntry(): void {
    this.#entry.keyBytes = NO_BYTES;
    this.#entry.valueBytes = NO_BYTES;
  }

  start(slots: ReadonlySet<number> | null, visit: SnapshotVisitor): Snapshot {
    const snapshot = new OpenSnapshot(this, ++this.#lastSequence, slots, visit);
    this.#open.push(snapshot);
    this.#index.newestSnapshot = snapshot.sequence;
    return snapshot;
  }

  close(snapshot: OpenSnapshot): void {
    snapshot.isOpen = false;
    this.#open = this.#open.filter((other) => other !== snapshot);
    this.#index.newestSnapshot = this.#open.at(-1)?.sequence ?? 0;
  }

  /** Call this before an entry with this hash (signed) is changed, added or removed in a page, if a snapshot is open. */
  visitBeforeChange(page: number, hash: number): void {
    const view = this.#view;
    view.open(page);
    const { stamp, slot } = view;
    if (stamp >= this.#index.newestSnapshot) return;
    const unsigned = hash >>> 0;
    for (const snapshot of this.#open) {
      const { progress } = snapshot;
      if (snapshot.sequence <= stamp || !snapshot.covers(slot)) continue;
      if (progress.isPast(slot, unsigned) || !progress.addEarly(slot, hash)) continue;
      this.#visitHash(snapshot, view, hash);
    }
  }

  /** The claims of the open snapshots on a slot that is about to be dropped. */
  claimsOn(slot: number): SlotClaim[] {
    const claims: SlotClaim[] = [];
    for (const snapshot of this.#open) {
      const { progress } = snapshot;
      if (progress.slot > slot || !snapshot.covers(slot)) continue;
      let fromHash = progress.slot === slot ? progress.hash : 0;
      snapshot.claims++;
      claims.push({
        needs: (view) =>
          snapshot.isOpen && view.stamp < snapshot.sequence && view.hashEnd > fromHash,
        take: (view, limit) => {
          const count = this.#visit(snapshot, view, fromHash, limit, true);
          fromHash = this.#nextHash;
          return count;
        },
        end: () => {
          snapshot.claims--;
        },
      });
    }
    return claims;
  }

  step(snapshot: OpenSnapshot, count: number): boolean {
    const view = this.#view;
    const { progress } = snapshot;
    const { counts } = this.#index;
    let left = count;
    snapshot.isStepOver = false;
    while (snapshot.claims > 0) {
      if (left <= 0 || snapshot.isStepOver) return true;
      left -= this.#dropped.release(left);
    }
    while (progress.slot < counts.length) {
      const { slot } = progress;
      const hasMore = counts[slot] > 0 && snapshot.covers(slot);
      if (!hasMore || !this.#index.seek(slot, progress.hash, view)) {
        progress.slot++;
        progress.hash = 0;
        continue;
      }
      if (left <= 0 || snapshot.isStepOver) return true;
      if (view.stamp < snapshot.sequence) {
        left -= this.#visit(snapshot, view, progress.hash, left, false);
        progress.hash = this.#nextHash;
      } else {
        left--;
        progress.hash = view.hashEnd;
      }
    }
    this.close(snapshot);
    return false;
  }

  /**
   * Visits about `limit` entries of a page from a hash on, except those that were visited early. Entries with the same
   * hash are visited together. Returns how many were examined, and sets `#nextHash` to where to continue. A dropped slot is also
   * visited outside of the snapshot's steps, so its entries count by their size.
   */
  #visit(
    snapshot: OpenSnapshot,
    view: PageView,
    from: number,
    limit: number,
    isDropped: boolean,
  ): number {
    const { words, end, slot, prefix } = view;
    const { progress } = snapshot;
    let at = from > prefix >>> 0 ? view.homeWord(from) : view.first;
    let fetched = at;
    let count = 0;
    let last = -1;
    for (; at < end; at += 2) {
      if (at === fetched) {
        fetched = Math.min(at + FETCHED_WORDS, end);
        this.#prefetcher.fetchEntries(words, at, fetched);
      }
      const ref = words[at + 1];
      const hash = words[at] >>> 0;
      if (ref === 0 || hash < from) continue;
      if (hash !== last) {
        if (count >= limit || (snapshot.isStepOver && !isDropped)) {
          this.#nextHash = hash;
          return count;
        }
        last = hash;
      }
      count++;
      if (progress.wasVisitedEarly(slot, hash)) continue;
      this.#take(snapshot, slot, ref);
      if (isDropped) count += sizeCount(this.#entry);
    }
    this.#nextHash = view.hashEnd;
    return Math.max(1, count);
  }

  /** Visits the entries of a page that have this hash. */
  #visitHash(snapshot: OpenSnapshot, view: PageView, hash: number): void {
    const { words, end, slot } = view;
    for (let at = view.homeWord(hash); at < end; at += 2) {
      const ref = words[at + 1];
      if (ref === 0 || words[at] >>> 0 > hash >>> 0) return;
      if (words[at] === hash) this.#take(snapshot, slot, ref);
    }
  }

  #take(snapshot: OpenSnapshot, slot: number, ref: number): void {
    snapshot.take(this.show(slot, ref));
  }

  /** Describes an entry, until the next call. */
  show(slot: number, ref: number): SnapshotEntry {
    const entries = this.#entries;
    entries.open(ref);
    entries.openKey(ref);
    const entry = this.#entry;
    entry.slot = slot;
    entry.kind = entries.kind;
    entry.type = this.#typeNames[entries.kind];
    entry.keyBytes = entries.keyBytes;
    entry.keyStart = entries.keyStart;
    entry.keyEnd = entries.keyEnd;
    entry.valueBytes = entries.bytes;
    entry.valueStart = entries.valueStart;
    entry.valueEnd = entries.valueEnd;
    entry.expireAtMs = entries.expireAtMs;
    return entry;
  }
}

function sizeCount({ kind, valueBytes, valueStart, valueEnd }: SnapshotEntry): number {
  const trees = kind === ValueKind.string ? 0 : treeMemory(valueBytes, valueStart);
  return Math.floor(Math.min(valueEnd - valueStart + trees, COUNTED_BYTES_MAX) / COUNTED_BYTES);
}
