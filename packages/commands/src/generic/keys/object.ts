// OBJECT: how a value is stored and when it was used.

import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { peekForRead } from '../../data/lookup.ts';
import type { CommandContext } from '../../engine/context.ts';

const ADJUSTMENT = 'LRU and LFU data will take some time to adjust.';

/** What Valkey would call the encoding of the value that `find` has found. */
export function encodingOf({ server, database }: CommandContext, keyLength: number): string {
  const key = { length: keyLength, expires: database.foundExpireAtMs !== NO_EXPIRY };
  return server.types.of(database.foundKind).encoding(database.foundCell, key);
}

export function objectEncodingCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (peekForRead(context, args, 2)) reply.text(encodingOf(context, args.ends[2] - args.starts[2]));
  else reply.null();
}

export function objectRefcountCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (peekForRead(context, args, 2)) reply.integer(1);
  else reply.null();
}

const isLfu = (context: CommandContext): boolean =>
  context.server.settings.memory.policy.endsWith('lfu');

export function objectIdletimeCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!peekForRead(context, args, 2)) reply.null();
  else if (isLfu(context)) {
    context.error(
      'ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when ' +
        `switching between policies at runtime ${ADJUSTMENT}`,
    );
  } else reply.integer(Math.floor(context.database.foundIdleMs / 1000));
}

export function objectFreqCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!peekForRead(context, args, 2)) reply.null();
  else if (!isLfu(context)) {
    context.error(
      'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note ' +
        `that when switching between policies at runtime ${ADJUSTMENT}`,
    );
  } else reply.integer(context.database.foundFrequency);
}
