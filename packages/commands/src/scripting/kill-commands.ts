// SCRIPT KILL, FUNCTION KILL and FUNCTION STATS: what other clients may do while a script runs.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { busyText } from '../engine/state-checks.ts';
import type { LongScript } from './script-runner.ts';
import { scriptsOf } from './scripts.ts';

const NOT_BUSY = 'NOTBUSY No scripts in execution right now.';
const HAS_WRITTEN =
  'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either ' +
  'wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.';

export const scriptKillCommand: CommandHandler = (context) => kill(context, true);
export const functionKillCommand: CommandHandler = (context) => kill(context, false);

function kill(context: CommandContext, isEval: boolean): void {
  const { server, session } = context;
  const { runner } = scriptsOf(server);
  const { long } = runner;
  if (long === null) context.error(NOT_BUSY);
  else if (runner.calls.hasWritten) context.error(HAS_WRITTEN);
  else if (long.task.kind.isEval !== isEval) context.error(busyText(server));
  else {
    runner.stop(`ERR Script killed by user with ${isEval ? 'SCRIPT' : 'FUNCTION'} KILL.`);
    session.reply.simple('OK');
  }
}

export function functionStatsCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { libraries, runner } = scriptsOf(context.server);
  const { long } = runner;
  if (long?.task.kind.isEval) {
    context.error(busyText(context.server));
    return;
  }
  reply.map(2);
  reply.text('running_script');
  if (long === null) reply.null();
  else writeRunning(context, reply, long);
  reply.text('engines');
  reply.map(1);
  reply.text('LUA');
  reply.map(2);
  reply.text('libraries_count');
  reply.integer(libraries.size);
  reply.text('functions_count');
  reply.integer(libraries.functionCount);
}

function writeRunning(context: CommandContext, reply: ReplyWriter, long: LongScript): void {
  const { task, args, startedUs } = long;
  reply.map(3);
  reply.text('name');
  reply.latin1(task.runnable.name);
  reply.text('command');
  reply.array(args.count);
  for (let i = 0; i < args.count; i++) reply.bulk(args.buffer, args.starts[i], args.ends[i]);
  reply.text('duration_ms');
  const elapsedUs = context.server.ports.clock.monotonicUs() - startedUs;
  reply.integer(Math.floor(elapsedUs / 1000));
}
