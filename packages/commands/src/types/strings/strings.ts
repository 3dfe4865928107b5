// Hot path: GET, SET, MGET and MSET; bench in bench/execute.bench.ts.

import { type ExpiryTime, HeldValue, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../data/errors.ts';
import { expiryOf } from '../../data/expiry-time.ts';
import { deleteOutdated, findForWrite } from '../../data/lookup.ts';
import { meetsComparison } from './comparisons.ts';
import { reuseString } from './reuse.ts';
import { COMPARISONS, EXPIRY_OPTIONS, expiryUnitOf, optionsOf, SetOption } from './set-options.ts';

const PRESENCE = SetOption.nx | SetOption.xx;
const OPTIONS_OF_SET = EXPIRY_OPTIONS | COMPARISONS | PRESENCE | SetOption.get | SetOption.keepTtl;

export function getCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!replyWithValue(context, args, 1, reply)) context.error(WRONG_TYPE);
}

export function mgetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  reply.array(args.count - 1);
  for (let i = 1; i < args.count; i++) if (!replyWithValue(context, args, i, reply)) reply.null();
}

/** False where the key holds no string: nothing is answered then. */
function replyWithValue(
  context: DataContext,
  args: Arguments,
  i: number,
  reply: ReplyWriter,
): boolean {
  // As findForRead does it, written out: a call less for the command that is sent most.
  const { database, stats } = context;
  const slot = context.slotOf(args, i);
  if (!database.find(slot, args.buffer, args.starts[i], args.ends[i], context.nowMs)) {
    stats.keyspaceMisses++;
    context.missed(args, i);
    reply.null();
    return true;
  }
  stats.keyspaceHits++;
  if (database.foundKind !== ValueKind.string) return false;
  reply.bulk(database.foundBytes, database.foundStart, database.foundEnd, database.foundView);
  return true;
}

export function msetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count % 2 === 0) {
    context.arityError();
    return;
  }
  for (let i = 1; i < args.count; i += 2) setArgument(context, args, i, i + 1, NO_EXPIRY);
  reply.simple('OK');
}

/** Stores the string of argument `value` under the key of argument `key`. */
export function setArgument(
  context: DataContext,
  args: Arguments,
  key: number,
  value: number,
  expireAtMs: ExpiryTime,
  event = 'set',
): void {
  const { starts, ends, buffer } = args;
  context.creating(args, key);
  const { database } = context;
  const start = starts[value];
  const end = ends[value];
  if (
    end - start > HeldValue.BYTES_MIN &&
    reuseString(context, args, key, end - start, expireAtMs)
  ) {
    database.foundBytes.set(buffer.subarray(start, end), database.foundStart);
  } else {
    const slot = context.slotOf(args, key);
    database.setString(slot, buffer, starts[key], ends[key], start, end, expireAtMs);
  }
  context.changed(args, key, KeyEventClass.string, event);
}

export function setCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const parsed = optionsOf(args, 3, OPTIONS_OF_SET);
  // Redis takes NX or XX behind a comparison, and sends the command to its replicas like that.
  const isMixed = parsed !== null && parsed.comparedAt > 0 && (parsed.options & PRESENCE) !== 0;
  if (parsed === null || (isMixed && !context.isFromPrimary)) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const { options, expiryAt, comparedAt } = parsed;
  let expireAtMs: ExpiryTime = NO_EXPIRY;
  if (expiryAt > 0) {
    const givenMs = expiryOf(context, args, expiryAt, expiryUnitOf(options), true);
    if (givenMs === null) return;
    expireAtMs = givenMs;
  }
  if (options !== 0) {
    const isMet = comparedAt === 0 || meetsComparison(context, args, options, comparedAt);
    if (isMet === null) return;
    if ((options & SetOption.get) !== 0 && !replyWithValue(context, args, 1, reply)) {
      context.error(WRONG_TYPE);
      return;
    }
    const exists = findForWrite(context, args, 1);
    const isRefused =
      (options & SetOption.nx) !== 0 ? exists : (options & SetOption.xx) !== 0 && !exists;
    if (isRefused || !isMet) {
      if ((options & SetOption.get) === 0) reply.null();
      return;
    }
    if ((options & SetOption.keepTtl) !== 0 && exists) {
      expireAtMs = context.database.foundExpireAtMs;
    } else if (expiryAt > 0 && expireAtMs <= context.nowMs && context.deletesExpired) {
      if (exists) deleteOutdated(context, args);
      if ((options & SetOption.get) === 0) reply.simple('OK');
      return;
    }
  }
  setArgument(context, args, 1, 2, expireAtMs);
  if (options !== 0 && context.isPropagated) propagateSet(context, args, options, expireAtMs);
  if (expiryAt > 0) context.noted(args, 1, KeyEventClass.generic, 'expire');
  if ((options & SetOption.get) === 0) reply.simple('OK');
}

/** A time to live becomes a time, and GET is left out: a replica answers nobody. So is a comparison, which a replica may not know. */
function propagateSet(
  context: DataContext,
  args: Arguments,
  options: number,
  expireAtMs: ExpiryTime,
): void {
  if (options === SetOption.pxAt) return;
  if ((options & EXPIRY_OPTIONS) !== 0) {
    propagateExpiring(context, args, 2, expireAtMs);
  } else if ((options & COMPARISONS) !== 0) {
    const set = context.propagateStart(args, 3);
    if ((options & SetOption.keepTtl) !== 0) set.word('KEEPTTL');
  } else if ((options & SetOption.get) !== 0) {
    const set = context.propagateStart(args, 3);
    for (let i = 3; i < args.count; i++) if (!isWord(args, i, 'GET')) set.argument(args, i);
  }
}

/** SET of the key of argument 1 to argument `value`, until that time. */
export function propagateExpiring(
  context: DataContext,
  args: Arguments,
  value: number,
  expireAtMs: ExpiryTime,
): void {
  const set = context.propagateAs('SET').argument(args, 1).argument(args, value);
  set.word('PXAT').integer(expireAtMs);
}
