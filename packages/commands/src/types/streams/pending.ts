// Hot path: XACK, XPENDING, XCLAIM and XAUTOCLAIM; bench in apps/node/bench/all-commands.

import { type Int64, plus, StreamId, type Streams } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Bytes, printedOf } from '../../bytes/bytes.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { findForRead } from '../../data/lookup.ts';
import { deliveredAgain, useConsumer } from './consumers.ts';
import {
  findGroup,
  openForRead,
  openForWrite,
  openGroup,
  saveStream,
  streamsOf,
} from './find-stream.ts';
import { idAt, isId, rangeEndAt, rangeStartAt, replyWithId } from './ids.ts';
import { type ElementWriter, OpenArray } from './open-array.ts';
import { type GroupArguments, propagateClaim, propagateLastId } from './propagate-group.ts';
import { countRead } from './read-counter.ts';
import { releasedOwner } from './release.ts';
import { addEntry } from './reply-entries.ts';

const KEY = 1;
const GROUP = 2;
const NO_NAME = new Uint8Array(0);
const ID = new StreamId();
const LAST = new StreamId();
const ELEMENTS = new OpenArray();

export function xackCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const isOpen = openForRead(context, args, KEY);
  if (isOpen === null) return;
  if (!isOpen || !findGroup(context, args, GROUP)) {
    reply.integer(0);
    return;
  }
  // A wrong id must not leave the command half done.
  for (let i = 3; i < args.count; i++) if (!idAt(context, args, i, ID)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  let count = 0;
  for (let i = 3; i < args.count; i++) {
    if (args.count > 4) idAt(context, args, i, ID);
    if (!groups.findPending(ID)) continue;
    groups.removePending();
    count++;
  }
  saveStream(context, args, KEY);
  if (count > 0) context.dirty = true;
  reply.integer(count);
}

// ---- XPENDING ----------------------------------------------------------------------------------------------------

export function xpendingCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count === 3) {
    if (openGroup(context, args, KEY)) replyWithSummary(reply, streamsOf(context));
    return;
  }
  if (args.count < 6 || args.count > 9) {
    context.error(SYNTAX_ERROR);
    return;
  }
  let minIdleMs: Int64 | null = 0;
  let at = 3;
  if (isWord(args, at, 'IDLE')) {
    minIdleMs = integerOf(args, 4);
    at = 5;
    if (minIdleMs === null || args.count < 8) {
      context.error(minIdleMs === null ? NOT_AN_INTEGER : SYNTAX_ERROR);
      return;
    }
  }
  const count = integerOf(args, at + 2);
  if (count === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  if (!rangeStartAt(context, args, at, ID) || !rangeEndAt(context, args, at + 1, LAST)) return;
  if (!openGroup(context, args, KEY)) return;
  const { groups } = streamsOf(context);
  let consumer: number | null = null;
  if (at + 3 < args.count) {
    const { buffer, starts, ends } = args;
    if (!groups.findConsumer(buffer, starts[at + 3], ends[at + 3])) {
      reply.array(0);
      return;
    }
    consumer = groups.consumer;
  }
  replyWithPending(context, reply, { consumer, minIdleMs, count: Number(count) });
}

/** How many entries are pending, the first and the last one, and how many each consumer has. */
function replyWithSummary(reply: ReplyWriter, streams: Streams): void {
  const { groups } = streams;
  const released = releasedOwner(streams);
  reply.array(4);
  reply.integer(groups.pendingCount);
  if (!groups.seekPending(ID.toMin())) {
    reply.null();
    reply.null();
    reply.nullArray();
    return;
  }
  replyWithId(reply, groups.pendingId);
  groups.seekLastPending();
  replyWithId(reply, groups.pendingId);
  const elements = ELEMENTS.begin(reply);
  for (let i = 0; groups.seekConsumer(i); i++) {
    const count = groups.countOwned(groups.consumer);
    if (count === 0 || groups.consumer === released) continue;
    elements.array(2);
    replyWithConsumer(elements, groups, groups.consumer);
    elements.bulk(latin1Bytes(String(count)));
    ELEMENTS.length++;
  }
  ELEMENTS.end(reply);
}

/** Writes the name of the consumer of the current pending entry. `released` is what {@link releasedOwner} returns. */
export function replyWithOwner(
  reply: ElementWriter,
  groups: Streams['groups'],
  released: number,
): void {
  if (groups.owner === released) reply.bulk(NO_NAME);
  else replyWithConsumer(reply, groups, groups.owner);
}

/** Writes the name of a consumer. */
export function replyWithConsumer(
  reply: ElementWriter,
  groups: Streams['groups'],
  consumer: number,
): void {
  groups.showConsumerName(consumer);
  reply.bulk(groups.nameBytes, groups.nameStart, groups.nameEnd);
}

interface PendingFilter {
  /** Null: all consumers. */
  readonly consumer: number | null;
  readonly minIdleMs: Int64;
  readonly count: number;
}

/** Answers with the pending entries from {@link ID} to {@link LAST}. */
function replyWithPending(
  context: DataContext,
  reply: ReplyWriter,
  { consumer, minIdleMs, count }: PendingFilter,
): void {
  const { groups } = streamsOf(context);
  const { pendingId } = groups;
  const released = releasedOwner(streamsOf(context));
  const elements = ELEMENTS.begin(reply);
  let more = consumer === null ? groups.seekPending(ID) : groups.seekOwned(consumer, ID);
  while (more && ELEMENTS.length < count && pendingId.compare(LAST) <= 0) {
    const idleMs = context.nowMs - Number(groups.deliveredAtMs);
    const isReleased = groups.owner === released;
    if (isReleased || minIdleMs === 0 || idleMs >= minIdleMs) {
      elements.array(4);
      replyWithId(elements, pendingId);
      replyWithOwner(elements, groups, released);
      elements.integer(isReleased ? -1 : Math.max(0, idleMs));
      elements.integer(groups.deliveryCount);
      ELEMENTS.length++;
    }
    if (consumer === null) more = groups.nextPending();
    else more = ID.copy(pendingId).increment() && groups.seekOwned(consumer, ID);
  }
  ELEMENTS.end(reply);
}

// ---- XCLAIM ------------------------------------------------------------------------------------------------------

/** What a claimed entry gets. */
interface Claim {
  readonly deliveredAtMs: Int64;
  /** Null: one more than before, or with JUSTID as many. */
  readonly deliveryCount: Int64 | null;
  readonly isJustId: boolean;
}

export function xclaimCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!openGroup(context, args, KEY)) return;
  const minIdleMs = integerOf(args, 4);
  if (minIdleMs === null) {
    context.error('ERR Invalid min-idle-time argument for XCLAIM');
    return;
  }
  let end = 5;
  while (end < args.count && isId(args, end, ID)) end++;
  const options = claimOptionsOf(context, args, end);
  if (options === null) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  const names: GroupArguments = { args, key: KEY, group: GROUP };
  useConsumer(context, names, false);
  const isLastIdNew = options.lastId.compare(groups.lastId) > 0;
  if (isLastIdNew) {
    groups.change();
    // Redis 7.0 replicates XREADGROUP as one XCLAIM for each entry, and leaves out the number of entries read.
    const isRead = context.isFromPrimary && isId(args, 5, ID) && ID.compare(options.lastId) === 0;
    if (isRead && isNextEntry(streams, options.lastId)) {
      countRead(streams, options.lastId);
    }
    groups.lastId.copy(options.lastId);
  }
  const elements = ELEMENTS.begin(reply);
  for (let i = 5; i < end; i++) {
    isId(args, i, ID);
    const isPending = groups.findPending(ID);
    if (!streams.has(ID)) {
      if (!isPending) continue;
      removeGone(context, names, i);
    } else {
      if (!isPending && !options.isForced) continue;
      if (isPending && isYoung(context, minIdleMs)) continue;
      claim(context, names, elements, options, isPending, i);
    }
  }
  if (isLastIdNew) propagateLastId(context, names);
  saveStream(context, args, KEY);
  ELEMENTS.end(reply);
}

/** Whether an id is that of the first entry that the group has not read. */
function isNextEntry(streams: Streams, id: StreamId): boolean {
  LAST.copy(streams.groups.lastId).increment();
  return streams.seek(LAST) && streams.entry.id.compare(id) === 0;
}

/** Whether the current pending entry was delivered less than `minIdleMs` ago. */
function isYoung(context: DataContext, minIdleMs: Int64): boolean {
  const { deliveredAtMs } = streamsOf(context).groups;
  return minIdleMs > 0 && context.nowMs - Number(deliveredAtMs) < minIdleMs;
}

/** The current pending entry was deleted from the stream: no consumer can claim it. For `idAt` see {@link propagateClaim}. */
function removeGone(context: DataContext, names: GroupArguments, idAt: number): void {
  const { groups } = streamsOf(context);
  propagateClaim(context, names, ID, idAt);
  groups.findPending(ID);
  groups.removePending();
}

/** Gives the entry {@link ID}, which is the current one of the stream, to the consumer, and answers with it. */
function claim(
  context: DataContext,
  names: GroupArguments,
  elements: OpenArray,
  { deliveredAtMs, deliveryCount, isJustId }: Claim,
  isPending: boolean,
  idAt: number,
): void {
  const streams = streamsOf(context);
  const { groups } = streams;
  const before = isPending ? groups.deliveryCount : 1;
  useConsumer(context, names, true);
  const count = deliveryCount ?? (isJustId ? before : deliveredAgain(before));
  groups.setPending(ID, groups.consumer, deliveredAtMs, count);
  if (isJustId) {
    replyWithId(elements, ID);
    elements.length++;
  } else addEntry(elements, streams);
  propagateClaim(context, names, ID, idAt);
}

interface ClaimOptions extends Claim {
  readonly isForced: boolean;
  readonly lastId: StreamId;
}

/** The options of XCLAIM from argument `first` on. Null: the client has got an error. */
function claimOptionsOf(context: DataContext, args: Arguments, first: number): ClaimOptions | null {
  const lastId = new StreamId();
  let deliveredAtMs: Int64 | null = null;
  let deliveryCount: Int64 | null = null;
  let isForced = false;
  let isJustId = false;
  for (let i = first; i < args.count; i++) {
    if (isWord(args, i, 'FORCE')) isForced = true;
    else if (isWord(args, i, 'JUSTID')) isJustId = true;
    else {
      const option =
        i + 1 < args.count ? VALUE_OPTIONS.find((word) => isWord(args, i, word)) : null;
      if (option == null) {
        context.error(`ERR Unrecognized XCLAIM option '${printedOf(args, i)}'`);
        return null;
      }
      i++;
      if (option === 'LASTID') {
        if (!idAt(context, args, i, lastId)) return null;
        continue;
      }
      const value = integerOf(args, i);
      if (value === null) {
        context.error(`ERR Invalid ${option} option argument for XCLAIM`);
        return null;
      }
      if (option === 'RETRYCOUNT') deliveryCount = value;
      else deliveredAtMs = option === 'TIME' ? value : plus(context.nowMs, -value);
    }
  }
  const { nowMs } = context;
  // The clock of the server that has made the change may be ahead of this one.
  const latestMs = context.isReplayed ? Number.POSITIVE_INFINITY : nowMs;
  return {
    lastId,
    isForced,
    isJustId,
    // A time in the future, or before 1970, is a mistake of the client's clock.
    deliveredAtMs:
      deliveredAtMs === null || deliveredAtMs < 0 || deliveredAtMs > latestMs
        ? nowMs
        : deliveredAtMs,
    deliveryCount: deliveryCount !== null && deliveryCount >= 0 ? deliveryCount : null,
  };
}

const VALUE_OPTIONS = ['IDLE', 'TIME', 'RETRYCOUNT', 'LASTID'] as const;

// ---- XAUTOCLAIM --------------------------------------------------------------------------------------------------

const DEFAULT_COUNT = 100;
/** For each entry that is wanted, so many are looked at. */
const ATTEMPTS = 10;
const COUNT_MAX = 2n ** 63n / 16n;
const DELETED = new OpenArray();

export function xautoclaimCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  // redis-server counts a hit or a miss also if other arguments are wrong.
  findForRead(context, args, KEY);
  const minIdleMs = integerOf(args, 4);
  if (minIdleMs === null) {
    context.error('ERR Invalid min-idle-time argument for XAUTOCLAIM');
    return;
  }
  if (!rangeStartAt(context, args, 5, ID)) return;
  let count: Int64 | null = DEFAULT_COUNT;
  let isJustId = false;
  for (let i = 6; i < args.count; i++) {
    if (i + 1 < args.count && isWord(args, i, 'COUNT')) {
      count = integerOf(args, ++i);
      if (count === null || count < 1 || count > COUNT_MAX) {
        context.error('ERR COUNT must be > 0');
        return;
      }
    } else if (isWord(args, i, 'JUSTID')) isJustId = true;
    else {
      context.error(SYNTAX_ERROR);
      return;
    }
  }
  if (!openGroup(context, args, KEY, openForWrite)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  const names: GroupArguments = { args, key: KEY, group: GROUP };
  useConsumer(context, names, false);
  const options: Claim = { deliveredAtMs: context.nowMs, deliveryCount: null, isJustId };
  const elements = ELEMENTS.begin(reply);
  const deleted = DELETED.begin(reply);
  let left = Number(count);
  let more = groups.seekPending(ID);
  for (let attempts = left * ATTEMPTS; more && left > 0 && attempts > 0; attempts--) {
    ID.copy(groups.pendingId);
    if (!streams.has(ID)) {
      removeGone(context, names, 0);
      replyWithId(deleted, ID);
      DELETED.length++;
      left--;
    } else if (!isYoung(context, minIdleMs)) {
      claim(context, names, elements, options, true, 0);
      left--;
    }
    more = ID.increment() && groups.seekPending(ID);
  }
  saveStream(context, args, KEY);
  reply.array(3);
  // Where the next command goes on.
  replyWithId(reply, more ? groups.pendingId : ID.toMin());
  ELEMENTS.end(reply);
  DELETED.end(reply);
}
