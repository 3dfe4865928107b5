// A stream as commands that create it. Its groups come first, because they also create a stream without entries. As after a rewrite of Redis's
// append-only file, consumers count as seen when the commands are executed.

import { type Int64, StreamId, type Streams, type ValueCell } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import type { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { Rebuilder } from '../../data/registry/rebuilder.ts';
import { SLICE_ELEMENTS } from '../../data/registry/slices.ts';
import { addId } from './ids.ts';

export class StreamCommands {
  readonly #streams: Streams;
  readonly #out: Rebuilder;
  /** Groups and pending entries that were searched for deleted entries. */
  #checked = 0;

  constructor(streams: Streams, out: Rebuilder) {
    this.#streams = streams;
    this.#out = out;
  }

  /** Each command is valid until the next one is asked for. The stream must not change meanwhile. */
  *commandsFor(cell: ValueCell): Generator<Arguments> {
    const streams = this.#streams;
    streams.open(cell);
    const { groups, lastId, maxDeletedId, entriesAdded } = streams;
    if (streams.length === 0 && groups.count === 0) yield* this.#empty();
    for (let i = 0; groups.seek(i); i++) yield* this.#group();
    for (let i = 0; groups.seek(i); i++) yield* this.#pendingButDeleted();
    for (let more = streams.seek(new StreamId()); more; more = streams.next()) {
      yield this.#entry();
    }
    const position = addId(this.#out.begin('XSETID'), lastId).word('ENTRIESADDED');
    // XSETID refuses a counter that has overflowed.
    const added = entriesAdded < 0 ? streams.length : entriesAdded;
    yield addId(position.integer(added).word('MAXDELETEDID'), maxDeletedId);
    for (let i = 0; groups.seek(i); i++) {
      // Newer servers limit ENTRIESREAD to the entries that the stream has had, so it is set after them.
      const group = addId(this.#beginGroup('SETID'), groups.lastId);
      yield group.word('ENTRIESREAD').integer(groups.entriesRead);
      yield* this.#pending();
    }
  }

  /** Only a group creates a stream without adding an entry. */
  *#empty(): Generator<Arguments> {
    yield this.#out.begin('XGROUP', 'CREATE').word('temporary').word('0').word('MKSTREAM');
    yield this.#out.begin('XGROUP', 'DESTROY').word('temporary');
  }

  /** The current entry. */
  #entry(): Arguments {
    const { entry } = this.#streams;
    const { field, value } = entry;
    const command = addId(this.#out.begin('XADD'), entry.id);
    for (let i = 0; i < entry.fieldCount; i++) {
      entry.nextField();
      command.bytes(field.bytes, field.start, field.end).bytes(value.bytes, value.start, value.end);
    }
    return command;
  }

  /** The current group, without its pending entries. */
  *#group(): Generator<Arguments> {
    const { groups } = this.#streams;
    yield addId(this.#beginGroup('CREATE'), groups.lastId).word('MKSTREAM');
    for (let i = 0; groups.seekConsumer(i); i++) {
      const consumer = this.#beginGroup('CREATECONSUMER');
      groups.showConsumerName(groups.consumer);
      yield this.#addName(consumer);
    }
  }

  #beginGroup(subcommand: string): CommandBuffer {
    return this.#addGroup(this.#out.begin('XGROUP', subcommand));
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
  *#pendingButDeleted(): Generator<Arguments> {
    const streams = this.#streams;
    const { groups } = streams;
    if (this.#endsSlice()) yield this.#pause();
    for (let more = groups.seekPending(new StreamId()); more; more = groups.nextPending()) {
      if (this.#endsSlice()) yield this.#pause();
      if (streams.has(groups.pendingId)) continue;
      const { pendingId, owner, deliveredAtMs, deliveryCount } = groups;
      yield addId(this.#out.begin('XADD'), pendingId).word('').word('');
      yield endClaim(addId(this.#beginClaim(owner), pendingId), deliveredAtMs, deliveryCount);
      yield this.#out.begin('XTRIM').word('MAXLEN').integer(0);
      yield this.#out.begin('XSETID').word('0-0');
    }
  }

  #endsSlice(): boolean {
    return ++this.#checked % SLICE_ELEMENTS === 0;
  }

  /** This command changes nothing while the stream is empty. It divides a long search into slices. */
  #pause(): Arguments {
    return this.#out.begin('XSETID').word('0-0');
  }

  #beginClaim(owner: number): CommandBuffer {
    const command = this.#addGroup(this.#out.begin('XCLAIM'));
    this.#streams.groups.showConsumerName(owner);
    return this.#addName(command).integer(0);
  }

  /** The pending entries of the current group. Those that were delivered together are one command. */
  *#pending(): Generator<Arguments> {
    const streams = this.#streams;
    const { groups } = streams;
    let more = groups.seekPending(new StreamId());
    while (more) {
      const { owner, deliveredAtMs, deliveryCount } = groups;
      const command = this.#beginClaim(owner);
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
