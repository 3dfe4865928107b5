// Sorted sets that a command builds from others, to store or to return them.

import type { SortedSets } from '@slotmesh/collections';
import type { MemberTable } from '@slotmesh/collections/internal';
import { ValueKind } from '@slotmesh/keyspace';
import { type Arguments, formatDouble, type ReplyWriter } from '@slotmesh/resp';
import { storeDraft } from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { deleteKey } from '../../data/lookup.ts';
import { openForWrite } from './lookup.ts';

const MEMBERS_PER_COMMAND = 512;

/** Begins a result without members. {@link storeResult} or {@link writeResult} must follow. */
export function beginResult({
  collections: { gathered, sortedSetResult },
}: DataContext): MemberTable {
  sortedSetResult.keepsNegativeZero = false;
  gathered.clear();
  return gathered;
}

export function writeResult(reply: ReplyWriter, result: MemberTable, withScores: boolean): void {
  const isNested = withScores && reply.protocol === 3;
  const order = result.orderBy(result.scores);
  reply.array(withScores && !isNested ? 2 * result.count : result.count);
  for (const i of order) {
    result.show(i);
    if (isNested) reply.array(2);
    reply.bulk(result.memberBytes, result.memberStart, result.memberEnd);
    if (withScores) reply.double(result.scores[i]);
  }
  result.clear();
}

/** Stores the sorted set that the command has built under the key of argument `i`, and replies with the number of its members. */
export function storeResult(
  context: DataContext,
  args: Arguments,
  i: number,
  event: string,
  reply: ReplyWriter,
): void {
  const { gathered, sortedSetResult, draft } = context.collections;
  const { count } = gathered;
  if (count > 0) sortedSetResult.createOf(draft, gathered);
  gathered.clear();
  if (count === 0) {
    storeNothing(context, args, i, reply);
    return;
  }
  storeDraft(context, args, i, ValueKind.zset);
  context.changed(args, i, KeyEventClass.sortedSet, event);
  reply.integer(count);
}

/** Replicas get the result that was stored under the key of argument `i`, in the place of a command that they may not know. */
export function propagateResult(context: DataContext, args: Arguments, i: number): void {
  if (!context.isPropagated || !context.dirty) return;
  context.propagateAs('DEL').argument(args, i);
  context.sendReplacement();
  const sets = openForWrite(context, args, i);
  if (!sets) return;
  let more = sets.seek(0);
  while (more) {
    const add = context.propagateAs('ZADD').argument(args, i);
    for (let count = 0; more && count < MEMBERS_PER_COMMAND; count++, more = sets.next()) {
      add.word(formatDouble(sets.score)).bytes(sets.memberBytes, sets.memberStart, sets.memberEnd);
    }
    context.sendReplacement();
  }
}

/** A result without members deletes the key. */
export function storeNothing(
  context: DataContext,
  args: Arguments,
  i: number,
  reply: ReplyWriter,
): void {
  if (deleteKey(context, args, i)) context.changed(args, i, KeyEventClass.generic, 'del');
  reply.integer(0);
}

export interface MemberFormat {
  readonly isReverse?: boolean;
  readonly withScores?: boolean;
  /** Each member and its score are an array. That is the default in RESP3. */
  readonly isNested?: boolean;
}

/** Writes `count` members of an open sorted set from a position on as an array. */
export function writeMembers(
  reply: ReplyWriter,
  sets: SortedSets,
  from: number,
  count: number,
  format: MemberFormat,
): void {
  const { isReverse = false, withScores = false } = format;
  const isNested = format.isNested ?? (withScores && reply.protocol === 3);
  reply.array(withScores && !isNested ? 2 * count : count);
  if (count > 0) sets.seek(from);
  for (let left = count; left > 0; left--) {
    if (isNested) reply.array(2);
    reply.bulk(sets.memberBytes, sets.memberStart, sets.memberEnd);
    if (withScores) reply.double(sets.score);
    if (left === 1) break;
    if (isReverse) sets.previous();
    else sets.next();
  }
}
