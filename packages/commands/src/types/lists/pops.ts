// Hot path: LPOP and RPOP, in all their forms; bench in apps/node/bench/all-commands.
//
// A command that blocks runs again when one of its keys has changed. Replicas get LPOP or RPOP in its place.

import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { countAt, deadlineAt } from '../../data/argument-readers.ts';
import type { DataContext } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { replyWithElements } from './lists.ts';
import { listOf, openForWrite, removeEnd, removePassed } from './open-list.ts';

export function lpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  pop(context, args, reply, true);
}

export function rpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  pop(context, args, reply, false);
}

function pop(context: DataContext, args: Arguments, reply: ReplyWriter, atFront: boolean): void {
  if (args.count > 3) {
    context.arityError();
    return;
  }
  const hasCount = args.count === 3;
  const problem = 'ERR value is out of range, must be positive';
  const count = hasCount ? countAt(context, args, 2, 0, problem) : 1;
  if (count === null) return;
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  if (!found) {
    if (hasCount) reply.nullArray();
    else reply.null();
  } else if (count === 0) reply.array(0);
  else if (hasCount) popSeveral(context, args, reply, 1, atFront, count);
  else popOne(context, args, reply, 1, atFront);
}

/** Pops an element of the open list, which is that of argument `i`. */
function popOne(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  i: number,
  atFront: boolean,
): void {
  const list = listOf(context);
  list.passEnd(atFront);
  const { element } = list;
  reply.bulk(element.bytes, element.start, element.end);
  removePassed(context, args, i, atFront);
}

/** As {@link popOne}, for up to `count` elements. Returns how many it has popped. */
function popSeveral(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  i: number,
  atFront: boolean,
  count: number,
): number {
  const { length } = listOf(context);
  const popped = Math.min(count, length);
  replyWithElements(context, reply, atFront ? 0 : length, popped, atFront);
  removeEnd(context, args, i, atFront, popped);
  return popped;
}

// ---- several keys ------------------------------------------------------------------------------------------------

/** What to pop from the first list that exists. */
interface Pop {
  /** Arguments that are keys. */
  readonly firstKey: number;
  readonly lastKey: number;
  readonly atFront: boolean;
  /** Null: one element, which does not come in an array of its own. */
  readonly count: number | null;
}

/** Returns false if none of the keys exists: nothing is answered then. */
function popFirst(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  { firstKey, lastKey, atFront, count }: Pop,
): boolean {
  for (let i = firstKey; i <= lastKey; i++) {
    const found = openForWrite(context, args, i);
    if (found === null) return true;
    if (!found) continue;
    reply.array(2);
    reply.bulk(args.buffer, args.starts[i], args.ends[i]);
    let popped = 1;
    if (count === null) popOne(context, args, reply, i, atFront);
    else popped = popSeveral(context, args, reply, i, atFront, count);
    if (context.isPropagated) {
      const command = context.propagateAs(atFront ? 'LPOP' : 'RPOP').argument(args, i);
      if (count !== null) command.integer(popped);
    }
    return true;
  }
  return false;
}

function popOrBlock(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  pop: Pop,
  timeoutAt: number,
): void {
  const deadlineMs = deadlineAt(context, args, timeoutAt);
  if (deadlineMs === null || popFirst(context, args, reply, pop)) return;
  if (context.isInner) reply.nullArray();
  else context.blockOnKeys(args, pop.firstKey, pop.lastKey, ValueKind.list, deadlineMs);
}

export function blpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const pop: Pop = { firstKey: 1, lastKey: args.count - 2, atFront: true, count: null };
  popOrBlock(context, args, reply, pop, args.count - 1);
}

export function brpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const pop: Pop = { firstKey: 1, lastKey: args.count - 2, atFront: false, count: null };
  popOrBlock(context, args, reply, pop, args.count - 1);
}

export function lmpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const pop = popAt(context, args, 1);
  if (pop !== null && !popFirst(context, args, reply, pop)) reply.nullArray();
}

export function blmpopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const pop = popAt(context, args, 2);
  if (pop !== null) popOrBlock(context, args, reply, pop, 1);
}

/** Reads `numkeys key... LEFT|RIGHT [COUNT count]` from argument `i` on. Null: the client has got an error. */
function popAt(context: DataContext, args: Arguments, i: number): Pop | null {
  const keys = countAt(context, args, i, 1, 'ERR numkeys should be greater than 0');
  if (keys === null) return null;
  const lastKey = i + keys;
  const atFront = lastKey + 1 < args.count ? isFrontAt(args, lastKey + 1) : null;
  const optionAt = lastKey + 2;
  const hasCount = optionAt + 1 < args.count && isWord(args, optionAt, 'COUNT');
  if (atFront !== null && (hasCount || optionAt === args.count)) {
    const problem = 'ERR count should be greater than 0';
    const count = hasCount ? countAt(context, args, optionAt + 1, 1, problem) : 1;
    if (count === null) return null;
    if (!hasCount || optionAt + 2 === args.count) {
      return { firstKey: i + 1, lastKey, atFront, count };
    }
  }
  context.error(SYNTAX_ERROR);
  return null;
}

/** Whether argument `i` is LEFT and not RIGHT; null if it is neither. */
export function isFrontAt(args: Arguments, i: number): boolean | null {
  if (isWord(args, i, 'LEFT')) return true;
  return isWord(args, i, 'RIGHT') ? false : null;
}
