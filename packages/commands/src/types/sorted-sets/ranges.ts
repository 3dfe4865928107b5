// Hot path: ZRANGE and its kin; bench in bench/execute.bench.ts.

import type { SortedSets } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { membersRemoved, openForRead, openForWrite } from './lookup.ts';
import { type MemberRange, type RangeKind, rangeBetween } from './member-ranges.ts';
import { beginResult, storeNothing, storeResult, writeMembers } from './results.ts';

interface RangeOptions {
  /** Null until an option says it. */
  kind: RangeKind | null;
  isReverse: boolean | null;
  withScores: boolean;
  offset: number;
  /** Negative: no limit. */
  limit: number;
}

/** ZRANGE. Older commands have their kind and direction in the name. */
export function rangeCommand(kind: RangeKind | null, isReverse: boolean | null): DataHandler {
  return (context, args, reply) => {
    const options = { kind, isReverse, withScores: false, offset: 0, limit: -1 };
    const range = readRange(context, args, 1, options);
    if (range === null) return;
    const sets = openForRead(context, args, 1);
    if (sets === null) return;
    if (sets === false) {
      reply.array(0);
      return;
    }
    locate(range, sets, options);
    const isBackwards = options.isReverse === true;
    writeMembers(reply, sets, isBackwards ? range.end - 1 : range.start, range.end - range.start, {
      isReverse: isBackwards,
      withScores: options.withScores,
    });
  };
}

export function zrangestoreCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const options = { kind: null, isReverse: null, withScores: false, offset: 0, limit: -1 };
  const range = readRange(context, args, 2, options);
  if (range === null) return;
  const sets = openForRead(context, args, 2);
  if (sets === null) return;
  if (sets !== false) locate(range, sets, options);
  if (context.isUpstash && options.kind === null && context.isPropagated) {
    // Replicas refuse LIMIT with ranks, so they get the ranks that it has led to.
    const isEmpty = sets === false || range.end <= range.start;
    const command = context.propagateStart(args, 3);
    command.integer(isEmpty ? 1 : range.start).integer(isEmpty ? 0 : range.end - 1);
  }
  if (sets === false) {
    storeNothing(context, args, 1, reply);
    return;
  }
  const result = beginResult(context);
  let more = range.start < range.end && sets.seek(range.start);
  for (let i = range.start; more && i < range.end; i++, more = sets.next()) {
    result.add(sets, sets.score);
  }
  storeResult(context, args, 1, 'zrangestore', reply);
}

/** Reads the range and the options behind the key of argument `at`. Null: the client has got the error. */
function readRange(
  context: DataContext,
  args: Arguments,
  at: number,
  options: RangeOptions,
): MemberRange | null {
  const problem =
    args.count > at + 3 ? readOptions(context, args, at + 3, at === 2, options) : null;
  if (problem !== null) {
    context.error(problem);
    return null;
  }
  const kind = options.kind ?? 'rank';
  // The upper bound comes first if the order is reversed.
  const isSwapped = options.isReverse === true && kind !== 'rank';
  return rangeBetween(
    context,
    args,
    isSwapped ? at + 2 : at + 1,
    isSwapped ? at + 1 : at + 2,
    kind,
  );
}

/** Reads the options from argument `from` on. Returns the error if there is one. */
function readOptions(
  context: DataContext,
  args: Arguments,
  from: number,
  stores: boolean,
  options: RangeOptions,
): string | null {
  for (let i = from; i < args.count; i++) {
    if (!stores && isWord(args, i, 'WITHSCORES')) options.withScores = true;
    else if (i + 2 < args.count && isWord(args, i, 'LIMIT')) {
      const offset = integerOf(args, i + 1);
      const limit = integerOf(args, i + 2);
      if (offset === null || limit === null) return NOT_AN_INTEGER;
      options.offset = Number(offset);
      options.limit = Number(limit);
      i += 2;
    } else if (options.isReverse === null && isWord(args, i, 'REV')) options.isReverse = true;
    else if (options.kind === null && isWord(args, i, 'BYLEX')) options.kind = 'name';
    else if (options.kind === null && isWord(args, i, 'BYSCORE')) options.kind = 'score';
    else return SYNTAX_ERROR;
  }
  const kind = options.kind ?? 'rank';
  // Upstash also limits a range of ranks.
  if (kind === 'rank' && !context.isUpstash) {
    if (options.limit !== -1)
      return `${SYNTAX_ERROR}, LIMIT is only supported in combination with either BYSCORE or BYLEX`;
    options.offset = 0;
  }
  if (options.withScores && kind === 'name') {
    return `${SYNTAX_ERROR}, WITHSCORES not supported in combination with BYLEX`;
  }
  return null;
}

/** Sets the positions of a range within the open sorted set, and applies the limit. */
function locate(range: MemberRange, sets: SortedSets, options: RangeOptions): void {
  const isReverse = options.isReverse === true;
  range.locate(sets, isReverse);
  const { offset, limit } = options;
  const length = range.end - range.start;
  const left = offset < 0 ? 0 : Math.max(length - offset, 0);
  const count = limit < 0 ? left : Math.min(left, limit);
  if (isReverse) range.start = range.end - offset - count;
  else range.start += offset;
  range.end = range.start + count;
}

/** ZCOUNT and ZLEXCOUNT. */
export function countCommand(kind: RangeKind): DataHandler {
  return (context, args, reply) => {
    const range = rangeBetween(context, args, 2, 3, kind);
    if (range === null) return;
    const sets = openForRead(context, args, 1);
    if (sets === null) return;
    if (sets !== false) range.locate(sets);
    reply.integer(Math.max(range.end - range.start, 0));
  };
}

/** ZREMRANGEBYRANK, ZREMRANGEBYSCORE and ZREMRANGEBYLEX. */
export function removeRangeCommand(kind: RangeKind, event: string): DataHandler {
  return (context, args, reply) => {
    const range = rangeBetween(context, args, 2, 3, kind);
    if (range === null) return;
    const sets = openForWrite(context, args, 1);
    if (sets === null) return;
    if (sets !== false) range.locate(sets);
    const count = Math.max(range.end - range.start, 0);
    if (sets !== false && count > 0) {
      sets.removeRange(range.start, range.end);
      membersRemoved(context, args, 1, event);
    }
    reply.integer(count);
  };
}
