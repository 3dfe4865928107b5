// All databases as the commands that rebuild them, as they are at one moment: the base of an append-only file without an RDB preamble.
//
// A write to an entry that its snapshot has not reached passes the old entry on first, between two steps. Such entries wait for the
// next step. A collection waits by sharing its blocks, which takes no time and little memory. Large collections come last, so that
// the snapshots end early.

import { BufferCell, type Collections, releaseTrees, shareTrees } from '@slotmesh/collections';
import {
  copyBytes,
  type Database,
  NO_EXPIRY,
  type Snapshot,
  type SnapshotEntry,
  ValueKind,
} from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { importNote } from '../propagation/import-notes.ts';
import { CollectionCommands } from './collections/collection-commands.ts';
import { isLargeCollection } from './collections/slices.ts';
import { countKeys, type DatasetWriterOptions } from './writer.ts';

/** Receives the commands of {@link DatasetCommands}, during `step` only. */
export interface DatasetCommandSink {
  /** `database` is -1 for a command that needs none. `args` are valid during the call, which must not use the keyspace. */
  command(database: number, args: Arguments): void;
}

/** A copy of an entry. It shares the blocks of a collection. */
interface WaitingEntry extends Omit<SnapshotEntry, 'slot' | 'type'> {
  readonly database: number;
}

const NO_DATABASE = -1;
/** A command counts as one entry of a step, and as one more for this many arguments, and for this many bytes. */
const ARGUMENTS_PER_ENTRY = 4;
const BYTES_PER_ENTRY = 1024;

/**
 * Turns databases into commands: call `step` until it returns false. Redis 7.0 and later execute them, except that the expiry of hash
 * fields needs Redis 7.4 or Valkey 9. Keys that have expired and are still stored are included, as in Redis.
 */
export class DatasetCommands {
  /** The number of keys in the snapshots. */
  readonly keyCount: number = 0;
  readonly #collections: Collections;
  readonly #collectionCommands: CollectionCommands;
  readonly #command = new CommandBuffer();
  readonly #cell = new BufferCell();
  /** What is left: the commands for libraries, scripts and slot imports, then the snapshots. */
  readonly #head: Arguments[];
  readonly #snapshots: Snapshot[] = [];
  readonly #waiting: WaitingEntry[] = [];
  readonly #large: WaitingEntry[] = [];
  /** The collection that has been begun, and the rest of its commands. */
  #current: { readonly entry: WaitingEntry; readonly commands: Iterator<Arguments> } | null = null;
  /** Set during a step. */
  #sink: DatasetCommandSink | null = null;
  /** Entries that the step may still write. */
  #budget = 0;
  #visitedKeys = 0;
  #writtenKeys = 0;

  /** Takes the present state of `databases`, given by their numbers. `collections` are those of their keyspace. */
  constructor(
    databases: readonly Database[],
    collections: Collections,
    options: Pick<DatasetWriterOptions, 'functions' | 'scripts' | 'slotImports'> = {},
  ) {
    this.#collections = collections;
    this.#collectionCommands = new CollectionCommands(collections);
    const { functions = [], scripts = [], slotImports = [] } = options;
    const loading = (name: string, code: string): Arguments =>
      new CommandBuffer().begin(name).word('LOAD').word(code);
    this.#head = [
      ...functions.map((code) => loading('FUNCTION', code)),
      ...scripts.map((code) => loading('SCRIPT', code)),
      ...(slotImports.length > 0 ? [importNote(slotImports)] : []),
    ];
    for (const [number, database] of databases.entries()) {
      const count = countKeys(database);
      if (count === 0) continue;
      this.keyCount += count;
      this.#snapshots.push(database.snapshot(null, (entry) => this.#visit(number, entry)));
    }
  }

  /** The number of keys whose commands are complete. */
  get writtenKeys(): number {
    return this.#writtenKeys;
  }

  /** Keys that have been taken from the snapshots so far. */
  get visitedKeys(): number {
    return this.#visitedKeys;
  }

  /** Passes the commands for about `entries` keys or elements to `sink`. Returns false when all have been passed. */
  step(entries: number, sink: DatasetCommandSink): boolean {
    this.#sink = sink;
    this.#budget = entries;
    try {
      do {
        if (!this.#advance()) return false;
      } while (this.#budget > 0);
      return true;
    } finally {
      this.#sink = null;
    }
  }

  /** Gives up the commands that are left. Does nothing after the end. */
  close(): void {
    for (const snapshot of this.#snapshots.splice(0)) snapshot.close();
    for (const entry of this.#waiting.splice(0)) this.#release(entry);
    for (const entry of this.#large.splice(0)) this.#release(entry);
    if (this.#current !== null) this.#release(this.#current.entry);
    this.#current = null;
    this.#head.length = 0;
  }

  /** Does the next piece of work. Returns false if there is none. */
  #advance(): boolean {
    if (this.#head.length > 0) this.#emit(NO_DATABASE, this.#head.shift()!);
    else if (this.#current !== null) {
      const { entry, commands } = this.#current;
      const { done, value } = commands.next();
      if (done) this.#endCollection(entry);
      else this.#emit(entry.database, value);
    } else if (this.#waiting.length > 0) this.#begin(this.#waiting.pop()!);
    else if (this.#snapshots.length > 0) {
      // A snapshot may spend its count on entries that it skips, so this ends the step in any case.
      if (!this.#snapshots[0].step(Math.max(1, this.#budget))) this.#snapshots.shift();
      this.#budget = 0;
    } else if (this.#large.length > 0) this.#begin(this.#large.pop()!);
    else return false;
    return true;
  }

  /** Also runs inside of commands, before they change an entry. */
  #visit(database: number, entry: SnapshotEntry): void {
    this.#visitedKeys++;
    const { kind, valueBytes, valueStart } = entry;
    if (kind === ValueKind.string && this.#sink !== null && this.#budget > 0) {
      this.#writeString(database, entry);
      return;
    }
    if (kind !== ValueKind.string) shareTrees(this.#collections.blocks, valueBytes, valueStart);
    const queue = isLargeCollection(kind, valueBytes, valueStart) ? this.#large : this.#waiting;
    queue.push(copyEntry(database, entry));
  }

  #begin(entry: WaitingEntry): void {
    const { database, kind, keyBytes, valueBytes, expireAtMs } = entry;
    if (kind === ValueKind.string) {
      this.#writeString(database, entry);
      return;
    }
    this.#cell.show(valueBytes, 0, valueBytes.length);
    const commands = this.#collectionCommands.commandsFor(kind, this.#cell, keyBytes, expireAtMs);
    this.#current = { entry, commands };
  }

  #endCollection(entry: WaitingEntry): void {
    this.#current = null;
    this.#release(entry);
    this.#writtenKeys++;
  }

  #release({ kind, valueBytes }: WaitingEntry): void {
    if (kind !== ValueKind.string) releaseTrees(this.#collections.blocks, valueBytes, 0);
  }

  #writeString(database: number, entry: SnapshotEntry | WaitingEntry): void {
    const { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd, expireAtMs } = entry;
    const command = this.#command.begin('SET').bytes(keyBytes, keyStart, keyEnd);
    this.#emit(database, command.bytes(valueBytes, valueStart, valueEnd));
    if (expireAtMs !== NO_EXPIRY) {
      command.begin('PEXPIREAT').bytes(keyBytes, keyStart, keyEnd);
      this.#emit(database, command.integer(expireAtMs));
    }
    this.#writtenKeys++;
  }

  #emit(database: number, args: Arguments): void {
    const { count, starts, ends } = args;
    const bytes = ends[count - 1] - starts[0];
    this.#budget -= Math.floor(1 + count / ARGUMENTS_PER_ENTRY + bytes / BYTES_PER_ENTRY);
    this.#sink?.command(database, args);
  }
}

function copyEntry(database: number, entry: SnapshotEntry): WaitingEntry {
  const keyBytes = copyBytes(entry.keyBytes, entry.keyStart, entry.keyEnd);
  const valueBytes = copyBytes(entry.valueBytes, entry.valueStart, entry.valueEnd);
  return {
    database,
    kind: entry.kind,
    keyBytes,
    keyStart: 0,
    keyEnd: keyBytes.length,
    valueBytes,
    valueStart: 0,
    valueEnd: valueBytes.length,
    expireAtMs: entry.expireAtMs,
  };
}
