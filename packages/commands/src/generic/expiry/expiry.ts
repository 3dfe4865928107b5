// When keys expire: the EXPIRE and TTL families, PERSIST.

import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { allows, conditionsOf } from '../../data/expiry-conditions.ts';
import {
  expiryOf,
  MILLISECONDS,
  SECONDS,
  type TimeUnit,
  UNIX_MILLISECONDS,
  UNIX_SECONDS,
} from '../../data/expiry-time.ts';
import { deleteOutdated, findForWrite, peekForRead } from '../../data/lookup.ts';
import type { CommandContext } from '../../engine/context.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';

export function expireCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  expire(context, args, reply, SECONDS);
}

export function pexpireCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  expire(context, args, reply, MILLISECONDS);
}

export function expireatCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  expire(context, args, reply, UNIX_SECONDS);
}

export function pexpireatCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  expire(context, args, reply, UNIX_MILLISECONDS);
}

/** A time that is over already deletes the key. */
function expire(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  unit: TimeUnit,
): void {
  const conditions = conditionsOf(args, 3);
  if (typeof conditions === 'string') {
    context.error(conditions);
    return;
  }
  const givenMs = expiryOf(context, args, 2, unit, false);
  if (givenMs === null) return;
  // biome-ignore lint/complexity/useMathMinMax: the time may be a bigint
  const expireAtMs = givenMs > 0 ? givenMs : 0;
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  if (
    !findForWrite(context, args, 1) ||
    !allows(conditions, database.foundExpireAtMs, expireAtMs)
  ) {
    reply.integer(0);
    return;
  }
  if (expireAtMs <= nowMs && context.deletesExpired) {
    deleteOutdated(context, args);
  } else {
    database.setExpiry(slot, buffer, starts[1], ends[1], expireAtMs, nowMs);
    context.changed(args, 1, KeyEventClass.generic, 'expire');
    if (context.isPropagated && unit !== UNIX_MILLISECONDS) {
      context.propagateAs('PEXPIREAT').argument(args, 1).integer(expireAtMs).argumentsFrom(args, 3);
    }
  }
  reply.integer(1);
}

export function ttlCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  replyWithTime(context, args, reply, SECONDS);
}

export function pttlCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  replyWithTime(context, args, reply, MILLISECONDS);
}

export function expiretimeCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithTime(context, args, reply, UNIX_SECONDS);
}

export function pexpiretimeCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithTime(context, args, reply, UNIX_MILLISECONDS);
}

/** -2: no such key, -1: it does not expire. Seconds are rounded to the nearest. */
function replyWithTime(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  { factorMs, isRelative }: TimeUnit,
): void {
  if (!peekForRead(context, args, 1)) {
    reply.integer(-2);
    return;
  }
  const { foundExpireAtMs } = context.database;
  if (foundExpireAtMs === NO_EXPIRY) {
    reply.integer(-1);
    return;
  }
  const fromMs = isRelative ? context.nowMs : 0;
  if (typeof foundExpireAtMs === 'number') {
    const timeMs = Math.max(0, foundExpireAtMs - fromMs);
    reply.integer(factorMs === 1 ? timeMs : Math.floor((timeMs + 500) / 1000));
    return;
  }
  const timeMs = foundExpireAtMs < 0 ? 0n : foundExpireAtMs - BigInt(fromMs);
  reply.integer(factorMs === 1 ? timeMs : (timeMs + 500n) / 1000n);
}

export function persistCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { database, slot, nowMs } = context;
  const { buffer, starts, ends } = args;
  const expires = findForWrite(context, args, 1) && database.foundExpireAtMs !== NO_EXPIRY;
  if (expires) {
    database.setExpiry(slot, buffer, starts[1], ends[1], NO_EXPIRY, nowMs);
    context.changed(args, 1, KeyEventClass.generic, 'persist');
  }
  reply.integer(expires ? 1 : 0);
}
