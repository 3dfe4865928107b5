// Commands that store strings on conditions, or return what they replace.

import { type ExpiryTime, NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf } from '../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { expiryOf, MILLISECONDS, SECONDS, type TimeUnit } from '../../data/expiry-time.ts';
import { deleteKey, deleteOutdated, findForWrite, findStringForRead } from '../../data/lookup.ts';
import { EXPIRY_OPTIONS, expiryUnitOf, optionsOf, SetOption } from './set-options.ts';
import { propagateExpiring, setArgument } from './strings.ts';

const OPTIONS_OF_MSETEX = EXPIRY_OPTIONS | SetOption.nx | SetOption.xx | SetOption.keepTtl;
const INT32_MAX = 2 ** 31 - 1;

export function setnxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const exists = findForWrite(context, args, 1);
  if (!exists) setArgument(context, args, 1, 2, NO_EXPIRY);
  reply.integer(exists ? 0 : 1);
}

export function setexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  storeExpiring(context, args, reply, SECONDS);
}

export function psetexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  storeExpiring(context, args, reply, MILLISECONDS);
}

function storeExpiring(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  unit: TimeUnit,
): void {
  const expireAtMs = expiryOf(context, args, 2, unit, true);
  if (expireAtMs === null) return;
  setArgument(context, args, 1, 3, expireAtMs);
  if (context.isPropagated) propagateExpiring(context, args, 3, expireAtMs);
  context.noted(args, 1, KeyEventClass.generic, 'expire');
  reply.simple('OK');
}

export function getsetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (replyWithFound(context, args, reply) === null) return;
  setArgument(context, args, 1, 2, NO_EXPIRY);
  if (context.isPropagated) context.propagateAs('SET').argumentsFrom(args, 1);
}

/** False where there is nothing, null where there is no string. */
function replyWithFound(context: DataContext, args: Arguments, reply: ReplyWriter): boolean | null {
  const found = findStringForRead(context, args, 1);
  if (found === null) return null;
  const { database } = context;
  if (found)
    reply.bulk(database.foundBytes, database.foundStart, database.foundEnd, database.foundView);
  else reply.null();
  return found;
}

export function getdelCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!replyWithFound(context, args, reply)) return;
  deleteKey(context, args, 1);
  context.changed(args, 1, KeyEventClass.generic, 'del');
  if (context.isPropagated) context.propagateAs('DEL').argument(args, 1);
}

export function getexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const parsed = optionsOf(args, 2, EXPIRY_OPTIONS | SetOption.persist);
  if (parsed === null) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const { options, expiryAt } = parsed;
  let expireAtMs: ExpiryTime = NO_EXPIRY;
  if (expiryAt > 0) {
    const givenMs = expiryOf(context, args, expiryAt, expiryUnitOf(options), true);
    if (givenMs === null) return;
    expireAtMs = givenMs;
  }
  if (!replyWithFound(context, args, reply)) return;
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  if (expiryAt > 0 && expireAtMs <= nowMs && context.deletesExpired) {
    deleteOutdated(context, args);
  } else if (expiryAt > 0) {
    database.setExpiry(slot, buffer, starts[1], ends[1], expireAtMs, nowMs);
    context.changed(args, 1, KeyEventClass.generic, 'expire');
    if (context.isPropagated) {
      context.propagateAs('PEXPIREAT').argument(args, 1).integer(expireAtMs);
    }
  } else if ((options & SetOption.persist) !== 0 && database.foundExpireAtMs !== NO_EXPIRY) {
    database.setExpiry(slot, buffer, starts[1], ends[1], NO_EXPIRY, nowMs);
    context.changed(args, 1, KeyEventClass.generic, 'persist');
    if (context.isPropagated) context.propagateAs('PERSIST').argument(args, 1);
  }
}

export function msetnxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count % 2 === 0) {
    context.arityError();
    return;
  }
  for (let i = 1; i < args.count; i += 2) {
    if (findForWrite(context, args, i)) {
      reply.integer(0);
      return;
    }
  }
  for (let i = 1; i < args.count; i += 2) setArgument(context, args, i, i + 1, NO_EXPIRY);
  reply.integer(1);
}

export function msetexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const count = integerOf(args, 1);
  if (count === null || count < 1 || count > INT32_MAX) {
    context.error('ERR invalid numkeys value or out of range');
    return;
  }
  const end = 2 + 2 * Number(count);
  const parsed = end > args.count ? null : optionsOf(args, end, OPTIONS_OF_MSETEX);
  if (parsed === null) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const { options, expiryAt } = parsed;
  const givenMs =
    expiryAt === 0 ? NO_EXPIRY : expiryOf(context, args, expiryAt, expiryUnitOf(options), true);
  if (givenMs === null) return;
  for (let i = 2; i < end && (options & (SetOption.nx | SetOption.xx)) !== 0; i += 2) {
    if (findForWrite(context, args, i) === ((options & SetOption.xx) !== 0)) continue;
    reply.integer(0);
    return;
  }
  for (let i = 2; i < end; i += 2) {
    const isKept = (options & SetOption.keepTtl) !== 0 && findForWrite(context, args, i);
    const expireAtMs = isKept ? context.database.foundExpireAtMs : givenMs;
    setArgument(context, args, i, i + 1, expireAtMs);
    if (expiryAt > 0) context.noted(args, i, KeyEventClass.generic, 'expire');
    if (!context.isPropagated) continue;
    const set = context
      .propagateAs('SET')
      .argument(args, i)
      .argument(args, i + 1);
    if (expireAtMs !== NO_EXPIRY) set.word('PXAT').integer(expireAtMs);
    context.sendReplacement();
  }
  reply.integer(1);
}
