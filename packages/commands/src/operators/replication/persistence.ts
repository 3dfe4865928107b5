// SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE. The files are the ports'.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { SaveOutcome } from '../../ports/persistence-port.ts';
import { UNTIL_SAVED } from '../../services/blocking/waits.ts';

const IN_PROGRESS = 'ERR Background save already in progress';
/** The real server says no more than this either; its log does. */
const FAILED = 'ERR';
export const NOT_SUPPORTED = 'ERR this server keeps keys in memory only';
const SAVE_ERRORS: Readonly<Record<SaveOutcome, string | null>> = {
  ok: null,
  inProgress: IN_PROGRESS,
  failed: FAILED,
};
const REWRITING = 'Background append only file rewriting';
const NOT_REWRITTEN =
  "ERR Can't execute an AOF background rewriting. Please check the server logs for more information.";

export function saveCommand(context: CommandContext): void {
  const { persistence } = context.server.ports;
  if (persistence == null) {
    context.error(NOT_SUPPORTED);
    return;
  }
  answerWhenDone(context, (done) => persistence.save((outcome) => done(SAVE_ERRORS[outcome])));
}

/** Starts work with the disk, and blocks the client unless it is done at once. `done` takes the error, bytes to return, or null for OK. */
export function answerWhenDone(
  { session, server }: CommandContext,
  start: (done: (result: string | Uint8Array | null) => void) => void,
): void {
  const { waiting, stats } = server;
  const answer = (result: string | Uint8Array | null): void => {
    if (result === null) session.reply.simple('OK');
    else if (typeof result !== 'string') session.reply.bulk(result);
    else {
      stats.countError(result);
      session.reply.error(result);
    }
  };
  let isDone = false;
  let isBlocked = false;
  start((result) => {
    isDone = true;
    if (isBlocked) waiting.answer(session, () => answer(result));
    else answer(result);
  });
  if (isDone) return;
  isBlocked = true;
  waiting.block(session, UNTIL_SAVED);
}

/** In a transaction the file is written after it. */
export function bgsaveCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count === 2 && isWord(args, 1, 'CANCEL')) {
    cancelSave(context, reply);
    return;
  }
  const schedule = args.count === 2 && isWord(args, 1, 'SCHEDULE');
  if (args.count > 1 && !schedule) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const { persistence } = context.server.ports;
  if (persistence == null) {
    context.error(NOT_SUPPORTED);
    return;
  }
  const outcome = persistence.saveInBackground(schedule || context.isInner);
  if (outcome === 'inProgress') context.error(IN_PROGRESS);
  else if (outcome === 'failed') context.error(FAILED);
  else if (outcome === 'scheduled' || context.isInner) {
    reply.simple('Background saving scheduled');
  } else reply.simple('Background saving started');
}

function cancelSave(context: CommandContext, reply: ReplyWriter): void {
  const cancelled = context.server.ports.persistence?.cancelBackgroundSave?.();
  if (cancelled === 'running') reply.simple('Background saving cancelled');
  else if (cancelled === 'scheduled') reply.simple('Scheduled background saving cancelled');
  else context.error('ERR Background saving is currently not in progress or scheduled');
}

/** In a transaction the rewrite starts after it. */
export function bgrewriteaofCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const outcome = context.server.appendOnly?.rewrite();
  if (outcome === undefined) context.error(NOT_SUPPORTED);
  else if (outcome === 'inProgress') context.error(`ERR ${REWRITING} already in progress`);
  else if (outcome === 'failed') context.error(NOT_REWRITTEN);
  else reply.simple(`${REWRITING} ${context.isInner ? 'scheduled' : outcome}`);
}

export function lastsaveCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { persistence, server } = context.server.ports;
  const startedAtS = (): number => Math.floor(server.facts().startedAtMs / 1000);
  reply.integer(persistence?.facts().lastSaveAtS ?? startedAtS());
}
