// The arguments of commands on fields that expire: options, then `FIELDS count field...`. Errors are those of Valkey 9.
// Redis 8 also takes options behind the fields, and sends them to its replicas like that.

import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import type { TimeUnit } from '../../data/expiry-time.ts';

/** The latest time at which a field can expire, in Unix milliseconds. */
const TIME_MAX: number = 2 ** 46 - 1;
export const BAD_COUNT =
  'ERR numfields should be greater than 0 and match the provided number of fields';

/** The arguments from `first` up to `end` are fields, or fields and values. */
export interface FieldRange {
  readonly first: number;
  readonly end: number;
}

export interface FieldArguments<Options> extends FieldRange {
  readonly options: Options;
  /** The words from which the options were read. */
  readonly words: Arguments;
}

/** The time that argument `i` means. Null: the client has got the error. */
export function fieldTimeAt(
  context: DataContext,
  args: Arguments,
  i: number,
  unit: TimeUnit,
): number | null {
  const value = integerOf(args, i);
  if (value === null) {
    context.error(NOT_AN_INTEGER);
    return null;
  }
  const timeMs = Number(value) * unit.factorMs + (unit.isRelative ? context.nowMs : 0);
  // Valkey takes later times. A replica must not refuse them, and nobody waits for the year 4199.
  // 0 would mean that the field never expires.
  if (value >= 0 && (timeMs <= TIME_MAX || context.isReplayed || context.isUpstash)) {
    return Math.max(1, Math.min(timeMs, TIME_MAX));
  }
  context.error(`ERR invalid expire time in '${context.command.fullName}' command`);
  return null;
}

/** Reads the arguments from `from` on. `read` returns the options, or an error. Null: the client has got the error. */
export function fieldArgumentsOf<Options>(
  context: DataContext,
  args: Arguments,
  from: number,
  wordsPerField: 1 | 2,
  read: (words: Arguments) => Options | string,
): FieldArguments<Options> | null {
  const fail = (error: string): null => {
    context.error(error);
    return null;
  };
  let keyword = from;
  while (keyword < args.count - 1 && !isWord(args, keyword, 'FIELDS')) keyword++;
  if (keyword >= args.count - 1) return fail(BAD_COUNT);
  let words = wordsOf(args, from, keyword, args.count);
  let options = read(words);
  if (typeof options === 'string') return fail(options);
  const count = integerOf(args, keyword + 1);
  if (count === null) return fail(NOT_AN_INTEGER);
  const first = keyword + 2;
  const end = first + Number(count) * wordsPerField;
  if (count < 1 || end > args.count) return fail(BAD_COUNT);
  if (end < args.count) {
    words = wordsOf(args, from, keyword, end);
    options = read(words);
  }
  return typeof options === 'string' ? fail(BAD_COUNT) : { options, words, first, end };
}

/** The arguments from `from` up to `to`, and all from `rest` on. */
function wordsOf(args: Arguments, from: number, to: number, rest: number): Arguments {
  const count = to - from + args.count - rest;
  const starts = new Int32Array(count);
  const ends = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    const source = i < to - from ? from + i : rest + i - (to - from);
    starts[i] = args.starts[source];
    ends[i] = args.ends[source];
  }
  return { buffer: args.buffer, starts, ends, count };
}

/** For commands that take `FIELDS count field...` and nothing else. Null: the client has got the error. */
export function plainFieldsOf(
  context: DataContext,
  args: Arguments,
  countError: string,
): FieldRange | null {
  const count = integerOf(args, 3);
  if (count === null) context.error(NOT_AN_INTEGER);
  else if (count !== args.count - 4) context.error(countError);
  else if (!isWord(args, 2, 'FIELDS')) context.error(SYNTAX_ERROR);
  else return { first: 4, end: args.count };
  return null;
}
