// Which members a command selects: by position, by score, or by name.

import type { SortedSets } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, printedOf } from '../../bytes/bytes.ts';
import { doubleOf, parseDouble } from '../../bytes/doubles.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';

const OPEN = 0x28;
const CLOSED = 0x5b;
const MINUS = 0x2d;
const PLUS = 0x2b;

/** Selects the members from position {@link start} up to {@link end}. */
export interface MemberRange {
  start: number;
  end: number;
  /** Sets the positions for an open sorted set. `isReverse`: positions count from the end. */
  locate(sets: SortedSets, isReverse?: boolean): void;
}

export type RangeKind = 'rank' | 'score' | 'name';

/** The range between two arguments. Null: the client has got the error. */
export function rangeBetween(
  context: DataContext,
  args: Arguments,
  low: number,
  high: number,
  kind: RangeKind,
): MemberRange | null {
  if (kind === 'rank') return rankRange(context, args, low, high);
  return kind === 'score'
    ? scoreRange(context, args, low, high)
    : nameRange(context, args, low, high);
}

// ---- positions -----------------------------------------------------------------------------------------------------

class RankRange implements MemberRange {
  start = 0;
  end = 0;
  readonly #first: number;
  readonly #last: number;

  constructor(first: number, last: number) {
    this.#first = first;
    this.#last = last;
  }

  locate({ count }: SortedSets, isReverse = false): void {
    const first = Math.max(this.#first < 0 ? this.#first + count : this.#first, 0);
    const last = Math.min(this.#last < 0 ? this.#last + count : this.#last, count - 1);
    const length = Math.max(last - first + 1, 0);
    this.start = isReverse ? count - first - length : first;
    this.end = this.start + length;
  }
}

function rankRange(
  context: DataContext,
  args: Arguments,
  low: number,
  high: number,
): MemberRange | null {
  const first = integerOf(args, low);
  const last = integerOf(args, high);
  if (first !== null && last !== null) return new RankRange(Number(first), Number(last));
  context.error(NOT_AN_INTEGER);
  return null;
}

// ---- scores --------------------------------------------------------------------------------------------------------

class ScoreRange implements MemberRange {
  start = 0;
  end = 0;
  readonly #low: ScoreBound;
  readonly #high: ScoreBound;

  constructor(low: ScoreBound, high: ScoreBound) {
    this.#low = low;
    this.#high = high;
  }

  locate(sets: SortedSets): void {
    this.start = sets.countBelow(this.#low.score, this.#low.isExclusive);
    this.end = sets.countBelow(this.#high.score, !this.#high.isExclusive);
  }
}

interface ScoreBound {
  readonly score: number;
  readonly isExclusive: boolean;
}

function scoreRange(
  context: DataContext,
  args: Arguments,
  low: number,
  high: number,
): MemberRange | null {
  const from = scoreBound(args, low, context.isFromPrimary);
  const to = scoreBound(args, high, context.isFromPrimary);
  if (from !== null && to !== null) return new ScoreRange(from, to);
  context.error('ERR min or max is not a float');
  return null;
}

function scoreBound(args: Arguments, i: number, isLenient: boolean): ScoreBound | null {
  const { buffer, ends } = args;
  const isExclusive = buffer[args.starts[i]] === OPEN && ends[i] > args.starts[i];
  const start = args.starts[i] + (isExclusive ? 1 : 0);
  const simple = parseDouble(buffer, start, ends[i], isLenient);
  if (simple !== null) return { score: simple, isExclusive };
  // A bound ends at a zero byte, and an empty one is 0. The C library also skips blanks at the beginning.
  const text = printedOf(args, i).slice(isExclusive ? 1 : 0);
  const score =
    text === '' ? 0 : doubleOf(isLenient ? text.replace(/^[ \t-\r]+/, '') : text, isLenient);
  return Number.isNaN(score) ? null : { score, isExclusive };
}

// ---- names ---------------------------------------------------------------------------------------------------------

class NameRange implements MemberRange {
  start = 0;
  end = 0;
  readonly #args: Arguments;
  readonly #low: number;
  readonly #high: number;

  constructor(args: Arguments, low: number, high: number) {
    this.#args = args;
    this.#low = low;
    this.#high = high;
  }

  locate(sets: SortedSets): void {
    this.start = this.#countBefore(sets, this.#low, OPEN);
    this.end = this.#countBefore(sets, this.#high, CLOSED);
  }

  /** Number of members before the name of argument `i`, which counts itself if the argument begins with `including`. */
  #countBefore(sets: SortedSets, i: number, including: number): number {
    const { buffer, starts, ends } = this.#args;
    const first = buffer[starts[i]];
    if (first === MINUS) return 0;
    if (first === PLUS) return sets.count;
    return sets.countBefore(buffer, starts[i] + 1, ends[i], first === including);
  }
}

function nameRange(
  context: DataContext,
  args: Arguments,
  low: number,
  high: number,
): MemberRange | null {
  if (isNameBound(args, low) && isNameBound(args, high)) return new NameRange(args, low, high);
  context.error('ERR min or max not valid string range item');
  return null;
}

function isNameBound({ buffer, starts, ends }: Arguments, i: number): boolean {
  const length = ends[i] - starts[i];
  const first = length === 0 ? 0 : buffer[starts[i]];
  if (first === OPEN || first === CLOSED) return true;
  return (first === MINUS || first === PLUS) && (length === 1 || buffer[starts[i] + 1] === 0);
}
