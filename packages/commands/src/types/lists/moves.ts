// Hot path: moving an element from one end of a list to an end of the same or another list; bench in apps/node/bench/all-commands.

import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { deadlineAt } from '../../data/argument-readers.ts';
import { movesToSameKey } from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { createList, listOf, openForWrite, removeEnd } from './open-list.ts';
import { isFrontAt } from './pops.ts';

/** The ends at which an element is taken and added. */
export interface Move {
  readonly fromFront: boolean;
  readonly toFront: boolean;
}

const RIGHT_TO_LEFT: Move = { fromFront: false, toFront: true };
/** The element that is moved. */
const moved = new CommandBuffer();
const half = new CommandBuffer();

export function lmoveCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const move = moveAt(context, args);
  if (move !== null && !moveElement(context, args, reply, move)) reply.null();
}

export function rpoplpushCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!moveElement(context, args, reply, RIGHT_TO_LEFT)) reply.null();
}

export function blmoveCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const move = moveAt(context, args);
  if (move === null || !moveOrBlock(context, args, reply, move, 5)) return;
  if (!context.isPropagated) return;
  const command = context.propagateAs('LMOVE');
  for (let i = 1; i <= 4; i++) command.argument(args, i);
}

export function brpoplpushCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (!moveOrBlock(context, args, reply, RIGHT_TO_LEFT, 3) || !context.isPropagated) return;
  context.propagateAs('RPOPLPUSH').argument(args, 1).argument(args, 2);
}

/** Reads arguments 3 and 4, which are `LEFT` or `RIGHT`. Null: the client has got an error. */
export function moveAt(context: DataContext, args: Arguments): Move | null {
  const fromFront = isFrontAt(args, 3);
  const toFront = isFrontAt(args, 4);
  if (fromFront !== null && toFront !== null) return { fromFront, toFront };
  context.error(SYNTAX_ERROR);
  return null;
}

/** Returns whether an element was moved. */
function moveOrBlock(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  move: Move,
  timeoutAt: number,
): boolean {
  const deadlineMs = deadlineAt(context, args, timeoutAt);
  if (deadlineMs === null) return false;
  if (moveElement(context, args, reply, move)) return context.dirty;
  if (context.isInner) reply.null();
  else context.blockOnKeys(args, 1, 1, ValueKind.list, deadlineMs);
  return false;
}

/** Moves an element from the list of argument 1 to that of argument 2. Returns false if there is none: nothing is answered then. */
function moveElement(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  { fromFront, toFront }: Move,
): boolean {
  const found = openForWrite(context, args, 1);
  if (!found) return found === null;
  const list = listOf(context);
  const { element } = list;
  list.passEnd(fromFront);
  moved.clear().bytes(element.bytes, element.start, element.end);
  if (movesToSameKey(args)) {
    if (list.length > 1) {
      list.removeEnd(fromFront, 1);
      list.push(toFront, moved, 0, 1);
    }
    context.changed(args, 2, KeyEventClass.list, toFront ? 'lpush' : 'rpush');
    context.noted(args, 1, KeyEventClass.list, fromFront ? 'lpop' : 'rpop');
  } else {
    const target = openForWrite(context, args, 2);
    if (target === null) return true;
    if (!target) createList(context, args, 2);
    list.push(toFront, moved, 0, 1);
    context.changed(args, 2, KeyEventClass.list, toFront ? 'lpush' : 'rpush');
    openForWrite(context, args, 1);
    removeEnd(context, args, 1, fromFront, 1);
  }
  if (context.isFollowed) feedHalves(context, args, { fromFront, toFront });
  reply.bulk(moved.buffer, moved.starts[0], moved.ends[0]);
  return true;
}

/** A migration gets the move as a push and a pop, because its target may have only one of the two lists. */
function feedHalves(context: DataContext, args: Arguments, move: Move): void {
  half.begin(move.toFront ? 'LPUSH' : 'RPUSH');
  context.propagateToMigration(half.argument(args, 2).argument(moved, 0));
  half.begin(move.fromFront ? 'LPOP' : 'RPOP');
  context.propagateToMigration(half.argument(args, 1));
}
