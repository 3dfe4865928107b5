// Hot path: the old state of the few elements that a handler's commands change in large collections; bench in
// apps/node/bench/leaderboard.bench.ts.
//
// The undo log would share the whole collection. Each command would then copy a path through its trees, which costs more than the command.

import { Form, formOf } from '@slotmesh/collections';
import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { findForWrite } from '../data/lookup.ts';
import type { ElementState, ElementUndo } from '../data/registry/data-type.ts';
import type { CommandContext } from '../engine/context.ts';

/** They are on the JavaScript heap. For more of them, the copies of the undo log are cheaper anyway. */
const ELEMENTS_MAX = 64;
const COMMAND_BYTES_MAX = 4096;
const FIRST_ELEMENT = 2;

export interface SavedElement {
  /** The argument of the handler's own command that has the key. */
  readonly argument: number;
  readonly undo: ElementUndo;
  readonly name: string;
  readonly state: ElementState;
}

interface Scope {
  readonly context: CommandContext;
  readonly args: Arguments;
  readonly savedElements: SavedElement[];
}

/** Saves what a command may change under a key. False if that needs the undo log. */
export function saveElements(
  scope: Scope,
  argument: number,
  command: Command,
  args: Arguments,
): boolean {
  const { context, savedElements } = scope;
  const { database, collections } = context;
  const { count, buffer, starts, ends } = args;
  const isSmall =
    savedElements.length + count <= ELEMENTS_MAX &&
    ends[count - 1] - starts[0] <= COMMAND_BYTES_MAX;
  if (!isSmall || !findForWrite(context, scope.args, argument)) return false;
  const undo = context.server.types.of(database.foundKind).elementUndo;
  const places = undo?.commands.get(command.fullName);
  if (undo === undefined || places === undefined) return false;
  if (formOf(database.foundBytes, database.foundStart) !== Form.trees) return false;
  // The command must not be able to delete the key.
  if (undo.open(database.foundCell, collections) < count) return false;
  for (let i = count - places.fromEnd; i >= FIRST_ELEMENT; i -= places.step) {
    const state = undo.save(collections, buffer, starts[i], ends[i]);
    savedElements.push({ argument, undo, name: latin1Of(args, i), state });
  }
  return true;
}

/** To be called after the undo log has restored its keys. */
export function restoreElements({ context, args, savedElements }: Scope): void {
  for (const { argument, undo, name, state } of savedElements.reverse()) {
    findForWrite(context, args, argument);
    undo.open(context.database.foundCell, context.collections);
    undo.restore(context.collections, latin1Bytes(name), state);
  }
}
