// MULTI, EXEC, DISCARD, WATCH and UNWATCH. The processor queues the commands between MULTI and EXEC.

import type { Command } from '@slotmesh/command-table';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { writeError } from '../../data/context.ts';
import { findForWrite } from '../../data/lookup.ts';
import type { CommandContext } from '../../engine/context.ts';
import { EXEC_ABORT, type QueuedCommands, Transaction } from '../../sessions/transaction.ts';

export function multiCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  context.session.transaction = new Transaction();
  reply.simple('OK');
}

export function discardCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  if (context.session.transaction === null) {
    context.error('ERR DISCARD without MULTI');
    return;
  }
  context.server.endTransaction(context.session);
  reply.simple('OK');
}

/** The gate has let the keys of all queued commands pass. */
export function execCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  const { session, server } = context;
  if (context.isRepeated) {
    const rest = server.scripts.takeRest();
    if (rest !== null) runQueue(context, rest);
    return;
  }
  const { transaction } = session;
  if (transaction === null) {
    context.error('ERR EXEC without MULTI');
    return;
  }
  const isStale =
    session.watchBroken ||
    context.withExpired('hide', () =>
      server.watchedKeys.hasExpired(
        session,
        server.databases,
        context.nowMs,
        ({ foundKind, foundCell }, sinceMs) => {
          const elements = server.types.of(foundKind).expiringElements;
          return (
            elements?.haveExpired(foundCell, sinceMs, context.nowMs, context.collections) === true
          );
        },
      ),
    );
  server.unwatch(session);
  try {
    if (transaction.isBroken) context.error(`${EXEC_ABORT} previous errors.`);
    else if (isStale) reply.nullArray();
    else {
      reply.array(transaction.length);
      const queued = transaction.read();
      if (queued.next()) runQueue(context, queued);
    }
  } finally {
    session.transaction = null;
    server.clientBudget.count(session);
  }
}

/** Runs queued commands, from the current one on. If one of them is a script that is paused, the rest follows when it goes on. */
function runQueue(context: CommandContext, queued: QueuedCommands): void {
  const { session, server, gate } = context;
  const isObeyed = session.isPrimaryLink;
  for (let i = 0; i === 0 || queued.next(); i++) {
    const { command, args } = queued;
    if (i === 0 && context.isRepeated) context.callAgain(session, command, args);
    else if (isObeyed) context.call(session, command, args);
    else runQueued(context, command, args);
    if (isObeyed && session.transaction?.isBroken === true) {
      session.transaction.doneCount = i;
      return;
    }
    if (isObeyed) continue;
    if (gate.unit.withdrawal !== null) return;
    if (!server.availability.isBusy) continue;
    server.scripts.keepRest(queued);
    context.waitForScript();
    return;
  }
}

function runQueued(context: CommandContext, command: Command, args: Arguments): void {
  const { session, server, gate } = context;
  const refusal = gate.inner(session, command, args, -1, null);
  if (refusal === null) context.call(session, command, args, gate.slot);
  else if (gate.unit.withdrawal === null) {
    server.stats.countError(refusal);
    writeError(session.reply, refusal);
  }
}

export function watchCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { session, server, nowMs } = context;
  if (!session.watchBroken) {
    const { watchedKeys, clientBudget } = server;
    const { database } = session;
    const bytes = watchedKeys.table.growthBytes(session, database, args, 1, args.count - 1);
    const refusal = clientBudget.refusal(session, bytes, 'these watched keys');
    if (refusal !== null) {
      // The client may have sent its transaction already, which must not run unprotected.
      session.watchBroken = true;
      context.error(refusal);
      return;
    }
    for (let i = 1; i < args.count; i++) {
      const exists = context.withoutTouch(() =>
        context.withExpired('hide', () => findForWrite(context, args, i)),
      );
      const sinceMs = exists ? nowMs : null;
      watchedKeys.add(session, database, args.buffer, args.starts[i], args.ends[i], sinceMs);
    }
    server.keyEvents.update();
  }
  reply.simple('OK');
}

export function unwatchCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  context.server.unwatch(context.session);
  reply.simple('OK');
}
