// Hot path: XRANGE, XREVRANGE, XLEN, XDEL and XSETID; bench in apps/node/bench/all-commands.

import { type Int64, StreamId, treeCount } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../data/errors.ts';
import { findForRead } from '../../data/lookup.ts';
import { openForRead, openForWrite, saveStream, streamsOf } from './find-stream.ts';
import { idAt, rangeEndAt, rangeStartAt } from './ids.ts';
import { replyWithRange, replyWithRangeBack } from './reply-entries.ts';

const FIRST = new StreamId();
const LAST = new StreamId();
const NO_COUNT = -1;

export function xrangeCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!rangeStartAt(context, args, 2, FIRST) || !rangeEndAt(context, args, 3, LAST)) return;
  const count = openRange(context, args, reply);
  if (count !== null) replyWithRange(reply, streamsOf(context), FIRST, LAST, count);
}

export function xrevrangeCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!rangeStartAt(context, args, 3, FIRST) || !rangeEndAt(context, args, 2, LAST)) return;
  const count = openRange(context, args, reply);
  if (count !== null) replyWithRangeBack(reply, streamsOf(context), FIRST, LAST, count);
}

/** Reads the options and opens the stream. Returns how many entries are wanted, 0 = all. Null: the client has got its reply. */
function openRange(context: DataContext, args: Arguments, reply: ReplyWriter): number | null {
  let count = NO_COUNT;
  for (let i = 4; i < args.count; i += 2) {
    if (!isWord(args, i, 'COUNT') || i + 1 === args.count) {
      context.error(SYNTAX_ERROR);
      return null;
    }
    const value = integerOf(args, i + 1);
    if (value === null) {
      context.error(NOT_AN_INTEGER);
      return null;
    }
    count = Math.max(0, Number(value));
  }
  const isOpen = openForRead(context, args, 1);
  if (isOpen === false) reply.array(0);
  else if (isOpen && count === 0) reply.nullArray();
  else if (isOpen) return Math.max(0, count);
  return null;
}

export function xlenCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { database } = context;
  if (!findForRead(context, args, 1)) reply.integer(0);
  else if (database.foundKind !== ValueKind.stream) context.error(WRONG_TYPE);
  else reply.integer(treeCount(database.foundBytes, database.foundStart));
}

export function xdelCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const isOpen = openForWrite(context, args, 1);
  if (isOpen === null) return;
  if (!isOpen) {
    reply.integer(0);
    return;
  }
  // A wrong id must not leave the command half done.
  for (let i = 2; i < args.count; i++) if (!idAt(context, args, i, FIRST)) return;
  const streams = streamsOf(context);
  let count = 0;
  for (let i = 2; i < args.count; i++) {
    idAt(context, args, i, FIRST);
    if (streams.remove(FIRST)) count++;
  }
  saveStream(context, args, 1);
  if (count > 0) context.changed(args, 1, KeyEventClass.stream, 'xdel');
  reply.integer(count);
}

export function xsetidCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const id = new StreamId();
  const deletedId = new StreamId();
  if (!idAt(context, args, 2, id)) return;
  let entriesAdded: Int64 | null = null;
  for (let i = 3; i < args.count; i += 2) {
    if (i + 1 < args.count && isWord(args, i, 'ENTRIESADDED')) {
      entriesAdded = integerOf(args, i + 1);
      if (entriesAdded === null) {
        context.error(NOT_AN_INTEGER);
        return;
      }
      if (entriesAdded < 0) {
        context.error('ERR entries_added must be positive');
        return;
      }
    } else if (i + 1 < args.count && isWord(args, i, 'MAXDELETEDID')) {
      if (!idAt(context, args, i + 1, deletedId)) return;
      if (id.compare(deletedId) < 0) {
        context.error(
          'ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id',
        );
        return;
      }
    } else {
      context.error(SYNTAX_ERROR);
      return;
    }
  }
  const isOpen = openForWrite(context, args, 1);
  if (isOpen === null) return;
  const problem = isOpen ? problemOf(context, id, entriesAdded) : NO_SUCH_KEY;
  if (problem !== null) {
    context.error(problem);
    return;
  }
  const streams = streamsOf(context);
  streams.change();
  streams.lastId.copy(id);
  if (entriesAdded !== null) streams.entriesAdded = entriesAdded;
  if (!deletedId.isZero) streams.maxDeletedId.copy(deletedId);
  saveStream(context, args, 1);
  context.dirty = true;
  context.noted(args, 1, KeyEventClass.stream, 'xsetid');
  reply.simple('OK');
}

/** Why the open stream cannot have this last id, or this number of entries added. */
function problemOf(context: DataContext, id: StreamId, entriesAdded: Int64 | null): string | null {
  const streams = streamsOf(context);
  if (id.compare(streams.maxDeletedId) < 0) {
    return 'ERR The ID specified in XSETID is smaller than current max_deleted_entry_id';
  }
  if (streams.seekBack(LAST.toMax()) && id.compare(streams.entry.id) < 0) {
    return 'ERR The ID specified in XSETID is smaller than the target stream top item';
  }
  if (entriesAdded !== null && streams.length > entriesAdded) {
    return 'ERR The entries_added specified in XSETID is smaller than the target stream length';
  }
  return null;
}
