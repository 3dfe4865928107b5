// LMOVEM and BLMOVEM of Redis 8.10 move several elements at once. Replicas get pushes and a pop.

import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { ArgumentQueue } from '../../bytes/argument-queue.ts';
import { isWord } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { countAt, deadlineAt } from '../../data/argument-readers.ts';
import { movesToSameKey } from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { isBatchFull } from '../../data/results/batches.ts';
import { replyWithElements } from './lists.ts';
import { type Move, moveAt } from './moves.ts';
import { createList, listOf, openForWrite, removeEnd } from './open-list.ts';

interface BulkMove extends Move {
  readonly countMin: number;
  readonly countMax: number;
  /** BULK. With OBO, the elements are pushed in the order in which they are popped. */
  readonly keepsOrder: boolean;
}

/** The moved elements, as commands that push them. */
const PUSHES = new ArgumentQueue();
const PUSH = new CommandBuffer();

export function lmovemCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const move = bulkMoveAt(context, args, 5);
  if (move !== null && !tryMove(context, args, reply, move)) reply.nullArray();
}

export function blmovemCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const move = bulkMoveAt(context, args, 6);
  if (move === null) return;
  const deadlineMs = deadlineAt(context, args, 5);
  if (deadlineMs === null || tryMove(context, args, reply, move)) return;
  if (context.isInner) reply.nullArray();
  else context.blockOnKeys(args, 1, 1, ValueKind.list, deadlineMs);
}

/** The options begin at argument `i`. Null: the client has got an error. */
function bulkMoveAt(context: DataContext, args: Arguments, i: number): BulkMove | null {
  const move = moveAt(context, args);
  if (move === null) return null;
  const { fromFront, toFront } = move;
  if (args.count === i) return { fromFront, toFront, countMin: 1, countMax: 1, keepsOrder: true };
  const has = (at: number, word: string) => args.count === i + 3 && isWord(args, at, word);
  const [isExact, keepsOrder] = [has(i, 'EXACTLY'), has(i + 2, 'BULK')];
  if (!(isExact || has(i, 'COUNT')) || !(keepsOrder || has(i + 2, 'OBO'))) {
    context.error(SYNTAX_ERROR);
    return null;
  }
  const countMax = countAt(context, args, i + 1, 1, 'ERR count should be greater than 0');
  if (countMax === null) return null;
  return { fromFront, toFront, countMin: isExact ? countMax : 1, countMax, keepsOrder };
}

/** Returns false if the source has too few elements: nothing is answered then. */
function tryMove(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  move: BulkMove,
): boolean {
  const found = openForWrite(context, args, 1);
  if (!found) return found === null;
  const { length } = listOf(context);
  if (length < move.countMin) return false;
  if (openForWrite(context, args, 2) === null) return true;
  const count = Math.min(length, move.countMax);
  try {
    copyElements(context, args, move, count);
    transfer(context, args, reply, move, count);
  } finally {
    PUSHES.clear();
    PUSH.clear();
  }
  return true;
}

/** Opens the source, and fills {@link PUSHES}. */
function copyElements(context: DataContext, args: Arguments, move: BulkMove, count: number): void {
  openForWrite(context, args, 1);
  const list = listOf(context);
  const { element } = list;
  const isForward = move.keepsOrder ? !move.toFront : move.fromFront;
  const start = move.fromFront ? 0 : list.length - count;
  list.seek(isForward ? start : start + count);
  for (let left = count; left > 0; ) {
    PUSH.begin(move.toFront ? 'LPUSH' : 'RPUSH').argument(args, 2);
    do {
      if (isForward) list.next();
      else list.previous();
      PUSH.bytes(element.bytes, element.start, element.end);
    } while (--left > 0 && !isBatchFull(PUSH));
    PUSHES.add(PUSH);
  }
}

function transfer(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  { fromFront, toFront }: Move,
  count: number,
): void {
  const list = listOf(context);
  const isSame = movesToSameKey(args);
  // An empty list would lose its expiry. So a list that moves onto itself as a whole gets the copies first, and loses its other end.
  const popsFirst = isSame && count < list.length;
  const popsFront = isSame && !popsFirst ? !toFront : fromFront;
  if (popsFirst) list.removeEnd(popsFront, count);
  if (!openForWrite(context, args, 2)) createList(context, args, 2);
  for (const push = PUSHES.read(); push.next(); ) list.push(toFront, push, 2, push.count);
  if (isSame && !popsFirst) list.removeEnd(popsFront, count);
  replyWithElements(context, reply, toFront ? 0 : list.length - count, count, true);
  context.changed(args, 2, KeyEventClass.list, toFront ? 'lpush' : 'rpush');
  if (isSame) context.noted(args, 1, KeyEventClass.list, fromFront ? 'lpop' : 'rpop');
  else {
    openForWrite(context, args, 1);
    removeEnd(context, args, 1, fromFront, count);
  }
  if (!context.isPropagated) return;
  context
    .propagateAs(popsFront ? 'LPOP' : 'RPOP')
    .argument(args, 1)
    .integer(count);
  if (popsFirst) context.sendReplacement();
  for (const push = PUSHES.read(); push.next(); ) context.propagate(push);
  if (!popsFirst) context.sendReplacement();
}
