// All databases as one RDB file, as they are at one moment, written in slices between commands.
//
// Every database has a snapshot from the beginning. A write to an entry that its snapshot has not reached hands the entry
// over first, so entries of any database may come at any time: the file then says which one they are of, as often as
// needed.
//
// Large collections are written at the end, in slices. Until then the writer owns their blocks, which takes no time and little memory.

import { BufferCell, type Collections, releaseTrees, shareTrees } from '@slotmesh/collections';
import {
  copyBytes,
  type Database,
  type ExpiryTime,
  type Snapshot,
  type SnapshotEntry,
  ValueKind,
} from '@slotmesh/keyspace';
import { RdbWriter } from '@slotmesh/rdb';
import { latin1Bytes } from '../bytes/bytes.ts';
import { CollectionWriter, packedTypeOf } from './collections/collection-writer.ts';
import { isLargeCollection, SLICE_ELEMENTS } from './collections/slices.ts';
import { type DataFormat, rdbVersionOf, SCRIPT_AUX } from './data-format.ts';
import { importField, type NamedSlots } from './import-fields.ts';

/** What an RDB file contains beside the keys, and how it is written. */
export interface DatasetWriterOptions {
  /** Facts about the server in front of the data, in order: `redis-ver`, `ctime`, `repl-id` and the like. */
  readonly aux?: Iterable<readonly [name: string, value: string]>;
  /** The code of libraries of functions, a character per byte. */
  readonly functions?: readonly string[];
  /** The code of scripts, in the same form. */
  readonly scripts?: readonly string[];
  /** Atomic migrations to this shard that are under way. */
  readonly slotImports?: readonly NamedSlots[];
  /** `rdbchecksum`; true unless told otherwise. */
  readonly checksum?: boolean;
  /** Default: `redis`. */
  readonly format?: DataFormat;
  /** @deprecated Use `format`, which decides the version. */
  readonly version?: number;
  /** `rdbcompression`; true unless told otherwise. */
  readonly compression?: boolean;
}

/** A collection that is written when all snapshots have been read. */
interface LargeEntry {
  readonly part: Part;
  readonly kind: ValueKind;
  readonly key: Uint8Array;
  /** The value, which refers to blocks. */
  readonly value: Uint8Array;
  readonly expireAtMs: ExpiryTime;
}

/** An open snapshot, and the number of its database. */
interface Part {
  readonly number: number;
  readonly snapshot: Snapshot;
  readonly keyCount: number;
  readonly expiringCount: number;
  /** The sizes have been written. */
  isAnnounced: boolean;
}

/**
 * Bytes are set aside in parts of this size: many writes between two steps hand over much, and whoever takes it must not
 * have to sum or copy all of it in one go.
 */
const PART_BYTES = 128 * 1024;

/** The number of keys in a snapshot, which has those of hidden slots too. */
export function countKeys(database: Database): number {
  let count = database.size;
  for (const slot of database.hiddenSlots) count += database.countInSlot(slot);
  return count;
}

/**
 * Writes databases as an RDB file: call `step` until it returns false, and `take` what has been written whenever you like.
 * What is not taken is kept in memory. Keys that have expired and are still there are written, as Redis does it.
 */
export class DatasetWriter {
  readonly #writer: RdbWriter;
  readonly #parts: Part[] = [];
  /** Parts of the file that are complete, and how many bytes they have. */
  readonly #full: Uint8Array[] = [];
  #fullBytes = 0;
  /** What the caller has, and may give back. */
  #taken: Uint8Array | null = null;
  /** The part that `step` goes on with. */
  #next = 0;
  /** The database that the file is at; -1 = none yet. */
  #current = -1;
  readonly #collections: Collections;
  readonly #collectionWriter: CollectionWriter;
  readonly #cell: BufferCell = new BufferCell();
  readonly #large: LargeEntry[] = [];
  /** What is left of the first of them, if it has been begun. */
  #slices: Generator<void> | null = null;
  #isClosed = false;
  #writtenKeys = 0;

  /**
   * `databases` by their numbers: SWAPDB may have changed them. Their state of now is what is written. `collections` are those of their
   * keyspace.
   */
  constructor(
    databases: readonly Database[],
    collections: Collections,
    options: DatasetWriterOptions = {},
  ) {
    const {
      aux = [],
      functions = [],
      scripts = [],
      slotImports = [],
      checksum = true,
      compression = true,
      format = 'redis',
      version = rdbVersionOf(format),
    } = options;
    this.#writer = new RdbWriter({ version, checksum, compression });
    this.#collections = collections;
    this.#collectionWriter = new CollectionWriter(collections, format);
    for (const [name, value] of aux) this.#writer.aux(name, value);
    for (const [name, value] of slotImports.map(importField))
      this.#writer.aux(name, latin1Bytes(value));
    for (const code of scripts) this.#writer.aux(SCRIPT_AUX, latin1Bytes(code));
    for (const code of functions) this.#writer.functionLibrary(latin1Bytes(code));
    for (const [number, database] of databases.entries()) {
      const { expiringCount } = database;
      const keyCount = countKeys(database);
      if (keyCount === 0) continue;
      const index = this.#parts.length;
      const snapshot = database.snapshot(null, (entry) => this.#write(this.#parts[index], entry));
      this.#parts.push({ number, snapshot, keyCount, expiringCount, isAnnounced: false });
    }
  }

  /** Keys that the file will have, and those written so far. */
  get keyCount(): number {
    return this.#parts.reduce((sum, { keyCount }) => sum + keyCount, 0);
  }
  get writtenKeys(): number {
    return this.#writtenKeys;
  }

  /** Bytes written and not taken. */
  get length(): number {
    return this.#fullBytes + this.#writer.length;
  }

  /** Bytes written in all: at the end, the size of the file. */
  get writtenBytes(): number {
    return this.#writer.writtenBytes;
  }

  /** Writes the next entries, about `count`: some hundreds more at most. False at the end: the file is complete then. */
  step(count: number): boolean {
    if (this.#isClosed) return false;
    while (this.#next < this.#parts.length) {
      if (this.#parts[this.#next].snapshot.step(count)) return true;
      this.#next++;
    }
    for (let left = count; left > 0; left -= SLICE_ELEMENTS) {
      if (!this.#writeSlice()) {
        this.#writer.finish();
        this.#isClosed = true;
        return false;
      }
    }
    return true;
  }

  /** Writes a slice of the large collections. Returns false if nothing is left. */
  #writeSlice(): boolean {
    const entry = this.#large.at(-1);
    if (entry === undefined) return false;
    if (this.#slices === null) {
      const { part, kind, key, value, expireAtMs } = entry;
      this.#cell.show(value, 0, value.length);
      this.#select(part);
      this.#slices = this.#collectionWriter.slices(kind, this.#cell, (type) =>
        this.#writer.begin(type, key, 0, key.length, expireAtMs),
      );
    }
    if (this.#slices.next().done) {
      this.#slices = null;
      this.#large.pop();
      releaseTrees(this.#collections.blocks, entry.value, 0);
      this.#writtenKeys++;
    }
    this.#setAside();
    return true;
  }

  /**
   * The next bytes, not all of them where there are many: see {@link length}. They are the caller's, until it gives their
   * memory back with {@link recycle}.
   */
  take(): Uint8Array {
    const full = this.#full.shift();
    const bytes = full ?? this.#writer.take();
    if (full !== undefined) this.#fullBytes -= full.length;
    this.#taken = bytes;
    return bytes;
  }

  /** Nobody looks any more at what was taken last. */
  recycle(): void {
    if (this.#taken !== null) this.#writer.recycle(this.#taken);
    this.#taken = null;
  }

  /** Gives up: what was written is no whole file. Nothing happens after the end. */
  close(): void {
    this.#isClosed = true;
    for (const { snapshot } of this.#parts) snapshot.close();
    for (const { value } of this.#large) releaseTrees(this.#collections.blocks, value, 0);
    this.#large.length = 0;
  }

  /** Runs inside of commands as well: before they change an entry. */
  #write(part: Part, entry: SnapshotEntry): void {
    if (this.#isClosed) return;
    const { kind, valueBytes, valueStart, valueEnd } = entry;
    if (isLargeCollection(kind, valueBytes, valueStart)) {
      this.#keep(part, entry);
      return;
    }
    this.#select(part);
    this.#writtenKeys++;
    if (kind === ValueKind.string) {
      this.#writer.stringEntry(
        entry.keyBytes,
        entry.keyStart,
        entry.keyEnd,
        valueBytes,
        valueStart,
        valueEnd,
        entry.expireAtMs,
      );
    } else this.#writeCollection(entry);
    this.#setAside();
  }

  #writeCollection(entry: SnapshotEntry): void {
    const { kind, valueBytes, valueStart, valueEnd } = entry;
    const { keyBytes, keyStart, keyEnd, expireAtMs } = entry;
    const packedType = packedTypeOf(kind, valueBytes, valueStart);
    if (packedType < 0) {
      this.#writeElements(entry);
      return;
    }
    const encoder = this.#writer.begin(packedType, keyBytes, keyStart, keyEnd, expireAtMs);
    encoder.string(valueBytes, valueStart + 1, valueEnd);
  }

  #writeElements(entry: SnapshotEntry): void {
    const { keyBytes, keyStart, keyEnd, expireAtMs } = entry;
    this.#cell.show(entry.valueBytes, entry.valueStart, entry.valueEnd);
    this.#collectionWriter.write(entry.kind, this.#cell, (type) =>
      this.#writer.begin(type, keyBytes, keyStart, keyEnd, expireAtMs),
    );
  }

  /** Keeps a large collection for later. */
  #keep(part: Part, entry: SnapshotEntry): void {
    const { kind, valueBytes, valueStart, valueEnd, keyBytes, keyStart, keyEnd } = entry;
    shareTrees(this.#collections.blocks, valueBytes, valueStart);
    this.#large.push({
      part,
      kind,
      key: copyBytes(keyBytes, keyStart, keyEnd),
      value: copyBytes(valueBytes, valueStart, valueEnd),
      expireAtMs: entry.expireAtMs,
    });
  }

  #setAside(): void {
    if (this.#writer.length < PART_BYTES) return;
    const bytes = this.#writer.take();
    this.#full.push(bytes);
    this.#fullBytes += bytes.length;
  }

  #select(part: Part): void {
    if (this.#current === part.number) return;
    this.#current = part.number;
    this.#writer.selectDatabase(part.number);
    if (part.isAnnounced) return;
    part.isAnnounced = true;
    this.#writer.sizes(part.keyCount, part.expiringCount);
  }
}
