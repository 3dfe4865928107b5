// TIME and SHUTDOWN.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { busyText } from '../../engine/state-checks.ts';
import type { ShutdownRequest } from '../../ports/ports.ts';
import { scriptsOf } from '../../scripting/scripts.ts';
import { answerWhenDone } from '../replication/persistence.ts';

export function timeCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  const { server, session } = context;
  const nowUs =
    session.caller === null ? server.ports.clock.wallUs() : scriptsOf(server).runner.calls.timeUs;
  reply.array(2);
  reply.text(String(Math.floor(nowUs / 1_000_000)));
  reply.text(String(nowUs % 1_000_000));
}

const NOSAVE = 1;
const SAVE = 2;
const NOW = 4;
const FORCE = 8;
const ABORT = 16;
const SAFE = 32;
const FAILOVER = 64;
const SHUTDOWN_OPTIONS: ReadonlyMap<string, number> = new Map([
  ['NOSAVE', NOSAVE],
  ['SAVE', SAVE],
  ['NOW', NOW],
  ['FORCE', FORCE],
  ['ABORT', ABORT],
  ['SAFE', SAFE],
  ['FAILOVER', FAILOVER],
]);

function shutdownOptions(args: Arguments): number | null {
  let options = 0;
  for (let i = 1; i < args.count; i++) {
    let option = 0;
    for (const [word, bit] of SHUTDOWN_OPTIONS) if (isWord(args, i, word)) option = bit;
    if (option === 0) return null;
    options |= option;
  }
  const abortsAndMore = (options & ABORT) !== 0 && options !== ABORT;
  const savesAndNot = (options & (SAVE | NOSAVE)) === (SAVE | NOSAVE);
  return abortsAndMore || savesAndNot ? null : options;
}

/** SAFE and FAILOVER are Valkey 9's. The client waits, and gets a reply only if the shutdown fails. */
export function shutdownCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const options = shutdownOptions(args);
  const { server, cluster } = context.server.ports;
  if (options === null) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (options === ABORT) {
    if (server.abortShutdown()) reply.simple('OK');
    else context.error('ERR No shutdown in progress.');
    return;
  }
  if ((options & FAILOVER) !== 0 && cluster === null) {
    context.error('ERR SHUTDOWN FAILOVER is only supported in cluster mode.');
    return;
  }
  if (context.server.availability.isBusy && (options & NOSAVE) === 0) {
    context.error(busyText(context.server));
    return;
  }
  const request: ShutdownRequest = {
    save: (options & SAVE) !== 0 ? 'save' : (options & NOSAVE) !== 0 ? 'nosave' : 'default',
    now: (options & NOW) !== 0,
    force: (options & FORCE) !== 0,
    safe: (options & SAFE) !== 0,
    failover: (options & FAILOVER) !== 0,
  };
  answerWhenDone(context, (done) => {
    const failed = (): void => done('ERR Errors trying to SHUTDOWN. Check logs.');
    if (!server.shutdown(request, failed)) failed();
  });
}
