// CLIENT LIST and CLIENT KILL.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { clientLine } from '../../sessions/client-line.ts';
import { filterOf, type SessionFilter } from './client-filters.ts';

export function clientListCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count === 3) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const filter = filterOf(context, args, false);
  if (filter === null) return;
  let text = '';
  for (const session of context.server.clients) {
    if (filter(session))
      text += `${clientLine(session, context.nowMs, Number.POSITIVE_INFINITY)}\n`;
  }
  reply.verbatim('txt', text);
}

/** The old form has only an address, and may name the caller. */
export function clientKillCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count === 3) {
    const wanted = latin1Of(args, 2);
    if (kill(context, ({ address }) => address === wanted) > 0) reply.simple('OK');
    else context.error('ERR No such client');
    return;
  }
  const filter = filterOf(context, args, true);
  if (filter !== null) reply.integer(kill(context, filter));
}

/** Returns how many clients have passed the filter. The caller gets its reply first. */
function kill({ server, session: caller }: CommandContext, filter: SessionFilter): number {
  const chosen = [...server.clients].filter((session) => !session.closed && filter(session));
  for (const session of chosen) {
    if (session === caller) session.closeAfterReply = true;
    else server.drop(session);
  }
  return chosen.length;
}
