// A stream as commands that create it. Its groups come first, because they also create a stream without entries. As after a rewrite of Redis's
// append-only file, consumers count as seen when the commands are executed.

import {
  type Collections,
  type Int64,
  StreamId,
  Streams,
  type ValueCell,
} from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { addId } from '../../types/streams/ids.ts';
import { SLICE_ELEMENTS } from './slices.ts';

/** Has a reader of its own, because commands work with other streams meanwhile. */
export class StreamCommands {
  readonly #streams: Streams;
  readonly #command: CommandBuffer;
  /** Groups and pending entries that were searched for deleted entries. */
  #checked = 0;

  constructor({ blocks, limits }: Collections, command: CommandBuffer = new CommandBuffer()) {
    this.#command = command;
    this.#streams = new Streams(blocks, limits);
  }

  /** Each command is valid until the next one is asked for. The stream must not change meanwhile. */
  *commandsFor(cell: ValueCell, key: Uint8Array): Generator<Arguments> {
    const streams = this.#streams;
    streams.open(cell);
    const { groups, lastId, maxDeletedId, entriesAdded } = streams;
    if (streams.length === 0 && groups.count === 0) yield* this.#empty(key);
    for (let i = 0; groups.seek(i); i++) yield* this.#group(key);
    this.#checked = 0;
    for (let i = 0; groups.seek(i); i++) yield* this.#pendingButDeleted(key);
    for (let more = streams.seek(new StreamId()); more; more = streams.next()) {
      yield this.#entry(key);
    }
    const position = addId(this.#begin('XSETID', key), lastId).word('ENTRIESADDED');
    // XSETID refuses a counter that has overflowed.
    const added = entriesAdded < 0 ? streams.length : entriesAdded;
    yield addId(position.integer(added).word('MAXDELETEDID'), maxDeletedId);
    for (let i = 0; groups.seek(i); i++) {
      // Newer servers limit ENTRIESREAD to the entries that the stream has had, so it is set after them.
      const group = addId(this.#beginGroup('SETID', key), groups.lastId);
      yield group.word('ENTRIESREAD').integer(groups.entriesRead);
      yield* this.#pending(key);
    }
  }

  /** Only a group creates a stream without adding an entry. */
  *#empty(key: Uint8Array): Generator<Arguments> {
    const begin = (subcommand: string): CommandBuffer =>
      this.#command.begin('XGROUP').word(subcommand).bytes(key, 0, key.length).word('temporary');
    yield begin('CREATE').word('0').word('MKSTREAM');
    yield begin('DESTROY');
  }

  #begin(name: string, key: Uint8Array): CommandBuffer {
    return this.#command.begin(name).bytes(key, 0, key.length);
  }

  /** The current entry. */
  #entry(key: Uint8Array): Arguments {
    const { entry } = this.#streams;
    const { field, value } = entry;
    const command = addId(this.#begin('XADD', key), entry.id);
    for (let i = 0; i < entry.fieldCount; i++) {
      entry.nextField();
      command.bytes(field.bytes, field.start, field.end).bytes(value.bytes, value.start, value.end);
    }
    return command;
  }

  /** The current group, without its pending entries. */
  *#group(key: Uint8Array): Generator<Arguments> {
    const { groups } = this.#streams;
    yield addId(this.#beginGroup('CREATE', key), groups.lastId).word('MKSTREAM');
    for (let i = 0; groups.seekConsumer(i); i++) {
      const consumer = this.#beginGroup('CREATECONSUMER', key);
      groups.showConsumerName(groups.consumer);
      yield this.#addName(consumer);
    }
  }

  #beginGroup(subcommand: string, key: Uint8Array): CommandBuffer {
    const command = this.#command.begin('XGROUP').word(subcommand).bytes(key, 0, key.length);
    return this.#addGroup(command);
  }

  #addGroup(command: CommandBuffer): CommandBuffer {
    this.#streams.groups.showName();
    return this.#addName(command);
  }

  /** Adds the name of a group or a consumer that was asked for last. */
  #addName(command: CommandBuffer): CommandBuffer {
    const { nameBytes, nameStart, nameEnd } = this.#streams.groups;
    return command.bytes(nameBytes, nameStart, nameEnd);
  }

  /**
   * The pending entries of the current group that were deleted from the stream. XCLAIM only takes entries that exist. So each is added
   * to the stream, which is still empty, claimed, and trimmed away.
   */
  *#pendingButDeleted(key: Uint8Array): Generator<Arguments> {
    const streams = this.#streams;
    const { groups } = streams;
    if (this.#endsSlice()) yield this.#pause(key);
    for (let more = groups.seekPending(new StreamId()); more; more = groups.nextPending()) {
      if (this.#endsSlice()) yield this.#pause(key);
      if (streams.has(groups.pendingId)) continue;
      const { pendingId, owner, deliveredAtMs, deliveryCount } = groups;
      yield addId(this.#begin('XADD', key), pendingId).word('').word('');
      yield endClaim(addId(this.#beginClaim(key, owner), pendingId), deliveredAtMs, deliveryCount);
      yield this.#begin('XTRIM', key).word('MAXLEN').integer(0);
      yield this.#begin('XSETID', key).word('0-0');
    }
  }

  #endsSlice(): boolean {
    return ++this.#checked % SLICE_ELEMENTS === 0;
  }

  /** This command changes nothing while the stream is empty. It divides a long search into slices. */
  #pause(key: Uint8Array): Arguments {
    return this.#begin('XSETID', key).word('0-0');
  }

  #beginClaim(key: Uint8Array, owner: number): CommandBuffer {
    const command = this.#addGroup(this.#begin('XCLAIM', key));
    this.#streams.groups.showConsumerName(owner);
    return this.#addName(command).integer(0);
  }

  /** The pending entries of the current group. Those that were delivered together are one command. */
  *#pending(key: Uint8Array): Generator<Arguments> {
    const streams = this.#streams;
    const { groups } = streams;
    let more = groups.seekPending(new StreamId());
    while (more) {
      const { owner, deliveredAtMs, deliveryCount } = groups;
      const command = this.#beginClaim(key, owner);
      let count = 0;
      do {
        // XCLAIM of a deleted entry would take it off the list again.
        if (streams.has(groups.pendingId)) addId(command, groups.pendingId);
        count++;
        more = groups.nextPending();
      } while (
        more &&
        count < SLICE_ELEMENTS &&
        groups.owner === owner &&
        groups.deliveredAtMs === deliveredAtMs &&
        groups.deliveryCount === deliveryCount
      );
      yield endClaim(command, deliveredAtMs, deliveryCount);
    }
  }
}

function endClaim(
  command: CommandBuffer,
  deliveredAtMs: Int64,
  deliveryCount: Int64,
): CommandBuffer {
  command.word('TIME').integer(deliveredAtMs).word('RETRYCOUNT').integer(deliveryCount);
  return command.word('FORCE').word('JUSTID');
}
