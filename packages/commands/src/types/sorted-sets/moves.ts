// ZMOVE, BZMOVE and ZMOVEMEMBER of Redis 8.12. The chosen members are copied to `Collections.gathered`. Replicas get ZADD and ZREM.

import type { SortedSets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { type Arguments, formatDouble, type ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { countAt, deadlineAt } from '../../data/argument-readers.ts';
import { movesToSameKey, storeDraft } from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { isBatchFull } from '../../data/results/batches.ts';
import { membersRemoved, openForWrite } from './lookup.ts';
import { type MemberRange, rangeBetween } from './member-ranges.ts';

/** Gathers members of the open source. */
type Choice = (source: SortedSets) => void;

export function zmoveCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const isByScore = args.count >= 6 && isWord(args, 3, 'BYSCORE');
  const range = isByScore ? rangeBetween(context, args, 4, 5, 'score') : undefined;
  const choice = range === null ? null : choiceByScore(context, args, isByScore ? 6 : 4, range);
  if (choice !== null && !tryMove(context, args, reply, choice)) reply.nullArray();
}

export function bzmoveCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const choice = choiceByScore(context, args, 5);
  if (choice === null) return;
  const deadlineMs = deadlineAt(context, args, 4);
  if (deadlineMs === null || tryMove(context, args, reply, choice)) return;
  if (context.isInner || movesToSameKey(args)) reply.nullArray();
  else context.blockOnKeys(args, 1, 1, ValueKind.zset, deadlineMs);
}

export function zmovememberCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const choice = choiceByName(context, args);
  if (choice !== null && !tryMove(context, args, reply, choice)) reply.nullArray();
}

/** Without a range, argument 3 is MIN or MAX. Argument `i` may be COUNT. Null: the client has got an error. */
function choiceByScore(
  context: DataContext,
  args: Arguments,
  i: number,
  range?: MemberRange,
): Choice | null {
  const isMax = isWord(args, 3, 'MAX');
  const hasCount = args.count === i + 2 && isWord(args, i, 'COUNT');
  if (!(range || isMax || isWord(args, 3, 'MIN')) || !(hasCount || args.count === i)) {
    return refuse(context, SYNTAX_ERROR);
  }
  const usual = range ? Number.POSITIVE_INFINITY : 1;
  const limit = hasCount
    ? countAt(context, args, i + 1, 1, 'ERR count should be greater than 0')
    : usual;
  if (limit === null) return null;
  return (source) => {
    range?.locate(source);
    const { start, end } = range ?? { start: 0, end: source.count };
    for (let k = 0; k < Math.min(limit, end - start); k++) {
      if (k === 0) source.seek(isMax ? end - 1 : start);
      else if (isMax) source.previous();
      else source.next();
      context.collections.gathered.add(source, source.score);
    }
  };
}

function choiceByName(context: DataContext, args: Arguments): Choice | null {
  let [first, end, isNx, isXx] = [0, 0, false, false];
  for (let i = 3; i < args.count; i++) {
    if (isWord(args, i, 'NX')) isNx = true;
    else if (isWord(args, i, 'XX')) isXx = true;
    else if (first === 0 && i + 1 < args.count && isWord(args, i, 'MEMBERS')) {
      const count = countAt(context, args, i + 1, 1, 'ERR num-members should be greater than 0');
      if (count === null) return null;
      first = i + 2;
      end = first + count;
      i = end - 1;
    } else return refuse(context, SYNTAX_ERROR);
  }
  if (first === 0 || end > args.count) return refuse(context, SYNTAX_ERROR);
  if (isNx && isXx)
    return refuse(context, 'ERR XX and NX options at the same time are not compatible');
  return (source) => {
    const { gathered } = context.collections;
    const { buffer, starts, ends } = args;
    for (let i = first; i < end; i++) {
      if (source.find(buffer, starts[i], ends[i]))
        gathered.addNew(buffer, starts[i], ends[i], source.score);
    }
    if (!isNx && !isXx) return;
    const target = openForWrite(context, args, 2);
    for (let k = 0; k < gathered.count; k++) {
      if ((target && findGathered(context, k)) !== isXx) gathered.scores[k] = Number.NaN;
    }
    gathered.removeUnscored();
  };
}

/** Returns false if there is nothing to move: nothing is answered then. */
function tryMove(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  choose: Choice,
): boolean {
  const source = openForWrite(context, args, 1);
  if (!source) return source === null;
  if (movesToSameKey(args)) return false;
  if (openForWrite(context, args, 2) === null) return true;
  const { gathered } = context.collections;
  gathered.clear();
  openForWrite(context, args, 1);
  choose(source);
  const { count } = gathered;
  if (count > 0) transfer(context, args, reply);
  gathered.clear();
  return count > 0;
}

function transfer(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { gathered, sortedSets: sets, draft } = context.collections;
  const { count, scores } = gathered;
  const isNew = !openForWrite(context, args, 2);
  if (isNew) sets.create(draft);
  for (let k = 0; k < count; k++) {
    if (!findGathered(context, k) || sets.score !== scores[k]) sets.set(scores[k]);
  }
  if (isNew) storeDraft(context, args, 2, ValueKind.zset);
  context.changed(args, 2, KeyEventClass.sortedSet, 'zadd');
  openForWrite(context, args, 1);
  reply.array(count);
  for (let k = 0; k < count; k++) {
    findGathered(context, k);
    sets.remove();
    reply.array(2);
    reply.bulk(gathered.memberBytes, gathered.memberStart, gathered.memberEnd);
    reply.double(scores[k]);
  }
  membersRemoved(context, args, 1, 'zrem');
  if (!context.isPropagated) return;
  propagate(context, args, 'ZADD');
  propagate(context, args, 'ZREM');
}

/** Looks gathered member `k` up in the open sorted set. */
function findGathered({ collections: { gathered, sortedSets } }: DataContext, k: number): boolean {
  gathered.show(k);
  return sortedSets.find(gathered.memberBytes, gathered.memberStart, gathered.memberEnd);
}

function propagate(context: DataContext, args: Arguments, name: 'ZADD' | 'ZREM'): void {
  const { gathered } = context.collections;
  for (let k = 0; k < gathered.count; ) {
    const command = context.propagateAs(name).argument(args, name === 'ZADD' ? 2 : 1);
    do {
      gathered.show(k);
      if (name === 'ZADD') command.word(formatDouble(gathered.scores[k]));
      command.bytes(gathered.memberBytes, gathered.memberStart, gathered.memberEnd);
    } while (++k < gathered.count && !isBatchFull(command));
    context.sendReplacement();
  }
}

function refuse(context: DataContext, problem: string): null {
  context.error(problem);
  return null;
}
