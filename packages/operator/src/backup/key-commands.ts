// Turns an RDB file into commands that every server takes, whichever has written the file. A collection or a long string becomes
// many small commands, so the target does not need it in one piece. The commands of a key replace it, so they can be
// repeated from their beginning.

import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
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
  readonly stagingKeyOf?: (slot: number) => Uint8Array;
  /** Leaves out the keys for which it is false. */
  readonly wants?: (database: number, key: Uint8Array) => boolean;
}

const ARGUMENTS_MAX = 1000;
const COMMAND_BYTES_MAX = 256 * 1024;
/** A batch ends with the command that reaches this size. */
const BATCH_BYTES = 2 * 1024 * 1024;
/** What an argument takes on the JavaScript heap besides its bytes. */
const ARGUMENT_BYTES = 64;
/** The file is decoded in steps of this size, because compressed elements can be 50 times as large. */
const STEP_BYTES = 4 * 1024;

const ADD: Readonly<Record<RdbCollectionType, string>> = {
  list: 'RPUSH',
  set: 'SADD',
  zset: 'ZADD',
  hash: 'HSET',
  stream: 'XADD',
};

interface Key extends Omit<KeyCommand, 'command'> {
  /** Where the value is built, and where it belongs. */
  readonly name: Uint8Array;
  readonly finalName: Uint8Array;
  readonly expireAtMs: RdbTime;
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
  #publishes = false;
  /** The commands so far that have added to the present value. */
  #pieces = 0;
  /** Null while a key is left out. */
  #key: Key | null = null;
  #add = '';
  /** The arguments of the next command that adds elements, and their size. */
  #elements: CommandArgument[] = [];
  #bytes = 0;
  /** Commands that follow it. */
  #expiries: Command[] = [];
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
        if (event.kind === 'entry') this.#single(event);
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
    this.#batchBytes = 0;
  }

  key({ database, keyBytes, keyStart, keyEnd, expireAtMs }: RdbEntryHead): void {
    this.#key = null;
    const slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    const { slots, skip, online, wants } = this.#options;
    if (!slots.has(slot) || wants?.(database, keyBytes.subarray(keyStart, keyEnd)) === false)
      return;
    if (this.#keysDone < skip) {
      this.#keysDone++;
      return;
    }
    const finalName = copy(keyBytes, keyStart, keyEnd);
    this.#pieces = 0;
    this.#key = {
      slot,
      database,
      name: this.#options.stagingKeyOf?.(slot) ?? (online ? stagingKeyOf(slot) : finalName),
      finalName,
      expireAtMs,
    };
  }

  /** A string, or the value of a module. */
  #single(entry: RdbEntry): void {
    this.key(entry);
    const key = this.#key;
    if (key === null) return;
    const { value } = entry;
    if (value.type === 'string' && value.end - value.start > COMMAND_BYTES_MAX) {
      this.#longString(key.name, copyOf(value));
      this.end();
    } else if (value.type === 'string') {
      const expiry = key.expireAtMs === NO_EXPIRY ? [] : ['PXAT', timeText(key.expireAtMs)];
      if (this.#options.online === 'missing') expiry.push('NX');
      this.#emit('SET', key.finalName, copy(value.bytes, value.start, value.end), ...expiry);
      this.#keysDone++;
    } else {
      this.#emit('RESTORE', key.name, '0', dumpPayload(value, this.#options), 'REPLACE');
      this.end();
    }
  }

  /** The last piece is first, so that the target allocates the string once. */
  #longString(name: Uint8Array, bytes: Uint8Array): void {
    this.#clear();
    for (let end = bytes.length; end > 0; end -= COMMAND_BYTES_MAX) {
      const start = Math.max(0, end - COMMAND_BYTES_MAX);
      this.#emit('SETRANGE', name, String(start), bytes.subarray(start, end));
    }
  }

  begin(type: RdbCollectionType): void {
    if (this.#key === null) return;
    this.#add = ADD[type];
    if (type === 'stream') {
      this.#stream = new RestoredStream(this.#key.name, (command) => this.#emitAll(command));
    }
    this.#clear();
  }

  /** Without clients, the former value goes first, so that no room is needed for both. */
  #clear(): void {
    const { name, finalName } = this.#key as Key;
    this.#emit('UNLINK', name, ...(this.#options.online || name === finalName ? [] : [finalName]));
  }

  element(element: RdbRange): boolean {
    if (this.#key !== null) this.#append(copyOf(element));
    return true;
  }

  member(member: RdbRange, score: number): boolean {
    if (this.#key !== null) this.#append(formatDouble(score), copyOf(member));
    return true;
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean {
    if (this.#key === null) return true;
    const name = copyOf(field);
    if (expireAtMs !== NO_EXPIRY) {
      this.#expiries.push([
        'HPEXPIREAT',
        this.#key.name,
        timeText(expireAtMs),
        'FIELDS',
        '1',
        name,
      ]);
    }
    this.#append(name, copyOf(value));
    return true;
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
    this.#flush();
    this.#stream?.end(this.#options.version);
    this.#stream = null;
    if (key.expireAtMs !== NO_EXPIRY) this.#emit('PEXPIREAT', key.name, timeText(key.expireAtMs));
    const { online } = this.#options;
    if (key.name !== key.finalName) {
      // A node may refuse one piece, and would still rename the rest.
      if (this.#pieces > 1) this.#endBatch();
      this.#publishes ||= this.#pieces > 1;
      this.#emit(online === 'missing' ? 'RENAMENX' : 'RENAME', key.name, key.finalName);
    }
    if (online === 'missing') this.#emit('UNLINK', key.name);
    this.#keysDone++;
    return true;
  }

  // Not called, because `takesPacked` is false.
  listpack(): void {}
  intset(): void {}
  streamNode(): void {}

  #append(...words: CommandArgument[]): void {
    this.#elements.push(...words);
    for (const word of words) this.#bytes += word instanceof Uint8Array ? word.length : 0;
    if (this.#elements.length >= ARGUMENTS_MAX || this.#bytes >= COMMAND_BYTES_MAX) this.#flush();
  }

  #flush(): void {
    if (this.#elements.length > 0) this.#emit(this.#add, this.#key!.name, ...this.#elements);
    for (const command of this.#expiries) this.#emitAll(command);
    this.#elements = [];
    this.#expiries = [];
    this.#bytes = 0;
  }

  #emit(...command: CommandArgument[]): void {
    this.#emitAll(command);
  }

  #emitAll(command: Command): void {
    const { slot, database } = this.#key as Key;
    if (this.#batchBytes >= BATCH_BYTES) this.#endBatch();
    if (command[0] !== 'UNLINK' && !String(command[0]).endsWith('EXPIREAT')) this.#pieces++;
    this.#commands.push({ slot, database, command });
    for (const { length } of command as readonly { length: number }[]) {
      this.#batchBytes += length + ARGUMENT_BYTES;
    }
  }
}

/** `slice` of a Node.js Buffer would not copy. */
function copy(bytes: Uint8Array, start: number, end: number): Uint8Array {
  return new Uint8Array(bytes.subarray(start, end));
}

function copyOf({ bytes, start, end }: RdbRange): Uint8Array {
  return copy(bytes, start, end);
}

/** Commands refuse a time before 1970. */
function timeText(timeMs: RdbTime): string {
  return String(timeMs > 0 ? timeMs : 1);
}
