// Collections as commands that create them, as Redis rewrites its append-only file. Each command adds few elements, so neither this server
// nor the one that executes them stands still for long.

import {
  type Collections,
  Hashes,
  List,
  Sets,
  SortedSets,
  type ValueCell,
} from '@slotmesh/collections';
import { type ExpiryTime, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import { type Arguments, formatDouble } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { SLICE_ELEMENTS } from './slices.ts';
import { StreamCommands } from './stream-commands.ts';

/** A command with so many bytes gets no further element. */
const COMMAND_BYTES = 8 * 1024;

/** The elements of a collection in their order. */
interface Elements {
  /** Selects the element at a position from 0 on. Returns false if there is none. */
  seek(index: number): boolean;
  next(): boolean;
}

/** Has readers of its own, because commands work with other collections meanwhile. */
export class CollectionCommands {
  readonly #hashes: Hashes;
  /** The same hash, to look up when its fields expire. */
  readonly #times: Hashes;
  readonly #sets: Sets;
  readonly #sortedSets: SortedSets;
  readonly #list: List;
  readonly #streams: StreamCommands;
  readonly #command: CommandBuffer;

  /** The commands are put together in `command`. */
  constructor(collections: Collections, command: CommandBuffer = new CommandBuffer()) {
    this.#command = command;
    this.#hashes = new Hashes(collections);
    this.#times = new Hashes(collections);
    this.#sets = new Sets(collections);
    this.#sortedSets = new SortedSets(collections);
    this.#list = new List(collections.blocks, collections.limits);
    this.#streams = new StreamCommands(collections, command);
  }

  /**
   * The commands that create a collection under a key that does not exist. Each is valid until the next one is asked for. The collection
   * must not change meanwhile, and no other one may be read with this object.
   */
  *commandsFor(
    kind: ValueKind,
    cell: ValueCell,
    key: Uint8Array,
    expireAtMs: ExpiryTime,
  ): Generator<Arguments> {
    if (kind === ValueKind.hash) yield* this.#hash(cell, key);
    else if (kind === ValueKind.set) yield* this.#set(cell, key);
    else if (kind === ValueKind.zset) yield* this.#sortedSet(cell, key);
    else if (kind === ValueKind.list) yield* this.#elementsOfList(cell, key);
    else if (kind === ValueKind.stream) yield* this.#streams.commandsFor(cell, key);
    else throw new Error(`there are no commands for values of kind ${kind}`);
    if (expireAtMs !== NO_EXPIRY) yield this.#begin('PEXPIREAT', key).integer(expireAtMs);
  }

  #begin(name: string, key: Uint8Array): CommandBuffer {
    return this.#command.begin(name).bytes(key, 0, key.length);
  }

  *#hash(cell: ValueCell, key: Uint8Array): Generator<Arguments> {
    const hashes = this.#hashes;
    hashes.open(cell);
    const expires = hashes.nextExpiryMs !== 0;
    if (expires) this.#times.open(cell);
    let timed = 0;
    const commands = this.#add('HSET', key, hashes, (command) => {
      command.bytes(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      command.bytes(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
    });
    for (const command of commands) {
      const end = timed + (command.count - 2) / 2;
      yield command;
      for (; expires && timed < end; timed++) {
        const expiry = this.#expiryOfField(timed, key);
        if (expiry !== null) yield expiry;
      }
      timed = end;
    }
  }

  #expiryOfField(index: number, key: Uint8Array): Arguments | null {
    const hashes = this.#hashes;
    hashes.seek(index);
    const { fieldBytes, fieldStart, fieldEnd } = hashes;
    this.#times.find(fieldBytes, fieldStart, fieldEnd);
    const { expireAtMs } = this.#times;
    if (expireAtMs === 0) return null;
    const command = this.#begin('HPEXPIREAT', key).integer(expireAtMs);
    return command.word('FIELDS').integer(1).bytes(fieldBytes, fieldStart, fieldEnd);
  }

  #set(cell: ValueCell, key: Uint8Array): Generator<Arguments> {
    const sets = this.#sets;
    sets.open(cell);
    return this.#add('SADD', key, sets, (command) =>
      command.bytes(sets.memberBytes, sets.memberStart, sets.memberEnd),
    );
  }

  #sortedSet(cell: ValueCell, key: Uint8Array): Generator<Arguments> {
    const sortedSets = this.#sortedSets;
    sortedSets.open(cell);
    return this.#add('ZADD', key, sortedSets, (command) => {
      command.word(formatDouble(sortedSets.score));
      command.bytes(sortedSets.memberBytes, sortedSets.memberStart, sortedSets.memberEnd);
    });
  }

  #elementsOfList(cell: ValueCell, key: Uint8Array): Generator<Arguments> {
    const list = this.#list;
    list.open(cell);
    const next = (): boolean => list.next();
    const seek = (index: number): boolean => {
      if (index >= list.length) return false;
      list.seek(index);
      return next();
    };
    return this.#add('RPUSH', key, { seek, next }, (command) => {
      const { bytes, start, end } = list.element;
      command.bytes(bytes, start, end);
    });
  }

  /** Commands of that name with all elements. `add` adds the current one. */
  *#add(
    name: string,
    key: Uint8Array,
    elements: Elements,
    add: (command: CommandBuffer) => void,
  ): Generator<Arguments> {
    let index = 0;
    while (elements.seek(index)) {
      const command = this.#begin(name, key);
      const end = index + SLICE_ELEMENTS;
      do {
        add(command);
        index++;
      } while (index < end && command.length < COMMAND_BYTES && elements.next());
      yield command;
    }
  }
}
