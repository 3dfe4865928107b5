// Hot path: XADD and XTRIM; bench in apps/node/bench/all-commands.

import { type Int64, StreamId, type Streams } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { openForWrite, saveStream, streamsOf } from './find-stream.ts';
import { takesProducers } from './idempotence.ts';
import { addId, idAt, newIdAt, replyWithId } from './ids.ts';
import { policyAt, type ReferencePolicy, trimReferenced } from './references.ts';

const TOO_SMALL =
  'ERR The ID specified in XADD is equal or smaller than the target stream top item';
const STAR = 0x2a;
const APPROXIMATELY = 0x7e;
const EXACTLY = 0x3d;
/** Without LIMIT, `~` removes the entries of a hundred nodes at most. */
const NODES_MAX = 100;
const LIMIT_IF_UNLIMITED = 10_000;
const LIMIT_MAX = 1_000_000;

type IdMode = 'automatic' | 'withoutSequence' | 'complete';

/** The options of XADD and XTRIM. One object serves all commands. */
class TrimOptions {
  /** Where the threshold stands among the arguments, 0 = no trimming. */
  thresholdAt = 0;
  lengthMax: Int64 = 0;
  readonly minId: StreamId = new StreamId();
  isByLength = false;
  isApproximate = false;
  limit: Int64 = 0;
  /** MAXLEN trims only a stream with at least this many entries too many. */
  excessMin = 0;
  /** Null if none is given, which means KEEPREF. */
  policy: ReferencePolicy | null = null;
  /** IDMP or IDMPAUTO. */
  hasProducer = false;
  /** NOMKSTREAM. */
  mayCreate = true;
  /** Where the id of the new entry stands. */
  idAt = 0;
  idMode: IdMode = 'automatic';
}

const UPSTASH_EXCESS_MIN = 100;
const OPTIONS = new TrimOptions();
const ID = new StreamId();

export function xaddCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!readOptions(context, args, true)) return;
  const { idAt: at, idMode, thresholdAt, mayCreate } = OPTIONS;
  const fields = args.count - at - 1;
  if (fields < 2 || fields % 2 === 1) {
    context.arityError();
    return;
  }
  // Redis 8.8 replicates a duplicate that it has dropped, too. That command has no id.
  if (OPTIONS.hasProducer && idMode === 'automatic') {
    reply.null();
    return;
  }
  if (idMode === 'complete' && ID.isZero) {
    context.error('ERR The ID specified in XADD must be greater than 0-0');
    return;
  }
  const isOpen = openForWrite(context, args, 1);
  if (isOpen === null) return;
  if (!isOpen) {
    if (!mayCreate) {
      reply.null();
      return;
    }
    createStream(context, args, 1);
  }
  const streams = streamsOf(context);
  const problem = completeId(streams, idMode, context.nowMs);
  if (problem !== null) {
    context.error(problem);
    return;
  }
  streams.append(ID, args, at + 1, args.count);
  if (OPTIONS.policy !== null && context.isPropagated) {
    addId(context.propagateStart(args, 2), ID).argumentsFrom(args, at + 1);
    context.sendReplacement();
  }
  const removed = thresholdAt > 0 ? trim(context, args) : 0;
  saveStream(context, args, 1);
  context.changed(args, 1, KeyEventClass.stream, 'xadd');
  if (removed > 0) context.noted(args, 1, KeyEventClass.stream, 'xtrim');
  if (OPTIONS.policy !== null) propagateLength(context, args, removed);
  else if (context.isPropagated && (idMode !== 'complete' || OPTIONS.isApproximate)) {
    propagate(context, args, streams);
  }
  replyWithId(reply, ID);
}

/** Creates and opens an empty stream at argument `i`, where no key is. */
export function createStream(context: DataContext, args: Arguments, i: number): void {
  const { database } = context;
  const slot = context.slotOf(args, i);
  const { buffer, starts, ends } = args;
  database.createCollection(slot, buffer, starts[i], ends[i], ValueKind.stream, 0);
  streamsOf(context).create(database.foundCell);
  context.noted(args, i, KeyEventClass.created, 'new');
}

/** Completes {@link ID} with what the server has to choose. Returns an error if it cannot follow the entries of the stream. */
function completeId({ lastId }: Streams, mode: IdMode, nowMs: number): string | null {
  if (lastId.isMax) {
    return 'ERR The stream has exhausted the last possible ID, unable to add more items';
  }
  if (mode === 'automatic') {
    ID.toMin();
    ID.ms = nowMs;
    if (ID.compare(lastId) <= 0) ID.copy(lastId).increment();
    return null;
  }
  if (mode === 'withoutSequence' && hasSameMs(ID, lastId)) {
    // The next id has the same milliseconds, unless the sequence has come to its end.
    ID.copy(lastId).increment();
    if (!hasSameMs(ID, lastId)) return TOO_SMALL;
  }
  return ID.compare(lastId) <= 0 ? TOO_SMALL : null;
}

function hasSameMs(a: StreamId, b: StreamId): boolean {
  return a.msLow === b.msLow && a.msHigh === b.msHigh;
}

export function xtrimCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!readOptions(context, args, false)) return;
  const isOpen = openForWrite(context, args, 1);
  if (isOpen === null) return;
  if (!isOpen) {
    reply.integer(0);
    return;
  }
  const streams = streamsOf(context);
  const removed = trim(context, args);
  saveStream(context, args, 1);
  if (removed > 0) {
    context.changed(args, 1, KeyEventClass.stream, 'xtrim');
    if (OPTIONS.policy !== null) propagateLength(context, args, removed);
    else if (context.isPropagated && OPTIONS.isApproximate) propagate(context, args, streams);
  }
  reply.integer(removed);
}

function trim(context: DataContext, args: Arguments): number {
  const { isByLength, lengthMax, minId, isApproximate, limit, policy, excessMin } = OPTIONS;
  if (excessMin > 0 && streamsOf(context).length - excessMin < lengthMax) return 0;
  const rule = { lengthMax, minId: isByLength ? null : minId, isApproximate, limit };
  if (policy === null || policy === 'KEEPREF') return streamsOf(context).trim(rule);
  return trimReferenced(context, args, policy, rule);
}

/** The last of the plain commands that replicas get for a command with a policy. */
function propagateLength(context: DataContext, args: Arguments, removed: number): void {
  context.dirty = removed > 0;
  if (!context.isPropagated) return;
  context.propagateAs('XTRIM').argument(args, 1).word('MAXLEN').integer(streamsOf(context).length);
}

/** Sends the command to replicas with the id that the entry has got, and with the exact limit that `~` has led to. */
function propagate(context: DataContext, args: Arguments, streams: Streams): void {
  const { thresholdAt, isApproximate, isByLength, idAt: at, idMode } = OPTIONS;
  const command = context.propagateStart(args, 1);
  for (let i = 1; i < args.count; i++) {
    if (i === at && idMode !== 'complete') addId(command, ID);
    else if (!isApproximate || i < thresholdAt - 1 || i > thresholdAt) command.argument(args, i);
    else if (i === thresholdAt - 1) command.word('=');
    else if (isByLength) command.integer(streams.length);
    else {
      // The first entry, also if it is deleted. The greatest id if there is none.
      const isThere = streams.firstNode() && streams.entry.first();
      addId(command, isThere ? streams.entry.id : OPTIONS.minId.toMax());
    }
  }
}

// ---- options -----------------------------------------------------------------------------------------------------

/** Reads the options into {@link OPTIONS}, and the id of XADD into {@link ID}. False: the client has got an error. */
function readOptions(context: DataContext, args: Arguments, isAdd: boolean): boolean {
  const options = OPTIONS;
  options.thresholdAt = 0;
  options.isApproximate = false;
  options.mayCreate = true;
  options.policy = null;
  options.hasProducer = false;
  options.excessMin = 0;
  let limit: Int64 | null = null;
  let i = 2;
  for (; i < args.count; i++) {
    const isLast = i === args.count - 1;
    if (isAdd && isSign(args, i, STAR)) {
      options.idMode = 'automatic';
      break;
    }
    if (!isLast && (isWord(args, i, 'MAXLEN') || isWord(args, i, 'MINID'))) {
      if (!readThreshold(context, args, i)) return false;
      i = options.thresholdAt;
    } else if (!isLast && isWord(args, i, 'LIMIT')) {
      limit = integerOf(args, ++i);
      if (limit === null || limit < 0) {
        context.error(limit === null ? NOT_AN_INTEGER : 'ERR The LIMIT argument must be >= 0.');
        return false;
      }
    } else if (isAdd && isWord(args, i, 'NOMKSTREAM')) options.mayCreate = false;
    else if (options.policy === null && policyAt(args, i) !== null)
      options.policy = policyAt(args, i);
    else if (isAdd && !isLast && (isWord(args, i, 'IDMP') || isWord(args, i, 'IDMPAUTO'))) {
      if (!takesProducers(context)) return false;
      options.hasProducer = true;
      i += isWord(args, i, 'IDMP') ? 2 : 1;
    } else if (isAdd) {
      const mode = newIdAt(context, args, i, ID);
      if (mode === null) return false;
      options.idMode = mode;
      break;
    } else {
      context.error(SYNTAX_ERROR);
      return false;
    }
  }
  options.idAt = i;
  const problem = readLimit(context, limit, isAdd);
  if (problem !== null) context.error(problem);
  if (options.isApproximate && context.isUpstash) {
    // Upstash trims exactly, up to the limit. With a policy, replicas get the resulting length.
    options.isApproximate = false;
    options.policy ??= 'KEEPREF';
    if (options.isByLength && limit === null && options.lengthMax > 0)
      options.excessMin = UPSTASH_EXCESS_MIN;
  }
  return problem === null;
}

/** Reads MAXLEN or MINID, which stands at argument `i`. */
function readThreshold(context: DataContext, args: Arguments, i: number): boolean {
  const options = OPTIONS;
  if (options.thresholdAt > 0) {
    context.error('ERR syntax error, MAXLEN and MINID options at the same time are not compatible');
    return false;
  }
  const hasMore = i + 2 < args.count;
  options.isByLength = isWord(args, i, 'MAXLEN');
  options.isApproximate = hasMore && isSign(args, i + 1, APPROXIMATELY);
  const isSigned = options.isApproximate || (hasMore && isSign(args, i + 1, EXACTLY));
  options.thresholdAt = isSigned ? i + 2 : i + 1;
  if (!options.isByLength) return idAt(context, args, options.thresholdAt, options.minId);
  const lengthMax = integerOf(args, options.thresholdAt);
  if (lengthMax === null || lengthMax < 0) {
    const isNegative = lengthMax !== null;
    context.error(isNegative ? 'ERR The MAXLEN argument must be >= 0.' : NOT_AN_INTEGER);
    return false;
  }
  options.lengthMax = lengthMax;
  return true;
}

/** Sets how many entries may be removed. Returns an error if LIMIT does not fit the other options. */
function readLimit(context: DataContext, given: Int64 | null, isAdd: boolean): string | null {
  const { thresholdAt, isApproximate } = OPTIONS;
  // A change that is repeated has the exact threshold, and the old LIMIT with it.
  const limit = context.isReplayed ? 0 : given;
  if (given !== null && given > 0 && thresholdAt === 0) {
    return 'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy';
  }
  if (!isAdd && thresholdAt === 0) {
    return 'ERR syntax error, XTRIM must be called with a trimming strategy';
  }
  if (limit !== null && !isApproximate && !context.isReplayed) {
    return 'ERR syntax error, LIMIT cannot be used without the special ~ option';
  }
  OPTIONS.limit = limit ?? (isApproximate ? defaultLimit(context) : 0);
  return null;
}

function defaultLimit(context: DataContext): number {
  const { streamNodeMaxEntries } = context.collections.limits;
  const limit = NODES_MAX * streamNodeMaxEntries;
  return limit > 0 ? Math.min(limit, LIMIT_MAX) : LIMIT_IF_UNLIMITED;
}

/** Whether argument `i` is one character. */
function isSign({ buffer, starts, ends }: Arguments, i: number, sign: number): boolean {
  return ends[i] - starts[i] === 1 && buffer[starts[i]] === sign;
}
