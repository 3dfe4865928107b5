// Turns an RDB file into commands that every server takes, whichever has written the file. A collection becomes many small
// commands, so neither this process nor the target needs it in one piece. The commands of a key replace it, so they can be
// repeated from their beginning.

import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import {
  dumpPayload,
  NO_EXPIRY,
  type RdbCollectionType,
  type RdbEntry,
  type RdbEntryHead,
  type RdbEntryVisitor,
  type RdbRange,
  RdbReader,
  type RdbStreamEntry,
  type RdbStreamFacts,
  type RdbStreamId,
  type RdbTime,
} from '@slotmesh/rdb';
import { type CommandArgument, formatDouble } from '@slotmesh/resp';
import type { Command } from '../coordinator/cluster-access.ts';

/** A command that writes a key. */
export interface KeyCommand {
  readonly slot: number;
  readonly database: number;
  readonly command: Command;
}

export interface KeyCommandOptions {
  /** Keys of other slots are left out. */
  readonly slots: SlotSet;
  /** So is this number of keys at the beginning. */
  readonly skip: number;
  /** The RDB version of payloads for RESTORE. */
  readonly version: number;
}

const ARGUMENTS_MAX = 1000;
const COMMAND_BYTES_MAX = 256 * 1024;
/**
 * A smaller stream travels as one RESTORE, which keeps everything. Commands cannot set when a consumer was last seen, or
 * create a pending entry whose message was deleted.
 */
const STREAM_BYTES_MAX = 8 * 1024 * 1024;

const ADD: Readonly<Record<RdbCollectionType, string>> = {
  list: 'RPUSH',
  set: 'SADD',
  zset: 'ZADD',
  hash: 'HSET',
  stream: 'XADD',
};

interface Key extends Omit<KeyCommand, 'command'> {
  readonly name: Uint8Array;
  readonly expireAtMs: RdbTime;
}

export class KeyCommands implements RdbEntryVisitor {
  readonly takesPacked = false;
  /** The keys whose commands have all been returned, including those that were skipped. */
  keysDone = 0;
  readonly #options: KeyCommandOptions;
  readonly #reader = new RdbReader({ collections: this });
  #commands: KeyCommand[] = [];
  /** Null while a key is left out. */
  #key: Key | null = null;
  #add = '';
  /** The arguments of the next command that adds elements, and their size. */
  #elements: CommandArgument[] = [];
  #bytes = 0;
  /** Commands that follow it. */
  #expiries: Command[] = [];
  /** The entries of a stream, as long as it is small. */
  #entries: RdbStreamEntry[] | null = null;

  constructor(options: KeyCommandOptions) {
    this.#options = options;
  }

  /** The commands for the next bytes of the file. @throws RdbError */
  push(chunk: Uint8Array): KeyCommand[] {
    const reader = this.#reader;
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'entry') this.#single(event);
    }
    return this.#commands.splice(0);
  }

  key({ database, keyBytes, keyStart, keyEnd, expireAtMs }: RdbEntryHead): void {
    this.#key = null;
    const slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    if (!this.#options.slots.has(slot)) return;
    if (this.keysDone < this.#options.skip) this.keysDone++;
    else this.#key = { slot, database, name: copy(keyBytes, keyStart, keyEnd), expireAtMs };
  }

  /** A string, or the value of a module. */
  #single(entry: RdbEntry): void {
    this.key(entry);
    const key = this.#key;
    if (key === null) return;
    const { value } = entry;
    if (value.type === 'string') {
      const expiry = key.expireAtMs === NO_EXPIRY ? [] : ['PXAT', timeText(key.expireAtMs)];
      this.#emit('SET', key.name, copy(value.bytes, value.start, value.end), ...expiry);
      this.keysDone++;
    } else {
      this.#emit('RESTORE', key.name, '0', dumpPayload(value, this.#options), 'REPLACE');
      this.end();
    }
  }

  begin(type: RdbCollectionType): void {
    if (this.#key === null) return;
    this.#add = ADD[type];
    this.#entries = type === 'stream' ? [] : null;
    this.#emit('UNLINK', this.#key.name);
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
    const key = this.#key;
    if (key === null) return;
    const entries = this.#entries ?? [];
    entries.push({ id, fields: fields.map((field) => copy(field, 0, field.length)) });
    for (const { length } of fields) this.#bytes += length + 1;
    if (this.#bytes <= STREAM_BYTES_MAX) return;
    this.#entries = null;
    for (const entry of entries)
      this.#emitAll(['XADD', key.name, idText(entry.id), ...entry.fields]);
  }

  streamFacts(facts: RdbStreamFacts): void {
    const key = this.#key;
    if (key === null) return;
    if (this.#entries === null) {
      for (const command of streamFactCommands(key.name, facts)) this.#emitAll(command);
      return;
    }
    const stream = { type: 'stream', entries: this.#entries, ...facts } as const;
    this.#emit('RESTORE', key.name, '0', dumpPayload(stream, this.#options), 'REPLACE');
  }

  end(): boolean {
    const key = this.#key;
    if (key === null) return true;
    this.#flush();
    if (key.expireAtMs !== NO_EXPIRY) this.#emit('PEXPIREAT', key.name, timeText(key.expireAtMs));
    this.keysDone++;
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
    this.#commands.push({ slot, database, command });
  }
}

function* streamFactCommands(key: Uint8Array, facts: RdbStreamFacts): Generator<Command> {
  const { lastId, history, groups } = facts;
  const counts = history
    ? ['ENTRIESADDED', String(history.entriesAdded), 'MAXDELETEDID', idText(history.maxDeletedId)]
    : [];
  yield ['XSETID', key, idText(lastId), ...counts];
  for (const { name, lastId: readId, entriesRead, consumers, pending } of groups) {
    const group = copy(name, 0, name.length);
    const names = consumers.map((one) => copy(one.name, 0, one.name.length));
    yield [
      'XGROUP',
      'CREATE',
      key,
      group,
      idText(readId),
      'ENTRIESREAD',
      String(entriesRead ?? -1),
    ];
    for (const consumer of names) yield ['XGROUP', 'CREATECONSUMER', key, group, consumer];
    for (const { id, consumer, deliveredAtMs, deliveryCount } of pending) {
      const delivery = ['TIME', String(deliveredAtMs), 'RETRYCOUNT', String(deliveryCount)];
      yield [
        'XCLAIM',
        key,
        group,
        names[consumer],
        '0',
        idText(id),
        ...delivery,
        'FORCE',
        'JUSTID',
      ];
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

function idText({ ms, sequence }: RdbStreamId): string {
  return `${ms}-${sequence}`;
}

/** Commands refuse a time before 1970. */
function timeText(timeMs: RdbTime): string {
  return String(timeMs > 0 ? timeMs : 1);
}
