// Hot path: ZADD and ZINCRBY; bench in bench/execute.bench.ts.

import type { SortedSets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { parseDouble } from '../../bytes/doubles.ts';
import { storeDraft } from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NOT_A_FLOAT, SYNTAX_ERROR } from '../../data/errors.ts';
import { NumberList } from '../../data/results/number-list.ts';
import { openForWrite } from './lookup.ts';

const Option = { nx: 1, xx: 2, gt: 4, lt: 8, ch: 16, incr: 32 } as const;
const WORDS: readonly (readonly [string, number])[] = [
  ['NX', Option.nx],
  ['XX', Option.xx],
  ['GT', Option.gt],
  ['LT', Option.lt],
  ['CH', Option.ch],
  ['INCR', Option.incr],
];
const LETTERS_FROM = 0x41;
/** One list serves all commands. */
const SCORES = new NumberList();

export function zaddCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  add(context, args, reply, 0);
}

export function zincrbyCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  add(context, args, reply, Option.incr);
}

function add(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  givenOptions: number,
): void {
  let options = givenOptions;
  let first = 2;
  for (let option = 0; first < args.count; first++, options |= option) {
    option = optionAt(args, first);
    if (option === 0) break;
  }
  const problem = problemOf(options, args.count - first);
  if (problem !== null) {
    context.error(problem);
    return;
  }
  // All scores are read before the first change.
  const scores = SCORES;
  scores.clear();
  for (let i = first; i < args.count; i += 2) {
    const score = parseDouble(args.buffer, args.starts[i], args.ends[i], context.isFromPrimary);
    if (score === null) {
      context.error(NOT_A_FLOAT);
      return;
    }
    scores.push(score);
  }
  let sets = openForWrite(context, args, 1);
  if (sets === null) return;
  const isIncrement = (options & Option.incr) !== 0;
  if (sets === false) {
    if ((options & Option.xx) !== 0) {
      if (isIncrement) reply.null();
      else reply.integer(0);
      return;
    }
    // A new key gets its value in one piece.
    const { sortedSets, draft } = context.collections;
    sortedSets.create(draft);
    sets = sortedSets;
  }
  if (isIncrement) increment(context, sets, args, reply, options, first + 1, scores.at(0));
  else addAll(context, sets, args, reply, options, first + 1, scores);
}

/** Adds the members of argument `first` and every second one behind it. */
function addAll(
  context: DataContext,
  sets: SortedSets,
  args: Arguments,
  reply: ReplyWriter,
  options: number,
  first: number,
  scores: NumberList,
): void {
  const { buffer, starts, ends } = args;
  let added = 0;
  let updated = 0;
  for (let i = 0, at = first; i < scores.length; i++, at += 2) {
    const score = scores.at(i);
    if (!sets.find(buffer, starts[at], ends[at])) {
      if ((options & Option.xx) !== 0) continue;
      sets.set(score);
      added++;
    } else if (options === 0 || isWanted(options, sets.score, score)) {
      if (sets.score === score) continue;
      sets.set(score);
      updated++;
    }
  }
  if (added + updated > 0) scoresChanged(context, sets, args, 'zadd');
  reply.integer((options & Option.ch) !== 0 ? added + updated : added);
}

/** Adds `by` to the score of the member of argument `i`. */
function increment(
  context: DataContext,
  sets: SortedSets,
  args: Arguments,
  reply: ReplyWriter,
  options: number,
  i: number,
  by: number,
): void {
  const isFound = sets.find(args.buffer, args.starts[i], args.ends[i]);
  const before = isFound ? sets.score : 0;
  const score = isFound ? before + by : by;
  if (Number.isNaN(score)) {
    context.error('ERR resulting score is not a number (NaN)');
    return;
  }
  if (isFound ? !isWanted(options, before, score) : (options & Option.xx) !== 0) {
    reply.null();
    return;
  }
  if (!isFound || score !== before) {
    sets.set(score);
    scoresChanged(context, sets, args, 'zincr');
  }
  reply.double(score);
}

/** Stores the sorted set if the key is new, and reports the change. */
function scoresChanged(
  context: DataContext,
  sets: SortedSets,
  args: Arguments,
  event: string,
): void {
  const { draft } = context.collections;
  if (sets.cell === draft) storeDraft(context, args, 1, ValueKind.zset);
  context.changed(args, 1, KeyEventClass.sortedSet, event);
}

/** Whether the options allow a member to have another score. */
function isWanted(options: number, before: number, score: number): boolean {
  if ((options & Option.nx) !== 0) return false;
  if ((options & Option.gt) !== 0) return score > before;
  return (options & Option.lt) === 0 || score < before;
}

function optionAt(args: Arguments, i: number): number {
  if (args.buffer[args.starts[i]] < LETTERS_FROM) return 0;
  for (const [word, option] of WORDS) if (isWord(args, i, word)) return option;
  return 0;
}

/** What is wrong with the options, or with the number of arguments behind them. */
function problemOf(options: number, count: number): string | null {
  if (count === 0 || count % 2 === 1) return SYNTAX_ERROR;
  if (options === 0) return null;
  const has = (option: number): boolean => (options & option) !== 0;
  if (has(Option.nx) && has(Option.xx)) {
    return 'ERR XX and NX options at the same time are not compatible';
  }
  const exclusive = [Option.nx, Option.gt, Option.lt].filter(has);
  if (exclusive.length > 1) {
    return 'ERR GT, LT, and/or NX options at the same time are not compatible';
  }
  if (has(Option.incr) && count > 2) {
    return 'ERR INCR option supports a single increment-element pair';
  }
  return null;
}
