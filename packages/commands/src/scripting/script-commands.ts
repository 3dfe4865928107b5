// Hot path: EVAL, EVALSHA, and their forms that only read. SCRIPT handles the cache of scripts.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, printedOf } from '../bytes/bytes.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import type { Script } from './script-cache.ts';
import { KEY_LOCKING, ScriptFlag } from './script-flags.ts';
import { scriptsOf } from './scripts.ts';
import { goesOn, keyCountAt, startRefusal } from './start-checks.ts';

const NO_SCRIPT = 'NOSCRIPT No matching script.';
const SHA_DIGITS = 40;

export const evalCommand: CommandHandler = (context, args) => evaluate(context, args, false);
export const evalRoCommand: CommandHandler = (context, args) => evaluate(context, args, true);
export const evalshaCommand: CommandHandler = (context, args) => evaluateSha(context, args, false);
export const evalshaRoCommand: CommandHandler = (context, args) => evaluateSha(context, args, true);

function evaluate(context: CommandContext, args: Arguments, isReadOnly: boolean): void {
  if (goesOn(context, args)) return;
  const keyCount = keyCountAt(context, args);
  if (keyCount === null) return;
  const script = scriptOf(context, args, 1, true);
  if (script !== null) run(context, args, script, keyCount, isReadOnly);
}

function evaluateSha(context: CommandContext, args: Arguments, isReadOnly: boolean): void {
  if (goesOn(context, args)) return;
  if (args.ends[1] - args.starts[1] !== SHA_DIGITS) {
    context.error(NO_SCRIPT);
    return;
  }
  const keyCount = keyCountAt(context, args);
  if (keyCount === null) return;
  const script = scriptsOf(context.server).findSha(args);
  if (script === null) context.error(NO_SCRIPT);
  else run(context, args, script, keyCount, isReadOnly);
}

function run(
  context: CommandContext,
  args: Arguments,
  runnable: Script,
  keyCount: number,
  isReadOnly: boolean,
): void {
  const scripts = scriptsOf(context.server);
  const { runner, engine, cache } = scripts;
  scripts.memory.cleanUp();
  cache.noteRun(runnable);
  let refusal = startRefusal(context, runnable.flags, isReadOnly);
  if (runnable.compiledBytes === 0)
    refusal ??= scripts.compileAgain(runnable, context.session.isPrimaryLink);
  if (refusal !== null) context.error(refusal);
  else runner.run(context, args, { kind: engine.scripts, runnable, keyCount, isReadOnly });
}

/** The script whose code argument `i` is, compiled if it is new; null if it is wrong, and the client has got the error. */
function scriptOf(
  context: CommandContext,
  args: Arguments,
  i: number,
  isTemporary: boolean,
): Script | null {
  const script = scriptsOf(context.server).scriptOf(
    args,
    i,
    isTemporary,
    context.session.isPrimaryLink,
  );
  if (typeof script !== 'string') return script;
  context.error(script);
  return null;
}

// ---- SCRIPT --------------------------------------------------------------------------------------------------------------

export const scriptDebugCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 4) context.subcommandError(printedOf(args, 1, 128));
  else if (args.count === 4 && !isWord(args, 3, 'LUA')) {
    context.error(
      `ERR No scripting engine found with name '${printedOf(args, 3)}' to enable debug`,
    );
  } else if (isWord(args, 2, 'NO')) reply.simple('OK');
  else if (isWord(args, 2, 'YES') || isWord(args, 2, 'SYNC')) {
    context.error('ERR SCRIPT DEBUG is not supported: this server has no debugger for scripts');
  } else context.error('ERR Use SCRIPT DEBUG YES/SYNC/NO');
};

export function scriptExistsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  reply.array(args.count - 2);
  const { cache } = scriptsOf(context.server);
  for (let i = 2; i < args.count; i++) reply.integer(cache.findSha(args, i) === null ? 0 : 1);
}

export const scriptShowCommand: CommandHandler = (context, args, reply) => {
  const script = scriptsOf(context.server).cache.findSha(args, 2);
  if (script === null) context.error(NO_SCRIPT);
  else reply.bulk(script.code);
};

export const scriptFlushCommand: CommandHandler = (context, args, reply) => {
  const isMode = args.count === 3 && (isWord(args, 2, 'ASYNC') || isWord(args, 2, 'SYNC'));
  if (args.count !== 2 && !isMode) {
    context.error('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
    return;
  }
  scriptsOf(context.server).cache.clear();
  context.dirty = true;
  reply.simple('OK');
};

/** Unlike Redis 7, sends the script to the replicas. So clients that load their scripts only once go on after a failover. */
export function scriptLoadCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const script = scriptOf(context, args, 2, false);
  if (script === null) return;

  // It runs during CLIENT PAUSE WRITE, as in Valkey. The replication offset must not advance then.
  const { server, session, isInner } = context;
  context.dirty = server.pause.mode === null || isInner || session.isPrimaryLink;
  // If a replica would refuse it, clients load it again after NOSCRIPT.
  if ((script.flags & ScriptFlag.allowKeyLocking) !== 0)
    context.dirty &&= server.replication?.admitFeature?.(KEY_LOCKING) !== false;
  reply.latin1(script.name);
}
