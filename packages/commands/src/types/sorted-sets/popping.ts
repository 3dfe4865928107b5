// Commands that remove the first or the last members, and those that wait for some.

import type { SortedSets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { countAt, deadlineAt } from '../../data/argument-readers.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { membersRemoved, openForWrite } from './lookup.ts';
import { writeMembers } from './results.ts';

type End = 'min' | 'max';

/** ZPOPMIN and ZPOPMAX. */
export function popCommand(end: End): DataHandler {
  return (context, args, reply) => {
    if (args.count > 3) {
      context.error(SYNTAX_ERROR);
      return;
    }
    const problem = 'ERR value is out of range, must be positive';
    const count = args.count === 3 ? countAt(context, args, 2, 0, problem) : 1;
    if (count === null) return;
    const sets = openForWrite(context, args, 1);
    if (sets === null) return;
    const isNested = args.count === 3 && reply.protocol === 3;
    if (sets === false || count === 0) reply.array(0);
    else pop(context, sets, args, 1, end, count, isNested, reply);
  };
}

/** Removes members of the sorted set of argument `i`, and writes them with their scores. */
function pop(
  context: DataContext,
  sets: SortedSets,
  args: Arguments,
  i: number,
  end: End,
  limit: number,
  isNested: boolean,
  reply: ReplyWriter,
): void {
  const size = sets.count;
  const count = Math.min(limit, size);
  const isReverse = end === 'max';
  const options = { isReverse, isNested, withScores: true };
  writeMembers(reply, sets, isReverse ? size - 1 : 0, count, options);
  const first = isReverse ? size - count : 0;
  sets.removeRange(first, first + count);
  membersRemoved(context, args, i, isReverse ? 'zpopmax' : 'zpopmin');
}

/** BZPOPMIN and BZPOPMAX. */
export function blockingPopCommand(end: End): DataHandler {
  return (context, args, reply) => {
    const last = args.count - 2;
    const deadlineMs = deadlineAt(context, args, last + 1);
    if (deadlineMs === null) return;
    const found = openFirst(context, args, 1, last);
    if (found === null) return;
    if (found === 0) {
      wait(context, args, 1, last, deadlineMs, reply);
      return;
    }
    const { sortedSets: sets } = context.collections;
    reply.array(3);
    reply.bulk(args.buffer, args.starts[found], args.ends[found]);
    sets.seek(end === 'max' ? sets.count - 1 : 0);
    reply.bulk(sets.memberBytes, sets.memberStart, sets.memberEnd);
    reply.double(sets.score);
    sets.removeRange(sets.rank, sets.rank + 1);
    membersRemoved(context, args, found, `zpop${end}`);
    if (context.isPropagated) {
      context.propagateAs(`ZPOP${end.toUpperCase()}`).argument(args, found);
    }
  };
}

/** ZMPOP and BZMPOP. The number of keys is argument `keysAt`. */
export function multiplePopCommand(keysAt: 1 | 2): DataHandler {
  return (context, args, reply) => {
    const options = readOptions(context, args, keysAt);
    if (options === null) return;
    const { last, end, limit } = options;
    const isBlocking = keysAt === 2;
    const deadlineMs = isBlocking ? deadlineAt(context, args, 1) : 0;
    if (deadlineMs === null) return;
    const first = keysAt + 1;
    const found = openFirst(context, args, first, last);
    if (found === null) return;
    if (found === 0) {
      if (isBlocking) wait(context, args, first, last, deadlineMs, reply);
      else reply.nullArray();
      return;
    }
    const { sortedSets: sets } = context.collections;
    const count = Math.min(limit, sets.count);
    reply.array(2);
    reply.bulk(args.buffer, args.starts[found], args.ends[found]);
    pop(context, sets, args, found, end, count, true, reply);
    if (context.isPropagated) {
      context.propagateAs(`ZPOP${end.toUpperCase()}`).argument(args, found).integer(count);
    }
  };
}

interface PopOptions {
  /** The argument with the last key. */
  readonly last: number;
  readonly end: End;
  readonly limit: number;
}

/** Reads the arguments from the number of keys, argument `at`, to the end. Null: the client has got the error. */
function readOptions(context: DataContext, args: Arguments, at: number): PopOptions | null {
  const keys = countAt(context, args, at, 1, 'ERR numkeys should be greater than 0');
  if (keys === null) return null;
  const last = at + keys;
  const isMin = last + 1 < args.count && isWord(args, last + 1, 'MIN');
  const isMax = last + 1 < args.count && isWord(args, last + 1, 'MAX');
  const hasLimit = args.count === last + 4 && isWord(args, last + 2, 'COUNT');
  if ((!isMin && !isMax) || (args.count !== last + 2 && !hasLimit)) {
    context.error(SYNTAX_ERROR);
    return null;
  }
  const problem = 'ERR count should be greater than 0';
  const limit = hasLimit ? countAt(context, args, last + 3, 1, problem) : 1;
  return limit === null ? null : { last, end: isMin ? 'min' : 'max', limit };
}

/**
 * Opens the sorted set of the first key that exists, from argument `first` to `last`. Returns its argument, or 0 if there is none. Null:
 * the key holds another type, and the client has got the error.
 */
function openFirst(
  context: DataContext,
  args: Arguments,
  first: number,
  last: number,
): number | null {
  for (let i = first; i <= last; i++) {
    const sets = openForWrite(context, args, i);
    if (sets === null) return null;
    if (sets !== false) return i;
  }
  return 0;
}

/** Waits for one of the keys. Commands inside another one do not wait. */
function wait(
  context: DataContext,
  args: Arguments,
  first: number,
  last: number,
  deadlineMs: number,
  reply: ReplyWriter,
): void {
  if (context.isInner) reply.nullArray();
  else context.blockOnKeys(args, first, last, ValueKind.zset, deadlineMs);
}
