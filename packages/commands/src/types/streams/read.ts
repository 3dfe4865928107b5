// Hot path: XREAD and XREADGROUP; bench in apps/node/bench/all-commands.

import { StreamId, type Streams } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, printedOf } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { timeoutAt } from '../../data/argument-readers.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { deliveredAgain, useConsumer } from './consumers.ts';
import { findGroup, openForRead, openForWrite, saveStream, streamsOf } from './find-stream.ts';
import { findIdleEntries, IdleEntries } from './idle-entries.ts';
import { addId, idAt, replyWithId } from './ids.ts';
import { OpenArray } from './open-array.ts';
import { type GroupArguments, propagateClaim, propagateLastId } from './propagate-group.ts';
import { countRead } from './read-counter.ts';
import { addClaimedEntry, addEntry } from './reply-entries.ts';

const NEW_ENTRIES = 0x3e;
const LATEST = 0x24;
const LAST_ENTRY = 0x2b;
const meaninglessId = (id: string): string =>
  `ERR The ${id} ID is meaningless in the context of XREADGROUP: you want to read the history of this ` +
  `consumer by specifying a proper ID, or use the > ID to get new messages. The ${id} ID would just ` +
  'return an empty result set.';

/** What the client wants. One object serves all commands. */
class ReadOptions implements GroupArguments {
  args!: Arguments;
  /** The keys begin at argument `first`, and the ids `count` arguments later. */
  first = 0;
  count = 0;
  /** Entries per stream, 0 = all. */
  entries = 0;
  /** MAXCOUNT and MAXSIZE, for all streams together; 0 = no limit. The entry that reaches the size is still sent. */
  totalMax = 0;
  sizeBytesMax = 0;
  /** Entries of the streams that are complete. */
  total = 0;
  /** When the client stops waiting. Null: it does not wait. */
  deadlineMs: number | null = null;
  /** Where the name of the group stands, and behind it that of the consumer. 0 = XREAD. */
  group = 0;
  isAcknowledged = false;
  /** CLAIM: entries that have been pending this long come before new ones. Null without it. */
  minIdleMs: number | null = null;
  /** With CLAIM, the earliest time at which another entry can have been pending long enough. */
  claimableAtMs = 0;
  /** The key of the stream that is read. */
  key = 0;
  /** Whether the stream that was checked last exists. */
  isOpen = false;
}

const OPTIONS = new ReadOptions();
const FIRST = new StreamId();
const LAST = new StreamId().toMax();
const ZERO = new StreamId();
const NO_ENTRIES = new IdleEntries();
/** The streams that have something for the client, and the entries of one stream. */
const STREAMS = new OpenArray();
const ENTRIES = new OpenArray();

export function xreadCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (readOptions(context, args, false)) read(context, args, reply);
}

export function xreadgroupCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (readOptions(context, args, true)) read(context, args, reply);
}

function read(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { first, count, deadlineMs } = OPTIONS;
  for (let i = first; i < first + count; i++) if (!checkStream(context, args, i)) return;
  STREAMS.begin(reply);
  for (let i = first; i < first + count; i++) {
    // A single stream is still open, with its group. Redis looks it up again and counts that.
    if (count === 1 && OPTIONS.isOpen) context.stats.keyspaceHits++;
    else if (!openForRead(context, args, i)) continue;
    OPTIONS.key = i;
    if (OPTIONS.group === 0) readEntries(context, args, reply);
    else readAsGroup(context, args, reply);
    if (OPTIONS.total > 0 && isReplyFull(0)) break;
  }
  if (STREAMS.length > 0) {
    if (reply.protocol === 3) reply.map(STREAMS.length);
    else reply.array(STREAMS.length);
    STREAMS.moveElements(reply);
  } else if (deadlineMs === null || context.isInner) reply.nullArray();
  else wait(context, args, deadlineMs);
}

/** Whether the stream at argument `i` can be read as the client wants it. If not, the client has got the error. */
function checkStream(context: DataContext, args: Arguments, i: number): boolean {
  const { count, group } = OPTIONS;
  const isOpen = openForRead(context, args, i);
  if (isOpen === null) return false;
  OPTIONS.isOpen = isOpen;
  if (group > 0 && !(isOpen && findGroup(context, args, group))) {
    const [key, name] = [printedOf(args, i), printedOf(args, group)];
    context.error(
      `NOGROUP No such key '${key}' or consumer group '${name}' in XREADGROUP with GROUP option`,
    );
    return false;
  }
  if (isAtEnd(args, i + count)) {
    if (group > 0) context.error(meaninglessId(printedOf(args, i + count)));
    return group === 0;
  }
  if (isSign(args, i + count, NEW_ENTRIES)) {
    if (group === 0) {
      context.error(
        'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> ' +
          '<consumer> option.',
      );
    }
    return group > 0;
  }
  return idAt(context, args, i + count, FIRST);
}

function isSign({ buffer, starts, ends }: Arguments, i: number, sign: number): boolean {
  return ends[i] - starts[i] === 1 && buffer[starts[i]] === sign;
}

/** Whether argument `i` is `$` or `+`, whose meaning depends on the end of the stream. */
function isAtEnd(args: Arguments, i: number): boolean {
  return isSign(args, i, LATEST) || isSign(args, i, LAST_ENTRY);
}

/** Blocks the client. `$` and `+` mean the last id of now, also when the command runs again. */
function wait(context: DataContext, args: Arguments, deadlineMs: number): void {
  const { first, count, group } = OPTIONS;
  const command = new CommandBuffer();
  // Unlike `openForRead`, `openForWrite` counts no further hit or miss.
  for (let i = 0; i < args.count; i++) {
    if (i < first + count || !isAtEnd(args, i)) command.argument(args, i);
    else addId(command, openForWrite(context, args, i - count) ? streamsOf(context).lastId : ZERO);
  }
  const last = first + count - 1;
  const retryAtMs = OPTIONS.minIdleMs === null ? undefined : OPTIONS.claimableAtMs;
  context.blockOnKeys(command, first, last, ValueKind.stream, deadlineMs, group > 0, retryAtMs);
}

// ---- one stream --------------------------------------------------------------------------------------------------

/** Adds the key of the stream, behind which its entries follow. */
function addKey(args: Arguments, protocol: 2 | 3): void {
  const { buffer, starts, ends } = args;
  const { key } = OPTIONS;
  if (protocol === 2) STREAMS.array(2);
  STREAMS.bulk(buffer, starts[key], ends[key]);
  STREAMS.length++;
}

function isReplyFull(openEntries: number): boolean {
  const { total, totalMax, sizeBytesMax } = OPTIONS;
  if (total + openEntries === totalMax) return true;
  return sizeBytesMax > 0 && STREAMS.sizeBytes + ENTRIES.sizeBytes >= sizeBytesMax;
}

/** Whether another entry of the open stream may follow. */
function hasRoom(): boolean {
  const { length } = ENTRIES;
  return length === 0 || (length !== OPTIONS.entries && !isReplyFull(length));
}

function endEntries(): void {
  OPTIONS.total += ENTRIES.length;
  ENTRIES.endWithin(STREAMS);
}

/** XREAD of the open stream. Adds nothing if there are no entries for the client. */
function readEntries(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const id = OPTIONS.key + OPTIONS.count;
  if (isSign(args, id, LATEST)) return;
  const streams = streamsOf(context);
  if (isSign(args, id, LAST_ENTRY)) {
    if (!streams.seekBack(LAST)) return;
    FIRST.copy(streams.entry.id);
  } else if (!idAt(context, args, id, FIRST) || !FIRST.increment() || !streams.seek(FIRST)) return;
  addKey(args, reply.protocol);
  ENTRIES.begin(reply);
  for (let more = streams.seek(FIRST); more; more = hasRoom() && streams.next()) {
    addEntry(ENTRIES, streams);
  }
  endEntries();
}

/** XREADGROUP of the open stream. */
function readAsGroup(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { key, count, group } = OPTIONS;
  const streams = streamsOf(context);
  if (count > 1) findGroup(context, args, group);
  let isNew = isSign(args, key + count, NEW_ENTRIES);
  // For Redis the greatest id is the same as `>`.
  if (!isNew && idAt(context, args, key + count, FIRST)) isNew = FIRST.isMax;
  if (isNew) FIRST.copy(streams.groups.lastId);
  const hasNext = FIRST.increment();
  const idle = isNew ? idleEntries(context, streams) : NO_ENTRIES;
  const hasNew = isNew && hasNext && streams.seek(FIRST);
  // Upstash creates no consumer for a read with NOACK.
  const mayCreate = !context.isUpstash || OPTIONS.isAcknowledged || !isNew || idle.length > 0;
  useConsumer(context, OPTIONS, idle.length > 0 || (hasNew && OPTIONS.isAcknowledged), mayCreate);
  if (hasNew || !isNew || idle.length > 0) {
    addKey(args, reply.protocol);
    ENTRIES.begin(reply);
    if (idle.length > 0) claim(context, streams, idle);
    if (hasNew && hasRoom()) deliver(context, streams);
    else if (!isNew) repeat(context, streams);
    endEntries();
  }
  saveStream(context, args, key);
}

/** The pending entries that CLAIM takes. */
function idleEntries({ nowMs }: DataContext, streams: Streams): IdleEntries {
  const { minIdleMs } = OPTIONS;
  if (minIdleMs === null) return NO_ENTRIES;
  const { entries, nextDeliveredAtMs } = findIdleEntries(
    streams,
    nowMs - minIdleMs,
    OPTIONS.entries || OPTIONS.totalMax,
  );
  // Another consumer may get an entry right after this command.
  OPTIONS.claimableAtMs = Math.min(
    OPTIONS.claimableAtMs,
    Math.min(nextDeliveredAtMs, nowMs) + minIdleMs,
  );
  return entries;
}

/** Gives idle entries to the current consumer and answers with them. Then goes back to the entry {@link FIRST}. */
function claim(context: DataContext, streams: Streams, idle: IdleEntries): void {
  const { groups } = streams;
  const id = new StreamId();
  for (let i = 0; i < idle.length && hasRoom(); i++) {
    const deliveredAtMs = idle.read(i, id);
    groups.findPending(id);
    const { deliveryCount } = groups;
    streams.seek(id);
    addClaimedEntry(ENTRIES, streams, context.nowMs - deliveredAtMs, deliveryCount);
    groups.setPending(id, groups.consumer, context.nowMs, deliveredAgain(deliveryCount));
    propagateClaim(context, OPTIONS, id);
  }
  streams.seek(FIRST);
}

/** Answers with entries that the group has not read, from the current one on. */
function deliver(context: DataContext, streams: Streams): void {
  const { isAcknowledged, minIdleMs } = OPTIONS;
  const { groups, entry } = streams;
  const { consumer } = groups;
  groups.change();
  do {
    countRead(streams, entry.id);
    groups.lastId.copy(entry.id);
    if (minIdleMs === null) addEntry(ENTRIES, streams);
    else addClaimedEntry(ENTRIES, streams, 0, 0);
    if (isAcknowledged) {
      groups.setPending(entry.id, consumer, context.nowMs, 1);
      propagateClaim(context, OPTIONS, entry.id);
    }
  } while (hasRoom() && streams.next());
  propagateLastId(context, OPTIONS);
}

/** Answers with entries that the consumer has got before and has not acknowledged, from {@link FIRST} on. */
function repeat(context: DataContext, streams: Streams): void {
  const { groups } = streams;
  const { consumer, pendingId } = groups;
  while (groups.seekOwned(consumer, FIRST)) {
    FIRST.copy(pendingId);
    if (streams.has(FIRST)) {
      addEntry(ENTRIES, streams);
      groups.setPending(FIRST, consumer, context.nowMs, deliveredAgain(groups.deliveryCount));
      propagateClaim(context, OPTIONS, FIRST);
    } else {
      ENTRIES.array(2);
      replyWithId(ENTRIES, FIRST);
      ENTRIES.nullArray();
      ENTRIES.length++;
    }
    if (!hasRoom() || !FIRST.increment()) break;
  }
}

// ---- options -----------------------------------------------------------------------------------------------------

/** Reads the options into {@link OPTIONS}. False: the client has got an error. */
function readOptions(context: DataContext, args: Arguments, isGroup: boolean): boolean {
  const options = OPTIONS;
  options.args = args;
  options.first = 0;
  options.entries = 0;
  options.total = options.totalMax = options.sizeBytesMax = 0;
  options.deadlineMs = null;
  options.group = 0;
  options.isAcknowledged = true;
  options.minIdleMs = null;
  options.claimableAtMs = Number.POSITIVE_INFINITY;
  for (let i = 1; i < args.count && options.first === 0; i++) {
    const more = args.count - 1 - i;
    if (more > 0 && isWord(args, i, 'BLOCK')) {
      const timeoutMs = timeoutAt(context, args, ++i);
      if (timeoutMs === null) return false;
      options.deadlineMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : context.nowMs + timeoutMs;
    } else if (more > 0 && isWord(args, i, 'COUNT')) {
      const value = integerOf(args, ++i);
      if (value === null) {
        context.error(NOT_AN_INTEGER);
        return false;
      }
      options.entries = Math.max(0, Number(value));
    } else if (more > 0 && isWord(args, i, 'STREAMS')) {
      if (more % 2 === 1) {
        const [name, sign] = isGroup ? ['xreadgroup', '>'] : ['xread', '$'];
        context.error(
          `ERR Unbalanced '${name}' list of streams: for each stream key an ID or '${sign}' must be specified.`,
        );
        return false;
      }
      options.first = i + 1;
      options.count = more / 2;
    } else if (more > 1 && isWord(args, i, 'GROUP')) {
      if (!isGroup) return refuseOption(context, 'GROUP');
      options.group = i + 1;
      i += 2;
    } else if (more > 0 && isWord(args, i, 'CLAIM')) {
      if (!isGroup) return refuseOption(context, 'CLAIM');
      const value = integerOf(args, ++i);
      if (value === null || value < 0) {
        const problem =
          value === null ? 'is not an integer or out of range' : 'must be a positive integer';
        context.error(`ERR min-idle-time ${problem}`);
        return false;
      }
      options.minIdleMs = Number(value);
    } else if (more > 0 && isWord(args, i, 'MAXCOUNT')) {
      options.totalMax = limitAt(context, args, ++i, 'MAXCOUNT');
      if (options.totalMax === 0) return false;
    } else if (more > 0 && isWord(args, i, 'MAXSIZE')) {
      options.sizeBytesMax = limitAt(context, args, ++i, 'MAXSIZE');
      if (options.sizeBytesMax === 0) return false;
    } else if (isWord(args, i, 'NOACK')) {
      if (!isGroup) return refuseOption(context, 'NOACK');
      options.isAcknowledged = false;
    } else break;
  }
  if (options.first === 0) context.error(SYNTAX_ERROR);
  else if (isGroup && options.group === 0) {
    context.error('ERR Missing GROUP option for XREADGROUP');
  } else if (options.totalMax > 0 && options.totalMax < options.entries) {
    context.error('ERR MAXCOUNT must be greater than or equal to COUNT');
  } else return true;
  return false;
}

/** 0: the client has got an error. */
function limitAt(context: DataContext, args: Arguments, i: number, option: string): number {
  const value = integerOf(args, i);
  if (value !== null && value > 0) return Number(value);
  context.error(value === null ? NOT_AN_INTEGER : `ERR ${option} must be a positive integer`);
  return 0;
}

function refuseOption(context: DataContext, option: string): false {
  context.error(
    `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
  );
  return false;
}
