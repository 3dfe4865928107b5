// Unions, intersections and differences of sorted sets. Members of plain sets have the score 1.

import { BufferCell, type Collections } from '@slotmesh/collections';
import type { MemberSource, MemberTable } from '@slotmesh/collections/internal';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { parseDouble } from '../../bytes/doubles.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../data/errors.ts';
import { findForRead } from '../../data/lookup.ts';
import { subtractsByRemoval } from '../../data/results/difference.ts';
import { requireWorkingMemory } from '../../data/results/working-memory.ts';
import { beginResult, propagateResult, storeResult, writeResult } from './results.ts';

type Operation = 'union' | 'inter' | 'diff';

/** One of the sets. */
class Operand extends BufferCell {
  isSorted = true;
  /** 0 if the key does not exist. */
  count = 0;
  weight = 1;
  /** False with AGGREGATE COUNT: each member has the score 1, as in a plain set. */
  hasScores = true;
}

/** What an operand takes on the JavaScript heap, with its places in arrays. */
const OPERAND_BYTES = 128;

/** Gets the current member of `source` and its score. Returns whether it wants more. */
type MemberVisitor = (source: MemberSource, score: number) => boolean;

interface CombineOptions {
  /** Joins the scores of a member. */
  aggregate: (a: number, b: number) => number;
  /** COUNT is among the options, even if a later AGGREGATE overrides it. Redis 7.0 would refuse the command. */
  namesCount: boolean;
  withScores: boolean;
  limit: number;
}

const AGGREGATES: readonly (readonly [string, CombineOptions['aggregate']])[] = [
  ['SUM', sum],
  ['MIN', lower],
  ['MAX', higher],
  ['COUNT', sum],
];

/** Infinities that cancel each other out give 0. */
function sum(a: number, b: number): number {
  const result = a + b;
  return Number.isNaN(result) ? 0 : result;
}

/** Unlike `Math.min`, this leaves `a` if `b` is no number: an infinity with the weight 0. */
function lower(a: number, b: number): number {
  if (b < a) return b;
  return a;
}

/** See {@link lower}. */
function higher(a: number, b: number): number {
  if (b > a) return b;
  return a;
}

function weighted(score: number, weight: number): number {
  const result = score * weight;
  return Number.isNaN(result) ? 0 : result;
}

/** ZUNION, ZINTER and ZDIFF. */
export function combineCommand(operation: Operation): DataHandler {
  return (context, args, reply) => {
    const given = readOperands(context, args, 1, operation, 'members');
    if (given === null) return;
    const result = beginResult(context);
    combine(context, operation, given.operands, given.options.aggregate, result);
    writeResult(reply, result, given.options.withScores);
  };
}

/** ZUNIONSTORE, ZINTERSTORE and ZDIFFSTORE. */
export function storeCommand(operation: Operation): DataHandler {
  return (context, args, reply) => {
    const given = readOperands(context, args, 2, operation, 'stored');
    if (given === null) return;
    const result = beginResult(context);
    combine(context, operation, given.operands, given.options.aggregate, result);
    const { sortedSetResult, limits } = context.collections;
    // Valkey chooses the encoding when it knows all members, and only its listpacks lose the sign of -0.
    sortedSetResult.keepsNegativeZero = result.longestBytes > limits.zsetMaxListpackValue;
    storeResult(context, args, 1, `z${operation}store`, reply);
    if (given.options.namesCount) propagateResult(context, args, 1);
  };
}

export function zintercardCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const given = readOperands(context, args, 1, 'inter', 'count');
  if (given === null) return;
  const limit = given.options.limit || Number.POSITIVE_INFINITY;
  let count = 0;
  forEachCommon(context, given.operands, sum, () => ++count < limit);
  reply.integer(count);
}

// ---- the operations ------------------------------------------------------------------------------------------------

function combine(
  context: DataContext,
  operation: Operation,
  operands: readonly Operand[],
  aggregate: CombineOptions['aggregate'],
  result: MemberTable,
): void {
  if (operation === 'union') unite(context, operands, aggregate, result);
  else if (operation === 'diff') subtract(context, operands, result);
  else {
    forEachCommon(context, operands, aggregate, (source, score) => {
      result.add(source, score);
      return true;
    });
  }
}

/** The smallest sets come first. The order decides how sums of fractions are rounded. */
function bySize(operands: readonly Operand[]): Operand[] {
  return [...operands].sort((a, b) => a.count - b.count);
}

function unite(
  context: DataContext,
  operands: readonly Operand[],
  aggregate: CombineOptions['aggregate'],
  result: MemberTable,
): void {
  for (const operand of bySize(operands)) {
    const isFirst = result.count === 0;
    forEachMember(context, operand, (source, score) => {
      const added = weighted(score, operand.weight);
      const i = isFirst ? -1 : result.find(source);
      if (i < 0) result.add(source, added);
      else result.scores[i] = aggregate(result.scores[i], added);
      return true;
    });
  }
}

function subtract(context: DataContext, operands: readonly Operand[], result: MemberTable): void {
  const [first] = operands;
  const others = operands.filter(({ count }, i) => i > 0 && count > 0);
  const removes = subtractsByRemoval(first.count, others);
  const lookup = new Lookup(context.collections);
  const searched = removes ? [] : others;
  forEachMember(context, first, (source, score) => {
    for (const other of searched) if (lookup.has(other, source)) return true;
    result.add(source, score);
    return true;
  });
  if (!removes) return;
  for (const other of others) {
    forEachMember(context, other, (source) => {
      const i = result.find(source);
      if (i >= 0) result.scores[i] = Number.NaN;
      return true;
    });
  }
  result.removeUnscored();
}

/** Visits the members that all sets have, with their joined scores, until `visit` returns false. */
function forEachCommon(
  context: DataContext,
  operands: readonly Operand[],
  aggregate: CombineOptions['aggregate'],
  visit: MemberVisitor,
): void {
  const others = bySize(operands);
  const smallest = others.shift() as Operand;
  const lookup = new Lookup(context.collections);
  forEachMember(context, smallest, (source, ownScore) => {
    let score = weighted(ownScore, smallest.weight);
    for (const other of others) {
      if (!lookup.has(other, source)) return true;
      score = aggregate(score, lookup.score * other.weight);
    }
    return visit(source, score);
  });
}

/** Visits the members of a set until `visit` returns false. Large sets all have the same order, which makes lookups fast. */
function forEachMember(context: DataContext, operand: Operand, visit: MemberVisitor): void {
  const { count, isSorted, hasScores } = operand;
  if (count === 0) return;
  const { otherSortedSets, otherSets } = context.collections;
  if (isSorted) {
    otherSortedSets.open(operand);
    let more = otherSortedSets.seekScanPosition(0);
    while (more && visit(otherSortedSets, hasScores ? otherSortedSets.score : 1))
      more = otherSortedSets.next();
  } else {
    otherSets.open(operand);
    let more = otherSets.seek(0);
    while (more && visit(otherSets, 1)) more = otherSets.next();
  }
}

/** Searches operands for the current member of another one. */
class Lookup {
  readonly #collections: Collections;
  #opened: Operand | null = null;

  constructor(collections: Collections) {
    this.#collections = collections;
  }

  /** The operand must not be empty. */
  has(operand: Operand, source: MemberSource): boolean {
    const set = operand.isSorted ? this.#collections.sortedSets : this.#collections.sets;
    if (operand !== this.#opened) set.open(operand);
    this.#opened = operand;
    return set.hasMemberOf(source);
  }

  /** Of the member that was found. */
  get score(): number {
    return this.#opened?.isSorted && this.#opened.hasScores
      ? this.#collections.sortedSets.score
      : 1;
  }
}

// ---- arguments -----------------------------------------------------------------------------------------------------

/** Reads the keys, whose number is argument `countAt`, and the options behind them. Null: the client has got the error. */
function readOperands(
  context: DataContext,
  args: Arguments,
  countAt: number,
  operation: Operation,
  wanted: 'members' | 'stored' | 'count',
): { operands: Operand[]; options: CombineOptions } | null {
  const count = integerOf(args, countAt);
  let problem: string | null = null;
  if (count === null) problem = NOT_AN_INTEGER;
  else if (count < 1) {
    problem = `ERR at least 1 input key is needed for '${context.command.fullName}' command`;
  } else if (count > args.count - countAt - 1) problem = SYNTAX_ERROR;
  if (problem === null) requireWorkingMemory(context, Number(count) * OPERAND_BYTES);
  const operands: Operand[] = [];
  const end = countAt + 1 + Number(count);
  for (let i = countAt + 1; problem === null && i < end; i++) {
    const operand = operandAt(context, args, i);
    if (operand === null) problem = WRONG_TYPE;
    else operands.push(operand);
  }
  const options = { aggregate: sum, namesCount: false, withScores: false, limit: 0 };
  let hasScores = true;
  const canWeight = operation !== 'diff' && wanted !== 'count';
  for (let i = end; problem === null && i < args.count; i++) {
    const left = args.count - i - 1;
    if (canWeight && left >= operands.length && isWord(args, i, 'WEIGHTS')) {
      problem = readWeights(context, args, i + 1, operands);
      i += operands.length;
    } else if (canWeight && left >= 1 && isWord(args, i, 'AGGREGATE')) {
      i++;
      const found = AGGREGATES.find(([word]) => isWord(args, i, word));
      if (found === undefined) problem = SYNTAX_ERROR;
      else options.aggregate = found[1];
      const isCount = isWord(args, i, 'COUNT');
      options.namesCount ||= isCount;
      hasScores = !isCount;
    } else if (wanted === 'members' && isWord(args, i, 'WITHSCORES')) options.withScores = true;
    else if (wanted === 'count' && left >= 1 && isWord(args, i, 'LIMIT')) {
      const limit = integerOf(args, ++i);
      if (limit === null || limit < 0) problem = "ERR LIMIT can't be negative";
      else options.limit = Number(limit);
    } else problem = SYNTAX_ERROR;
  }
  for (const operand of operands) operand.hasScores = hasScores;
  if (problem === null) return { operands, options };
  context.error(problem);
  return null;
}

function readWeights(
  context: DataContext,
  args: Arguments,
  from: number,
  operands: readonly Operand[],
): string | null {
  for (const [i, operand] of operands.entries()) {
    const weight = parseDouble(
      args.buffer,
      args.starts[from + i],
      args.ends[from + i],
      context.isFromPrimary,
    );
    if (weight === null) return 'ERR weight value is not a float';
    operand.weight = weight;
  }
  return null;
}

/** Null if the key holds another type. */
function operandAt(context: DataContext, args: Arguments, i: number): Operand | null {
  const { database } = context;
  const operand = new Operand();
  if (!findForRead(context, args, i)) return operand;
  const { foundKind, foundBytes, foundStart, foundEnd } = database;
  const isSorted = foundKind === ValueKind.zset;
  if (!isSorted && foundKind !== ValueKind.set) return null;

  // No key changes before the result is complete, so the value stays where it is.
  operand.show(foundBytes, foundStart, foundEnd);
  const { sortedSets, sets } = context.collections;
  const opened = isSorted ? sortedSets : sets;
  opened.open(operand);
  operand.isSorted = isSorted;
  operand.count = opened.count;
  return operand;
}
