// All databases as the commands that rebuild them, as they are at one moment: the base of an append-only file without an RDB preamble.

import { BufferCell, type Collections } from '@slotmesh/collections';
import { TIME_NOTE_HEAD } from '@slotmesh/command-table/internal';
import { type Database, NO_EXPIRY, type SnapshotMemory, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { DataTypes } from '../data/registry/data-type.ts';
import { Rebuilder } from '../data/registry/rebuilder.ts';
import { STRING_BYTES_MAX } from '../data/registry/slices.ts';
import { importRecordNote } from '../services/import-state.ts';
import { BYTES_PER_ENTRY, DatasetWalk } from './dataset-walk.ts';
import { importNote } from './import-notes.ts';
import type { EntryBytes, KeptEntry } from './kept-entries.ts';
import { LongCommand } from './long-command.ts';
import type { DatasetWriterOptions } from './writer.ts';

/** Receives the commands of {@link DatasetCommands}, during `step` only. */
export interface DatasetCommandSink {
  /** `database` is -1 for a command that needs none. `args` are valid during the call, which must not use the keyspace. */
  command(database: number, args: Arguments): void;
  /**
   * Takes the next bytes of a command with a long argument, encoded in RESP. Such a command takes many steps. Without this method it is
   * copied as a whole, and passed to `command`.
   */
  commandPart?(database: number, bytes: Uint8Array): void;
}

export type DatasetCommandsOptions = Pick<
  DatasetWriterOptions,
  'functions' | 'scripts' | 'slotImports' | 'importRecord' | 'streamTime' | 'receipts' | 'memory'
>;

const NO_DATABASE = -1;
/** A command counts as one entry of a step, and as one more for this many arguments. */
const ARGUMENTS_PER_ENTRY = 4;

/**
 * Turns databases into commands: call `step` until it returns false. Redis 7.0 and later execute them, except that the expiry of hash
 * fields needs Redis 7.4 or Valkey 9. Keys that have expired and are still stored are included, as in Redis.
 */
export class DatasetCommands {
  /** The number of keys in the snapshots. */
  readonly keyCount: number;
  readonly #walk: DatasetWalk;
  readonly #memory: SnapshotMemory | undefined;
  readonly #command = new LongCommand();
  readonly #types: DataTypes;
  readonly #collections: Collections;
  readonly #cell = new BufferCell();
  /** The rest of the commands for one key, or of those for libraries, scripts and slot imports. */
  #commands: Iterator<Arguments> | null;
  #database = NO_DATABASE;
  /** The rest of a command with a long argument. */
  #parts: Iterator<Uint8Array> | null = null;
  /** Set during a step. */
  #sink: DatasetCommandSink | null = null;
  /** Entries that the step may still write. */
  #budget = 0;
  #writtenKeys = 0;
  #failure: Error | null = null;

  /** Takes the present state of `databases`, given by their numbers. `collections` are those of their keyspace. */
  constructor(
    types: DataTypes,
    databases: readonly Database[],
    collections: Collections,
    options: DatasetCommandsOptions = {},
  ) {
    this.#types = types;
    this.#collections = collections.withOwnReaders();
    const { functions = [], scripts = [], slotImports = [] } = options;
    const notes = slotImports.length > 0 ? [importNote(slotImports)] : [];
    if (options.streamTime)
      notes.push(new CommandBuffer().begin('ECHO').word(`${TIME_NOTE_HEAD} ${options.streamTime}`));
    if (options.importRecord) notes.push(importRecordNote(options.importRecord));
    for (const message of options.receipts ?? []) {
      notes.push(new CommandBuffer().begin('ECHO').bytes(message, 0, message.length));
    }
    this.#commands = this.#head([...functions], [...scripts], notes);
    this.#walk = new DatasetWalk(
      types,
      databases,
      collections,
      (database, entry, sizeBytes) => this.#takeEntry(database, entry, sizeBytes),
      () => this.isHurried,
    );
    this.keyCount = this.#walk.keyCount;
    this.#memory = options.memory;
    this.#memory?.holders.add(this);
  }

  /** The number of keys whose commands are complete. */
  get writtenKeys(): number {
    return this.#writtenKeys;
  }

  /** Keys that have been taken from the snapshots so far. */
  get visitedKeys(): number {
    return this.#walk.visitedKeys;
  }

  /** The memory of the entries that wait. Shared blocks are not included. */
  get heldBytes(): number {
    return this.#walk.heldBytes;
  }

  /** Snapshots hold much memory, so the caller should take more steps. */
  get isHurried(): boolean {
    return (this.#memory?.pressure ?? 'low') !== 'low';
  }

  /** Passes the commands for about `entries` keys or elements to `sink`. Returns false when all have been passed. */
  step(entries: number, sink: DatasetCommandSink): boolean {
    if (this.#failure !== null) throw this.#failure;
    this.#sink = sink;
    this.#budget = entries;
    try {
      do {
        if (!this.#advance()) {
          this.close();
          return false;
        }
      } while (this.#budget > 0);
      return true;
    } finally {
      this.#sink = null;
    }
  }

  /** Gives up the commands that are left. Does nothing after the end. */
  close(): void {
    this.#commands = null;
    this.#parts = null;
    this.#walk.close();
    this.#memory?.holders.delete(this);
  }

  /** Like {@link close}, for others than the caller of `step`, which throws `reason` from now on. */
  abandon(reason: Error): void {
    this.#failure = reason;
    this.close();
  }

  /** Does the next piece of work. Returns false if there is none. */
  #advance(): boolean {
    if (this.#parts !== null) this.#nextPart(this.#parts);
    else if (this.#commands !== null) {
      const { done, value } = this.#commands.next();
      if (done) this.#commands = null;
      else this.#emit(this.#database, value);
    } else {
      const kept = this.#walk.nextKept();
      if (kept !== null) {
        this.#database = kept.database;
        this.#commands = this.#commandsFor(kept);
      } else if (this.#walk.isDone) return false;
      else {
        // A snapshot may spend its count on entries that it skips, so this ends the step in any case.
        this.#walk.step(Math.max(1, this.#budget));
        this.#budget = 0;
      }
    }
    return true;
  }

  /** Also runs inside of commands, before they change an entry. There is no sink then. */
  #takeEntry(database: number, entry: EntryBytes, sizeBytes: number): boolean {
    const isQuick = entry.kind === ValueKind.string && sizeBytes <= STRING_BYTES_MAX;
    if (!isQuick || this.#sink === null || this.#budget <= 0) return false;
    const { valueBytes, valueStart, valueEnd } = entry;
    this.#emit(database, this.#begin('SET', entry).bytes(valueBytes, valueStart, valueEnd));
    if (entry.expireAtMs !== NO_EXPIRY) this.#emit(database, this.#expiry(entry));
    this.#writtenKeys++;
    return true;
  }

  *#head(functions: string[], scripts: string[], notes: Arguments[]): Generator<Arguments> {
    for (const code of functions) yield this.#command.begin('FUNCTION').word('LOAD').word(code);
    for (const code of scripts) yield this.#command.begin('SCRIPT').word('LOAD').word(code);
    yield* notes;
  }

  *#commandsFor(entry: KeptEntry): Generator<Arguments> {
    const { kind, keyBytes, valueBytes, held, expireAtMs } = entry;
    if (kind === ValueKind.string) {
      const command = this.#begin('SET', entry);
      yield held === null ? command.bytes(valueBytes, 0, valueBytes.length) : command.long(held);
    } else {
      this.#cell.show(valueBytes, 0, valueBytes.length);
      const out = new Rebuilder(keyBytes, this.#command);
      yield* this.#types.collectionOf(kind).rebuild(this.#cell, out, this.#collections);
    }
    if (expireAtMs !== NO_EXPIRY) yield this.#expiry(entry);
    this.#writtenKeys++;
  }

  #begin(name: string, { keyBytes, keyStart, keyEnd }: EntryBytes): LongCommand {
    return this.#command.begin(name).bytes(keyBytes, keyStart, keyEnd);
  }

  #expiry(entry: EntryBytes): Arguments {
    return this.#begin('PEXPIREAT', entry).integer(entry.expireAtMs);
  }

  #emit(database: number, args: Arguments): void {
    const sink = this.#sink!;
    const isLong = args === this.#command && this.#command.isLong;
    if (isLong && sink.commandPart !== undefined) {
      this.#parts = this.#command.parts();
      return;
    }
    const whole = isLong ? this.#command.whole() : args;
    const { count, starts, ends } = whole;
    const bytes = ends[count - 1] - starts[0];
    this.#budget -= Math.floor(1 + count / ARGUMENTS_PER_ENTRY + bytes / BYTES_PER_ENTRY);
    sink.command(database, whole);
  }

  #nextPart(parts: Iterator<Uint8Array>): void {
    const { done, value } = parts.next();
    if (done) this.#parts = null;
    else {
      this.#budget -= Math.ceil(value.length / BYTES_PER_ENTRY);
      this.#sink?.commandPart?.(this.#database, value);
    }
  }
}
