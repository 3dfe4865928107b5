// CLIENT PAUSE and UNPAUSE. Which commands a pause holds back is decided in services/blocking/pause.ts.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, latin1Of } from '../../bytes/bytes.ts';
import { timeoutAt } from '../../data/argument-readers.ts';
import type { CommandContext } from '../../engine/context.ts';

export function clientPauseCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count > 4) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const onlyWrites = args.count === 4 && isWord(args, 3, 'WRITE');
  if (args.count === 4 && !onlyWrites && !isWord(args, 3, 'ALL')) {
    context.error('ERR CLIENT PAUSE mode must be WRITE or ALL');
    return;
  }
  const timeoutMs = timeoutAt(context, args, 2);
  if (timeoutMs === null) return;
  const { server, nowMs } = context;
  server.pause.begin(onlyWrites ? 'write' : 'all', nowMs, nowMs + timeoutMs);
  reply.simple('OK');
}

export function clientUnpauseCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  context.server.pause.end();
  reply.simple('OK');
}
