// The entries of all databases as they are at one moment, for a writer that works in steps.
//
// Every database has a snapshot from the beginning. A write to an entry that its snapshot has not reached hands the entry over first, so
// entries arrive during steps and inside commands. The writer takes an entry at once if that is quick. Otherwise the entry is kept, and
// written before the walk continues: its memory may be the snapshot's alone.
//
// A huge value takes long, and all changed entries would pile up meanwhile. So huge values come last, unless memory is short.

import type { Collections } from '@slotmesh/collections';
import type { Database, Snapshot } from '@slotmesh/keyspace';
import type { DataTypes } from '../data/registry/data-type.ts';
import { type EntryBytes, KeptEntries, type KeptEntry } from './kept-entries.ts';

/** Some ten milliseconds of writing. */
const HUGE_BYTES: number = 4 * 1024 * 1024;

/** An entry counts as one entry of a step, and as one more for this many bytes. */
export const BYTES_PER_ENTRY = 1024;

/** The number of keys in a snapshot, which has those of hidden slots too. `slots`: it has only these. */
export function countKeys(database: Database, slots?: ReadonlySet<number>): number {
  let count = slots === undefined ? database.size : 0;
  for (const slot of slots ?? database.hiddenSlots) count += database.countInSlot(slot);
  return count;
}

/** The memory of a key with its value, as a measure of the work to write them. */
export function entrySize(types: DataTypes, entry: EntryBytes): number {
  const { kind, valueBytes, valueStart, valueEnd } = entry;
  return entry.keyEnd - entry.keyStart + types.of(kind).size(valueBytes, valueStart, valueEnd);
}

/** Writes an entry at once, or returns false. Also runs inside of commands. */
export type TakeEntry = (database: number, entry: EntryBytes, sizeBytes: number) => boolean;

export class DatasetWalk {
  /** The number of keys in the snapshots. */
  readonly keyCount: number = 0;
  /** Keys that the snapshots have handed over. */
  visitedKeys = 0;
  /** The snapshots that have entries left. */
  readonly #snapshots: Snapshot[] = [];
  readonly #types: DataTypes;
  readonly #take: TakeEntry;
  readonly #isHurried: () => boolean;
  readonly #waiting: KeptEntries;
  readonly #huge: KeptEntries;
  /** The entry that is being written, and its queue. */
  #current: { readonly entry: KeptEntry; readonly queue: KeptEntries } | null = null;
  /** Bytes that the running step may still visit. */
  #bytesLeft = 0;

  /** `databases` by their numbers. `collections` are those of their keyspace. */
  constructor(
    types: DataTypes,
    databases: readonly Database[],
    { blocks }: Collections,
    take: TakeEntry,
    isHurried: () => boolean,
    slots?: ReadonlySet<number>,
  ) {
    this.#types = types;
    this.#take = take;
    this.#isHurried = isHurried;
    this.#waiting = new KeptEntries(blocks);
    this.#huge = new KeptEntries(blocks);
    for (const [number, database] of databases.entries()) {
      const count = countKeys(database, slots);
      if (count === 0) continue;
      this.keyCount += count;
      this.#snapshots.push(database.snapshot(slots ?? null, (entry) => this.#visit(number, entry)));
    }
  }

  /** The memory that only the walk needs, without shared blocks. */
  get heldBytes(): number {
    let bytes = this.#waiting.heldBytes + this.#huge.heldBytes;
    for (const snapshot of this.#snapshots) bytes += snapshot.heldBytes ?? 0;
    return bytes;
  }

  /** Whether the entry that is being handed over belongs to a step, and not to a command. */
  get isInStep(): boolean {
    return this.#bytesLeft > 0;
  }

  /** Whether all entries have been taken, at once or with {@link nextKept}. */
  get isDone(): boolean {
    return this.#snapshots.length === 0 && this.#waiting.isEmpty && this.#huge.isEmpty;
  }

  /** Hands about `count` entries over, and fewer if they are large. Returns false if a snapshot has ended. */
  step(count: number): boolean {
    this.#bytesLeft = count * BYTES_PER_ENTRY;
    const hasMore = this.#snapshots[0].step(count);
    this.#bytesLeft = 0;
    if (!hasMore) this.#snapshots.shift();
    return hasMore;
  }

  /** Releases the previous kept entry, and returns the next one. Null if the walk is done, or needs a {@link step}. */
  nextKept(): KeptEntry | null {
    this.#releaseCurrent();
    let queue = this.#waiting;
    if (queue.isEmpty) {
      queue = this.#huge;
      if (queue.isEmpty || (this.#snapshots.length > 0 && !this.#isHurried())) return null;
    }
    const entry = queue.shift()!;
    this.#current = { entry, queue };
    return entry;
  }

  /** Gives up the entries that are left. */
  close(): void {
    for (const snapshot of this.#snapshots.splice(0)) snapshot.close();
    this.#releaseCurrent();
    this.#waiting.clear();
    this.#huge.clear();
  }

  #releaseCurrent(): void {
    this.#current?.queue.release(this.#current.entry);
    this.#current = null;
  }

  #visit(database: number, entry: EntryBytes): void {
    this.visitedKeys++;
    const sizeBytes = entrySize(this.#types, entry);
    if (!this.#take(database, entry, sizeBytes)) {
      (sizeBytes > HUGE_BYTES ? this.#huge : this.#waiting).push(database, entry);
    }
    if (this.#bytesLeft <= 0) return;
    this.#bytesLeft -= sizeBytes;
    if (this.#bytesLeft <= 0) this.#snapshots[0].endStep?.();
  }
}
