// Hot path: runs a command of an extension as a whole or not at all; bench in apps/node/bench/bloom.bench.ts.
//
//   1. Parse the arguments, run the handler, write its reply, check its values, and ask whether the replicas can follow. Any of these may throw.
//   2. After an exception, undo its commands and edits, and reply with an error. Otherwise replicate, store and announce the changes.

import type { Command } from '@slotmesh/extension';
import { isOverBudget } from '@slotmesh/machine/internal';
import { latin1 } from '../bytes/bytes.ts';
import { HalfChangedError } from '../data/errors.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { ArgumentCursor, parserOf } from './argument-parser.ts';
import { CallScope } from './call-scope.ts';
import { EDITS } from './edit-log.ts';
import { HandlerCall } from './handler-call.ts';
import type { OpenKey } from './open-key.ts';
import { isCommandError, writeReply } from './replies.ts';
import { restoreElements } from './saved-elements.ts';

export function handlerOf(command: Command, extension: string): CommandHandler {
  const words = command.name.toLowerCase().split(' ');
  const { isDeterministic = false, runsCommands = false, event = words.join('.') } = command;
  const parse = parserOf(command.args);
  return (context, args, reply) => {
    const scope = new CallScope(context, args, isDeterministic, event);
    const cursor = new ArgumentCursor(scope, words.length);
    const { keys } = cursor;
    const replyStart = reply.length;
    try {
      const result = command.run(parse(cursor), new HandlerCall(cursor, runsCommands));
      if (isCommandError(result)) throw result;
      writeReply(reply, result);
      if (scope.fatalError !== null) throw scope.fatalError;
      scope.isRepeatable &&= isSentAsCommand(keys);
      for (const key of keys) key.admit();
    } catch (thrown) {
      rollBack(scope, keys, thrown);
      reply.truncate(replyStart);
      return context.error(errorText(context, extension, thrown));
    }
    try {
      commit(scope, keys);
    } catch (thrown) {
      throw new HalfChangedError(context.command.fullName, thrown);
    } finally {
      close(scope, keys);
    }
  };
}

/**
 * Whether replicas get a deterministic command itself. One that has only set strings, expiries or deletions is sent as those, so that any
 * replica can follow. A type with a version is sent as bytes, because later code would write another layout.
 */
function isSentAsCommand(keys: readonly OpenKey[]): boolean {
  let hasValue = false;
  for (const { writtenType } of keys) {
    if (writtenType?.version && writtenType.rdb === undefined) return false;
    hasValue ||= writtenType !== undefined;
  }
  return hasValue;
}

function commit(scope: CallScope, keys: readonly OpenKey[]): void {
  const { context, args, isRepeatable } = scope;
  if (scope.hasUndoLevel) context.server.undo.commit();
  // An expiry may come from a clock that the server does not see. So its time follows the command.
  const isAlone = isRepeatable && !keys.some((key) => key.hasNewExpiry);
  if (!isAlone && context.isPropagated) {
    if (isRepeatable) context.propagate(context.server.names.withTrueName(args));
    for (const key of keys) {
      if (isRepeatable) key.propagateExpiry();
      else key.propagateEffects();
    }
  }
  for (const key of keys) key.commit();
  if (!isAlone) context.dirty = false;
}

/** The undo log restores each key as it was when it was saved. Earlier changes are among the saved elements, or in the edit log. */
function rollBack(scope: CallScope, keys: readonly OpenKey[], thrown: unknown): void {
  const { context, fatalError } = scope;
  if (fatalError !== null || keys.some((key) => key.isTorn)) {
    scope.close();
    throw fatalError ?? new HalfChangedError(context.command.fullName, thrown);
  }
  if (scope.hasUndoLevel) {
    context.server.undo.rollBack(context.nowMs);
    restoreElements(scope);
    context.dirty = false;
    scope.foundArgument = 0;
    for (const key of keys) key.forgetRestored();
  }
  const byArgument = new Map(keys.map((key) => [key.argument, key]));
  EDITS.undo(scope.firstEdit, (argument) => byArgument.get(argument)!.openStored());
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
  if (!isCommandError(error) && !isOverBudget(error)) {
    server.ports.server.commandThrew({ command: command.fullName, session, error, isFatal: false });
    text = `ERR the extension ${extension} has failed, and has changed nothing: ${text}`;
  }
  return latin1(new TextEncoder().encode(text));
}
