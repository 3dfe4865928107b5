// Hot path: per key of a restore; bench in apps/slotmesh/bench/restore.bench.ts.
//
// Turns an RDB file into commands that every server takes, whichever has written the file. A collection or a long string becomes
// many small commands, so the target does not need it in one piece. The commands of a key replace it, so they can be
// repeated from their beginning.

import { keySlotOfRange, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import {
  dumpPayload,
  NO_EXPIRY,
  type RdbCollectionType,
  type RdbEntry,
  type RdbEntryHead,
  type RdbEntryVisitor,
  type RdbGroupVisitor,
  type RdbRange,
  RdbReader,
  type RdbStreamFacts,
  type RdbStreamId,
  type RdbTime,
} from '@slotmesh/rdb';
import { type CommandArgument, formatDouble } from '@slotmesh/resp';
import type { Command } from '@slotmesh/slot-migration/internal';
import { ByteCopies } from './byte-copies.ts';
import { RestoredStream } from './restored-stream.ts';
import { stagingKeyOf } from './staging.ts';

/** A command that writes a key. */
export interface KeyCommand {
  readonly slot: number;
  readonly database: number;
  readonly command: Command;
}

/** Commands that are sent together. */
export interface CommandBatch {
  readonly commands: readonly KeyCommand[];
  /** The keys that are complete after them, including those that were skipped. */
  readonly keysDone: number;
  /** The first command renames a value that earlier batches have built in several pieces. */
  readonly publishes: boolean;
}

export interface KeyCommandOptions {
  /** Keys of other slots are left out. */
  readonly slots: SlotSet;
  /** So is this number of keys at the beginning. */
  readonly skip: number;
  /** The RDB version of payloads for RESTORE. */
  readonly version: number;
  /**
   * For a cluster whose clients work meanwhile: each key appears whole, at one moment. With `missing`, a key that exists stays. Replies
   * then need `isHarmless`.
   */
  readonly online?: 'missing' | 'replace' | undefined;
  /** The name under which this run builds a value of several commands. Without it and `online`, a value is built in place. */
  readonly stagingKeyOf?: ((slot: number) => Uint8Array) | undefined;
  /** Lasting strings of one slot become one MSET, which costs a node half as much as their SETs. */
  readonly joinsStrings?: boolean;
  /** Leaves out the keys for which it is false. */
  readonly wants?: (database: number, key: Uint8Array) => boolean;
}

/** A staged value of several pieces costs two round trips, so a piece has to be worth them. */
const ARGUMENTS_MAX = 8000;
const COMMAND_BYTES_MAX = 256 * 1024;
/** An MSET takes no further key at this size. A node checks its `maxmemory` only before the whole command. */
const JOINED_BYTES = 32 * 1024;
/** A batch ends with the command that reaches this size. */
const BATCH_BYTES = 2 * 1024 * 1024;
/** What an argument takes on the JavaScript heap besides its bytes. */
const ARGUMENT_BYTES = 64;
/** The file is decoded in steps of this size, because compressed elements can be 50 times as large. */
const STEP_BYTES = 4 * 1024;

const NO_NAME: Uint8Array = new Uint8Array(0);

const ADD: Readonly<Record<RdbCollectionType, string>> = {
  list: 'RPUSH',
  set: 'SADD',
  zset: 'ZADD',
  hash: 'HSET',
  stream: 'XADD',
};

interface Key extends Omit<KeyCommand, 'command'> {
  /** Where the value is built. Null until its first command. */
  name: Uint8Array | null;
  readonly finalName: Uint8Array;
  readonly expireAtMs: RdbTime;
}

/** The SET or MSET of the present batch that takes further strings of its slot. */
interface Joined {
  readonly command: CommandArgument[];
  bytes: number;
}

/** Turns the chunks of an RDB file into commands. */
export class KeyCommands implements RdbEntryVisitor {
  readonly takesPacked = false;
  readonly streamGroups: RdbGroupVisitor = {
    group: (...group) => this.#stream?.group(...group) ?? true,
    consumer: (...consumer) => this.#stream?.consumer(...consumer) ?? true,
    pending: (...entry) => this.#stream?.pending(...entry),
  };
  #keysDone = 0;
  readonly #options: KeyCommandOptions;
  readonly #reader = new RdbReader({ collections: this, readsNewer: true });
  #fullBatches: CommandBatch[] = [];
  #commands: KeyCommand[] = [];
  #batchBytes = 0;
  readonly #copies = new ByteCopies();
  /** By database and slot. */
  readonly #joined = new Map<number, Joined>();
  #publishes = false;
  /** The commands so far that have added to the present value. */
  #pieces = 0;
  /** Null while a key is left out. */
  #key: Key | null = null;
  /** The next command that adds elements, and their size. Its key is set when it is complete. */
  #elements: CommandArgument[] = [];
  #bytes = 0;
  /** Its fields that expire. */
  readonly #expiries: [field: Uint8Array, atMs: number][] = [];
  #stream: RestoredStream | null = null;

  constructor(options: KeyCommandOptions) {
    this.#options = options;
  }

  /** The commands for the next bytes of the file. @throws RdbError */
  *batches(chunk: Uint8Array): Generator<CommandBatch> {
    const reader = this.#reader;
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      reader.push(chunk.subarray(at, at + STEP_BYTES));
      for (let event = reader.next(); event !== null; event = reader.next()) {
        if (event.kind === 'entry') this.#module(event);
      }
      if (at + STEP_BYTES >= chunk.length) this.#endBatch();
      yield* this.#fullBatches.splice(0);
    }
  }

  #endBatch(): void {
    if (this.#commands.length === 0) return;
    const [commands, keysDone, publishes] = [this.#commands, this.#keysDone, this.#publishes];
    this.#fullBatches.push({ commands, keysDone, publishes });
    this.#publishes = false;
    this.#commands = [];
    this.#joined.clear();
    this.#batchBytes = 0;
  }

  key({ database, keyBytes, keyStart, keyEnd, expireAtMs }: RdbEntryHead): void {
    this.#key = null;
    const slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    const { slots, skip, wants } = this.#options;
    if (!slots.has(slot)) return;
    const finalName = this.#copies.of(keyBytes, keyStart, keyEnd);
    if (wants?.(database, finalName) === false) return;
    if (this.#keysDone < skip) {
      this.#keysDone++;
      return;
    }
    this.#pieces = 0;
    this.#key = { slot, database, name: null, finalName, expireAtMs };
  }

  string(head: RdbEntryHead, bytes: Uint8Array, start: number, end: number): void {
    this.key(head);
    const key = this.#key;
    if (key === null) return;
    const value = this.#copies.of(bytes, start, end);
    if (value.length > COMMAND_BYTES_MAX) {
      this.#longString(value);
      return;
    }
    const { online, joinsStrings } = this.#options;
    const isLasting = key.expireAtMs === NO_EXPIRY;
    if (isLasting && joinsStrings && online !== 'missing') this.#join(key, value);
    else {
      const command = ['SET', key.finalName, value];
      if (!isLasting) command.push('PXAT', timeText(key.expireAtMs));
      if (online === 'missing') command.push('NX');
      this.#emit(command);
    }
    this.#keysDone++;
  }

  /** A batch is acknowledged as a whole, so the order of its keys does not matter. */
  #join({ database, slot, finalName }: Key, value: Uint8Array): void {
    if (this.#batchBytes >= BATCH_BYTES) this.#endBatch();
    const place = database * SLOT_COUNT + slot;
    const joined = this.#joined.get(place);
    const bytes = finalName.length + value.length;
    if (joined === undefined || joined.bytes + bytes > JOINED_BYTES) {
      const command = ['SET', finalName, value];
      this.#emit(command);
      this.#joined.set(place, { command, bytes });
      return;
    }
    joined.command[0] = 'MSET';
    joined.command.push(finalName, value);
    joined.bytes += bytes;
    this.#batchBytes += bytes + 2 * ARGUMENT_BYTES;
  }

  /** The last piece is first, so that the target allocates the string once. */
  #longString(bytes: Uint8Array): void {
    const name = this.#open(false);
    for (let end = bytes.length; end > 0; end -= COMMAND_BYTES_MAX) {
      const start = Math.max(0, end - COMMAND_BYTES_MAX);
      this.#emitPiece(['SETRANGE', name, String(start), bytes.subarray(start, end)]);
    }
    this.end();
  }

  #module(entry: RdbEntry): void {
    this.key(entry);
    if (this.#key === null) return;
    const payload = dumpPayload(entry.value, this.#options);
    this.#emitPiece(['RESTORE', this.#place(true), '0', payload, 'REPLACE']);
    this.end();
  }

  begin(type: RdbCollectionType): void {
    if (this.#key === null) return;
    this.#elements = [ADD[type], NO_NAME];
    if (type !== 'stream') return;
    this.#stream = new RestoredStream(this.#open(false), (command) => this.#emitPiece(command));
  }

  /** Decides where the value is built. `isRepeatable`: it is one command, and that may run twice. */
  #place(isRepeatable: boolean): Uint8Array {
    const key = this.#key as Key;
    const { online, stagingKeyOf: own } = this.#options;
    const isInPlace = !online && (isRepeatable || own === undefined);
    key.name = isInPlace ? key.finalName : (own ?? stagingKeyOf)(key.slot);
    return key.name;
  }

  /** Like `#place`, and deletes what is there. Without clients, the former value goes too, so that no room is needed for both. */
  #open(isRepeatable: boolean): Uint8Array {
    const name = this.#place(isRepeatable);
    const { finalName } = this.#key as Key;
    const isAlone = this.#options.online || name === finalName;
    this.#emit(isAlone ? ['UNLINK', name] : ['UNLINK', name, finalName]);
    return name;
  }

  element(element: RdbRange): boolean {
    if (this.#key === null) return true;
    this.#append(element);
    this.#flushIfFull();
    return true;
  }

  member(member: RdbRange, score: number): boolean {
    if (this.#key === null) return true;
    this.#elements.push(formatDouble(score));
    return this.element(member);
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean {
    if (this.#key === null) return true;
    const name = this.#append(field);
    if (expireAtMs !== NO_EXPIRY) this.#expiries.push([name, expireAtMs]);
    return this.element(value);
  }

  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    this.#stream?.entry(id, fields);
  }

  streamFacts(facts: RdbStreamFacts): void {
    this.#stream?.facts(facts);
  }

  end(): boolean {
    const key = this.#key;
    if (key === null) return true;
    this.#flush(true);
    this.#stream?.end(this.#options.version);
    this.#stream = null;
    // Old servers have written collections without elements by mistake. Such a key is only deleted.
    const name = key.name ?? this.#open(true);
    if (key.expireAtMs !== NO_EXPIRY) this.#emit(['PEXPIREAT', name, timeText(key.expireAtMs)]);
    const { online } = this.#options;
    if (name !== key.finalName) {
      // A node may refuse one piece, and would still rename the rest.
      if (this.#pieces > 1) this.#endBatch();
      this.#publishes ||= this.#pieces > 1;
      this.#emit([online === 'missing' ? 'RENAMENX' : 'RENAME', name, key.finalName]);
    }
    if (online === 'missing') this.#emit(['UNLINK', name]);
    this.#keysDone++;
    return true;
  }

  // Not called, because `takesPacked` is false.
  listpack(): void {}
  intset(): void {}
  streamNode(): void {}

  #append({ bytes, start, end }: RdbRange): Uint8Array {
    const word = this.#copies.of(bytes, start, end);
    this.#elements.push(word);
    this.#bytes += word.length;
    return word;
  }

  #flushIfFull(): void {
    if (this.#elements.length - 2 >= ARGUMENTS_MAX || this.#bytes >= COMMAND_BYTES_MAX)
      this.#flush(false);
  }

  #flush(isLast: boolean): void {
    const command = this.#elements;
    if (command.length <= 2) return;
    const name = (this.#key as Key).name ?? this.#open(isLast && command[0] !== ADD.list);
    command[1] = name;
    this.#emitPiece(command);
    for (const [field, atMs] of this.#expiries)
      this.#emit(['HPEXPIREAT', name, timeText(atMs), 'FIELDS', '1', field]);
    this.#elements = [command[0], NO_NAME];
    this.#expiries.length = 0;
    this.#bytes = 0;
  }

  #emitPiece(command: Command): void {
    this.#pieces++;
    this.#emit(command);
  }

  #emit(command: Command): void {
    const { slot, database } = this.#key as Key;
    if (this.#batchBytes >= BATCH_BYTES) this.#endBatch();
    this.#commands.push({ slot, database, command });
    for (const { length } of command as readonly { length: number }[]) {
      this.#batchBytes += length + ARGUMENT_BYTES;
    }
  }
}

/** Commands refuse a time before 1970. */
function timeText(timeMs: RdbTime): string {
  return String(timeMs > 0 ? timeMs : 1);
}
