// COMMANDLOG, and SLOWLOG, which is its older form for the slow log.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, latin1Of } from '../../bytes/bytes.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { CommandLog, CommandLogType } from '../../services/statistics/command-log.ts';

const DEFAULT_COUNT = 10;

export const commandlogGetCommand: CommandHandler = (context, args, reply) => {
  const count = countAt(context, args, 2);
  if (count === null) return;
  const log = logAt(context, args, 3);
  if (log !== null) writeEntries(log, count, reply);
};

export const commandlogLenCommand: CommandHandler = (context, args, reply) => {
  const log = logAt(context, args, 2);
  if (log !== null) reply.integer(log.length);
};

export const commandlogResetCommand: CommandHandler = (context, args, reply) => {
  const log = logAt(context, args, 2);
  if (log === null) return;
  log.clear();
  reply.simple('OK');
};

export const slowlogGetCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 3) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const count = args.count === 3 ? countAt(context, args, 2) : DEFAULT_COUNT;
  if (count !== null) writeEntries(context.server.observer.logs.slow, count, reply);
};

export const slowlogLenCommand: CommandHandler = (context, _args, reply) => {
  reply.integer(context.server.observer.logs.slow.length);
};

export const slowlogResetCommand: CommandHandler = (context, _args, reply) => {
  context.server.observer.logs.slow.clear();
  reply.simple('OK');
};

/** -1 asks for all entries. Null: the client has got an error. */
function countAt(context: CommandContext, args: Arguments, i: number): number | null {
  const count = integerOf(args, i);
  if (count !== null && count >= -1) return count < 0 ? Number.POSITIVE_INFINITY : Number(count);
  context.error('ERR count should be greater than or equal to -1');
  return null;
}

function logAt(context: CommandContext, args: Arguments, i: number): CommandLog | null {
  const { logs } = context.server.observer;
  const wanted = latin1Of(args, i).toLowerCase();
  if (Object.hasOwn(logs, wanted)) return logs[wanted as CommandLogType];
  context.error(`ERR type should be one of the following: ${Object.keys(logs).join(', ')}`);
  return null;
}

function writeEntries(log: CommandLog, count: number, reply: ReplyWriter): void {
  reply.array(Math.min(count, log.length));
  for (const entry of log.entries(count)) {
    reply.array(6);
    reply.integer(entry.id);
    reply.integer(entry.unixSeconds);
    reply.integer(entry.value);
    reply.array(entry.args.length);
    for (const arg of entry.args) reply.bulk(arg);
    reply.text(entry.address);
    reply.text(entry.name);
  }
}
