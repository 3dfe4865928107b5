// Hot path: runs a command of an extension as a whole or not at all; bench in apps/node/bench/bloom.bench.ts.
//
//   1. Parse the arguments, run the handler, write its reply, and ask whether the replicas can follow. Any of these may throw.
//   2. After an exception, undo the edits and reply with an error. Otherwise replicate, store and announce the changes.

import { type Command, CommandError } from '@slotmesh/extension';
import { OverBudgetError } from '@slotmesh/machine';
import { latin1 } from '../bytes/bytes.ts';
import { HalfChangedError } from '../data/errors.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { ArgumentCursor, parserOf } from './argument-parser.ts';
import { CallScope } from './call-scope.ts';
import type { OpenKey } from './open-key.ts';
import { isCommandError, writeReply } from './replies.ts';

export function handlerOf(command: Command, extension: string): CommandHandler {
  const words = command.name.toLowerCase().split(' ');
  const { isDeterministic = false, event = words.join('.') } = command;
  const parse = parserOf(command.args);
  return (context, args, reply) => {
    const scope = new CallScope(context, args, isDeterministic);
    const cursor = new ArgumentCursor(scope, words.length);
    const { keys } = cursor;
    const replyStart = reply.length;
    let sendsEffects: boolean;
    try {
      const result = command.run(parse(cursor), scope);
      if (isCommandError(result)) throw result;
      writeReply(reply, result);
      sendsEffects = !admitWrites(scope, keys);
    } catch (thrown) {
      rollBack(scope, keys, thrown);
      reply.truncate(replyStart);
      return context.error(errorText(context, extension, thrown));
    }
    try {
      if (sendsEffects && context.isPropagated) for (const key of keys) key.propagateEffects();
      for (const key of keys) key.commit(event);
      if (sendsEffects) context.dirty = false;
    } catch (thrown) {
      throw new HalfChangedError(context.command.fullName, thrown);
    } finally {
      close(scope, keys);
    }
  };
}

/**
 * Throws if a replica lacks an extension whose value was written. Returns whether replicas get the command itself. One that has only set
 * strings, expiries or deletions is sent as those, so that any replica can follow.
 */
function admitWrites(scope: CallScope, keys: readonly OpenKey[]): boolean {
  let isRepeated = false;
  for (const { writtenExtension } of keys) {
    if (writtenExtension === undefined) continue;
    isRepeated = scope.isRepeatable;
    const refusal = scope.context.server.replication?.admitExtension?.(
      writtenExtension,
      !isRepeated,
    );
    if (refusal) throw new CommandError(refusal);
  }
  return isRepeated;
}

function rollBack(scope: CallScope, keys: readonly OpenKey[], thrown: unknown): void {
  if (keys.some((key) => key.isTorn)) {
    scope.close();
    throw new HalfChangedError(scope.context.command.fullName, thrown);
  }
  scope.edits.undo(new Map(keys.map((key) => [key.argument, key.stored])));
  close(scope, keys);
}

function close(scope: CallScope, keys: readonly OpenKey[]): void {
  for (const key of keys) key.dropValue();
  scope.close();
}

/** The error reply, with a character per byte. An exception that is not meant for the client is a bug, and is logged. */
function errorText(context: CommandContext, extension: string, error: unknown): string {
  const { server, command, session } = context;
  let text = String((error as Error | null)?.message ?? error);
  if (!isCommandError(error) && !(error instanceof OverBudgetError)) {
    server.ports.server.commandThrew({ command: command.fullName, session, error, isFatal: false });
    text = `ERR the extension ${extension} has failed, and has changed nothing: ${text}`;
  }
  return latin1(new TextEncoder().encode(text));
}
