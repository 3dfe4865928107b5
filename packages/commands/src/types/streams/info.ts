// XINFO: facts of streams, consumer groups and consumers.

import { StreamId, type Streams, UNKNOWN_READ } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import type { DataContext } from '../../data/context.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER } from '../../data/errors.ts';
import { findGroup, openForRead, streamsOf } from './find-stream.ts';
import { replyWithId } from './ids.ts';
import { OpenArray } from './open-array.ts';
import { replyWithConsumer, replyWithOwner } from './pending.ts';
import { lagOf } from './read-counter.ts';
import { releasedOwner, visibleConsumerCount } from './release.ts';
import { replyWithEntry, replyWithRange } from './reply-entries.ts';

const KEY = 2;
const DEFAULT_COUNT = 10;
const PENDING = new OpenArray();
const FIRST = new StreamId();
const LAST = new StreamId().toMax();

function openExisting(context: DataContext, args: Arguments): boolean {
  const isOpen = openForRead(context, args, KEY);
  if (isOpen === false) context.error(NO_SUCH_KEY);
  return isOpen === true;
}

export function xinfoStreamCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!openExisting(context, args)) return;
  const streams = streamsOf(context);
  if (args.count === 3) {
    replyWithFacts(reply, streams, 10);
    reply.text('groups');
    reply.integer(streams.groups.count);
    reply.text('first-entry');
    if (streams.seek(FIRST.toMin())) replyWithEntry(reply, streams);
    else reply.null();
    reply.text('last-entry');
    if (streams.seekBack(LAST)) replyWithEntry(reply, streams);
    else reply.null();
    return;
  }
  const hasCount = args.count === 6;
  if (
    (args.count !== 4 && !hasCount) ||
    !isWord(args, 3, 'FULL') ||
    (hasCount && !isWord(args, 4, 'COUNT'))
  ) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const count = hasCount ? integerOf(args, 5) : DEFAULT_COUNT;
  if (count === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  replyWithEverything(reply, streams, count < 0 ? DEFAULT_COUNT : Number(count));
}

/** The facts that both forms have in common, as the beginning of a map. */
function replyWithFacts(reply: ReplyWriter, streams: Streams, size: number): void {
  reply.map(size);
  reply.text('length');
  reply.integer(streams.length);
  reply.text('radix-tree-keys');
  reply.integer(streams.nodeCount);
  // Redis counts the nodes of a radix tree. There is none here, but a small stream has as many.
  reply.text('radix-tree-nodes');
  reply.integer(streams.nodeCount + 1);
  reply.text('last-generated-id');
  replyWithId(reply, streams.lastId);
  reply.text('max-deleted-entry-id');
  replyWithId(reply, streams.maxDeletedId);
  reply.text('entries-added');
  reply.integer(streams.entriesAdded);
  reply.text('recorded-first-entry-id');
  replyWithId(reply, streams.firstId);
}

/** XINFO STREAM FULL: at most `count` entries of each kind, 0 = all. */
function replyWithEverything(reply: ReplyWriter, streams: Streams, count: number): void {
  const { groups } = streams;
  replyWithFacts(reply, streams, 9);
  reply.text('entries');
  replyWithRange(reply, streams, FIRST.toMin(), LAST, count);
  reply.text('groups');
  reply.array(groups.count);
  for (let i = 0; groups.seek(i); i++) {
    reply.map(7);
    reply.text('name');
    replyWithGroupName(reply, streams);
    reply.text('last-delivered-id');
    replyWithId(reply, groups.lastId);
    replyWithProgress(reply, streams);
    reply.text('pel-count');
    reply.integer(groups.pendingCount);
    reply.text('pending');
    replyWithPending(reply, streams, count);
    reply.text('consumers');
    reply.array(visibleConsumerCount(streams));
    const released = releasedOwner(streams);
    for (let k = 0; groups.seekConsumer(k); k++) {
      const { consumer } = groups;
      if (consumer === released) continue;
      reply.map(5);
      reply.text('name');
      replyWithConsumer(reply, groups, consumer);
      reply.text('seen-time');
      reply.integer(groups.seenAtMs);
      reply.text('active-time');
      reply.integer(groups.activeAtMs);
      reply.text('pel-count');
      reply.integer(groups.countOwned(consumer));
      reply.text('pending');
      replyWithOwned(reply, streams, consumer, count);
    }
  }
}

function replyWithGroupName(reply: ReplyWriter, { groups }: Streams): void {
  groups.showName();
  reply.bulk(groups.nameBytes, groups.nameStart, groups.nameEnd);
}

/** How many entries the current group has read, and how many are left. */
function replyWithProgress(reply: ReplyWriter, streams: Streams): void {
  const { entriesRead } = streams.groups;
  reply.text('entries-read');
  if (entriesRead === UNKNOWN_READ) reply.null();
  else reply.integer(entriesRead);
  const lag = lagOf(streams);
  reply.text('lag');
  if (lag === null) reply.null();
  else reply.integer(lag);
}

function replyWithPending(reply: ReplyWriter, streams: Streams, count: number): void {
  const { groups } = streams;
  const released = releasedOwner(streams);
  const elements = PENDING.begin(reply);
  let more = groups.seekPending(FIRST.toMin());
  while (more) {
    elements.array(4);
    replyWithId(elements, groups.pendingId);
    replyWithOwner(elements, groups, released);
    elements.integer(groups.deliveredAtMs);
    elements.integer(groups.deliveryCount);
    more = ++PENDING.length !== count && groups.nextPending();
  }
  PENDING.end(reply);
}

function replyWithOwned(
  reply: ReplyWriter,
  { groups }: Streams,
  consumer: number,
  count: number,
): void {
  const elements = PENDING.begin(reply);
  let more = groups.seekOwned(consumer, FIRST.toMin());
  while (more) {
    elements.array(3);
    replyWithId(elements, groups.pendingId);
    elements.integer(groups.deliveredAtMs);
    elements.integer(groups.deliveryCount);
    more =
      ++PENDING.length !== count &&
      FIRST.copy(groups.pendingId).increment() &&
      groups.seekOwned(consumer, FIRST);
  }
  PENDING.end(reply);
}

export function xinfoGroupsCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!openExisting(context, args)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  reply.array(groups.count);
  for (let i = 0; groups.seek(i); i++) {
    reply.map(6);
    reply.text('name');
    replyWithGroupName(reply, streams);
    reply.text('consumers');
    reply.integer(visibleConsumerCount(streams));
    reply.text('pending');
    reply.integer(groups.pendingCount);
    reply.text('last-delivered-id');
    replyWithId(reply, groups.lastId);
    replyWithProgress(reply, streams);
  }
}

export function xinfoConsumersCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!openExisting(context, args)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  if (!findGroup(context, args, 3)) {
    const [group, key] = [printedOf(args, 3), printedOf(args, KEY)];
    if (context.isUpstash) reply.array(0);
    else context.error(`NOGROUP No such consumer group '${group}' for key name '${key}'`);
    return;
  }
  reply.array(visibleConsumerCount(streams));
  const released = releasedOwner(streams);
  for (let i = 0; groups.seekConsumer(i); i++) {
    if (groups.consumer === released) continue;
    reply.map(4);
    reply.text('name');
    replyWithConsumer(reply, groups, groups.consumer);
    reply.text('pending');
    reply.integer(groups.countOwned(groups.consumer));
    reply.text('idle');
    reply.integer(Math.max(0, context.nowMs - Number(groups.seenAtMs)));
    reply.text('inactive');
    const { activeAtMs } = groups;
    reply.integer(activeAtMs < 0 ? -1 : Math.max(0, context.nowMs - Number(activeAtMs)));
  }
}
