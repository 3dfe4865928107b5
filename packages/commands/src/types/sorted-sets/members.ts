// Hot path: commands on single members; bench in bench/execute.bench.ts.

import type { SortedSets } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { membersRemoved, openForRead, openForWrite } from './lookup.ts';

export function zcardCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForRead(context, args, 1);
  if (sets !== null) reply.integer(sets === false ? 0 : sets.count);
}

export function zscoreCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForRead(context, args, 1);
  if (sets !== null) replyWithScore(sets, args, 2, reply);
}

export function zmscoreCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) replyWithScore(sets, args, i, reply);
}

/** `sets` is false if the key does not exist. */
function replyWithScore(
  sets: SortedSets | false,
  args: Arguments,
  i: number,
  reply: ReplyWriter,
): void {
  if (sets === false || !sets.find(args.buffer, args.starts[i], args.ends[i])) reply.null();
  else reply.double(sets.score);
}

/** ZRANK and ZREVRANK. */
export function rankCommand(isReverse: boolean): DataHandler {
  return (context, args, reply) => {
    const withScore = args.count > 3;
    if (args.count > 4) return context.arityError();
    if (withScore && !isWord(args, 3, 'WITHSCORE')) return context.error(SYNTAX_ERROR);
    const sets = openForRead(context, args, 1);
    if (sets === null) return;
    if (sets === false || !sets.find(args.buffer, args.starts[2], args.ends[2])) {
      return withScore ? reply.nullArray() : reply.null();
    }
    const { score } = sets;
    if (withScore) reply.array(2);
    reply.integer(isReverse ? sets.count - 1 - sets.rank : sets.rank);
    if (withScore) reply.double(score);
  };
}

export function zremCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForWrite(context, args, 1);
  if (sets === null) return;
  const { gathered } = context.collections;
  const removed = sets === false ? 0 : sets.removeAll(args, 2, args.count, gathered);
  if (removed > 0) membersRemoved(context, args, 1, 'zrem');
  reply.integer(removed);
}
