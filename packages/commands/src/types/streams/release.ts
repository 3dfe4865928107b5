// XNACK of Redis 8.8: a consumer gives pending entries back, so that any consumer can claim them at once.
//
// In Redis a released entry has no consumer. Here it belongs to a consumer with a reserved name, which replies leave out, and counts as
// delivered at time 0. So it needs no form of its own in RDB files, and a plain XCLAIM releases it at a replica of any version.

import { type Int64, plus, StreamId, type Streams } from '@slotmesh/collections';
import { RELEASED_CONSUMER } from '@slotmesh/rdb';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Bytes, printedOf } from '../../bytes/bytes.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';
import { DELIVERY_COUNT_MAX } from './consumers.ts';
import { openForWrite, openGroup, saveStream, streamsOf } from './find-stream.ts';
import { idAt } from './ids.ts';
import { propagateClaim } from './propagate-group.ts';
import { acknowledge } from './references.ts';

const KEY = 1;
const GROUP = 2;
const MODES = ['SILENT', 'FAIL', 'FATAL'] as const;
const NAME = latin1Bytes(RELEASED_CONSUMER);
const NO_CONSUMER = -1;
const ID = new StreamId();

/** The number of the consumer that holds the released entries of the current group; negative if there is none. Selects that consumer. */
export function releasedOwner({ groups }: Streams): number {
  return groups.findConsumer(NAME, 0, NAME.length) ? groups.consumer : NO_CONSUMER;
}

/** The number of consumers that clients see in the current group. */
export function visibleConsumerCount(streams: Streams): number {
  return streams.groups.consumerCount - (releasedOwner(streams) === NO_CONSUMER ? 0 : 1);
}

export function xnackCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const options = openGroup(context, args, KEY, openForWrite) ? optionsOf(context, args) : null;
  if (options === null) return;
  const { first, end, isForced } = options;
  // A wrong id must not leave the command half done.
  for (let i = first; i < end; i++) if (!idAt(context, args, i, ID)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  let released = 0;
  let owner = releasedOwner(streams);
  for (let i = first; i < end; i++) {
    idAt(context, args, i, ID);
    const isPending = groups.findPending(ID);
    const exists = streams.has(ID);
    if (!isPending && !(isForced && exists)) continue;
    released++;
    // No consumer can claim a deleted entry, and XCLAIM cannot release it at a replica.
    if (!exists && !context.isFromPrimary) {
      acknowledge(context, args, ID);
      continue;
    }
    const count = countAfter(isPending ? groups.deliveryCount : 0, options);
    if (owner === NO_CONSUMER) {
      groups.createConsumer(NAME, 0, NAME.length, context.nowMs);
      owner = groups.consumer;
    }
    groups.setPending(ID, owner, 0, count);
    if (exists) propagateClaim(context, { args, key: KEY, group: GROUP }, ID);
    else if (context.isPropagated) {
      // What a primary has sent goes on only to our own file, or to the replicas of an import. Both know XNACK.
      const release = context.propagateStart(args, 4).word('IDS').integer(1).argument(args, i);
      release.word('RETRYCOUNT').integer(count);
      context.sendReplacement();
    }
  }
  saveStream(context, args, KEY);
  // Clients that wait with XREADGROUP CLAIM can have the entries.
  if (released > 0) context.wakeClients(args, KEY);
  reply.integer(released);
}

function countAfter(before: Int64, { mode, deliveryCount }: ReleaseOptions): Int64 {
  if (deliveryCount !== null) return deliveryCount;
  if (mode === 'FATAL') return DELIVERY_COUNT_MAX;
  return mode === 'SILENT' && before > 0 ? plus(before, -1) : before;
}

interface ReleaseOptions {
  readonly mode: (typeof MODES)[number];
  /** The ids are the arguments from `first` up to `end`. */
  first: number;
  end: number;
  /** RETRYCOUNT. Null: the mode decides. */
  deliveryCount: Int64 | null;
  /** Entries that are not pending are released too. */
  isForced: boolean;
}

/** Null: the client has got an error. */
function optionsOf(context: DataContext, args: Arguments): ReleaseOptions | null {
  const refuse = (problem: string): null => {
    context.error(problem);
    return null;
  };
  const mode = MODES.find((word) => isWord(args, 3, word));
  if (mode === undefined) return refuse('ERR mode must be SILENT, FAIL, or FATAL');
  const options: ReleaseOptions = { mode, first: 0, end: 0, deliveryCount: null, isForced: false };
  for (let i = 4; i < args.count; i++) {
    const hasValue = i + 1 < args.count;
    if (hasValue && isWord(args, i, 'IDS')) {
      const count = Number(integerOf(args, i + 1));
      if (count < 1 || count >= 2 ** 31) return refuse('ERR numids must be a positive integer');
      options.first = i + 2;
      options.end = options.first + count;
      if (options.end > args.count) return refuse("ERR number of IDs doesn't match numids");
      i = options.end - 1;
    } else if (hasValue && isWord(args, i, 'RETRYCOUNT')) {
      options.deliveryCount = integerOf(args, ++i);
      if (options.deliveryCount === null) return refuse(NOT_AN_INTEGER);
      if (options.deliveryCount < 0) return refuse('ERR Invalid RETRYCOUNT value, must be >= 0');
    } else if (isWord(args, i, 'FORCE')) options.isForced = true;
    else return refuse(`ERR Unrecognized XNACK option '${printedOf(args, i)}'`);
  }
  return options.first > 0 ? options : refuse('ERR syntax error, expected IDS keyword');
}
