// CLIENT: the connection's own settings.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { clientLine } from '../../sessions/client-line.ts';

/** Null if the client may take argument `i` as its name: printable ASCII without spaces, or nothing at all. */
export function clientNameError(
  { server, session }: CommandContext,
  args: Arguments,
  i: number,
): string | null {
  return isPrintable(args, i)
    ? server.clientBudget.nameRefusal(session, session.name, args.ends[i] - args.starts[i])
    : 'ERR Client names cannot contain spaces, newlines or special characters.';
}

function isPrintable({ buffer, starts, ends }: Arguments, i: number): boolean {
  for (let at = starts[i]; at < ends[i]; at++) {
    if (buffer[at] < 0x21 || buffer[at] > 0x7e) return false;
  }
  return true;
}

export function clientIdCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.integer(context.session.id);
}

export function clientInfoCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.verbatim(
    'txt',
    `${clientLine(context.session, context.nowMs, Number.POSITIVE_INFINITY)}\n`,
  );
}

export function clientSetnameCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const problem = clientNameError(context, args, 2);
  if (problem !== null) {
    context.error(problem);
    return;
  }
  context.session.name = latin1Of(args, 2);
  context.server.clientBudget.count(context.session);
  reply.simple('OK');
}

export function clientGetnameCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  if (context.session.name === '') reply.null();
  else reply.text(context.session.name);
}

export function clientSetinfoCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const isName = isWord(args, 2, 'LIB-NAME');
  if (!isName && !isWord(args, 2, 'LIB-VER')) {
    context.error(`ERR Unrecognized option '${printedOf(args, 2)}'`);
    return;
  }
  if (!isPrintable(args, 3)) {
    const option = printedOf(args, 2);
    context.error(`ERR ${option} cannot contain spaces, newlines or special characters.`);
    return;
  }
  const { session, server } = context;
  const field = isName ? 'libraryName' : 'libraryVersion';
  const length = args.ends[3] - args.starts[3];
  const refusal = server.clientBudget.nameRefusal(session, session[field], length);
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  session[field] = latin1Of(args, 3);
  server.clientBudget.count(session);
  // Without this reply the library's handshake fails.
  if (server.ports.cluster?.cutOff?.turnsAway(session)) session.closeAfterReply = true;
  else reply.simple('OK');
}

export function clientReplyCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { session } = context;
  if (isWord(args, 2, 'ON')) {
    session.replyMode = 'on';
    reply.simple('OK');
  } else if (isWord(args, 2, 'OFF')) {
    session.replyMode = 'off';
  } else if (isWord(args, 2, 'SKIP')) {
    if (session.replyMode !== 'off') session.replyMode = 'skipNext';
  } else {
    context.error(SYNTAX_ERROR);
  }
}

/** Sets what the client switches ON or OFF, or says that it is neither. */
function setSwitch(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  name: 'noEvict' | 'noTouch' | 'isImportSource',
): void {
  const on = isWord(args, 2, 'ON');
  if (!on && !isWord(args, 2, 'OFF')) {
    context.error(SYNTAX_ERROR);
    return;
  }
  context.session[name] = on;
  reply.simple('OK');
}

export function clientNoEvictCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  setSwitch(context, args, reply, 'noEvict');
}

export function clientNoTouchCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  setSwitch(context, args, reply, 'noTouch');
}

export function clientImportSourceCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (context.server.availability.isImporting || isWord(args, 2, 'OFF')) {
    setSwitch(context, args, reply, 'isImportSource');
  } else context.error('ERR Server is not in import mode');
}

/** Unknown capabilities are ignored, so that newer clients can connect. */
export function clientCapaCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  for (let i = 2; i < args.count; i++) {
    if (isWord(args, i, 'REDIRECT')) context.session.followsRedirects = true;
  }
  reply.simple('OK');
}

/** Clients that wait for the end of a pause are not woken. */
export function clientUnblockCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count > 4) context.subcommandError(latin1Of(args, 1));
  else if (args.count === 4 && !isWord(args, 3, 'TIMEOUT') && !isWord(args, 3, 'ERROR')) {
    context.error('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  } else if (integerOf(args, 2) === null) context.error(NOT_AN_INTEGER);
  else {
    const asError = args.count === 4 && isWord(args, 3, 'ERROR');
    const session = context.server.clients.get(Number(integerOf(args, 2)));
    const isUnblocked = session !== undefined && context.server.waiting.unblock(session, asError);
    reply.integer(isUnblocked ? 1 : 0);
  }
}
