// The arguments of commands on fields that expire, as Redis 8 reads them: options and `FIELDS count field...` in any order.
// The options that only Valkey 9 has are taken too.

import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of } from '../bytes/bytes.ts';
import type { CommandContext } from '../engine/context.ts';
import { NOT_AN_INTEGER } from '../engine/errors.ts';
import {
  MILLISECONDS,
  SECONDS,
  type TimeUnit,
  UNIX_MILLISECONDS,
  UNIX_SECONDS,
} from '../engine/expiry-time.ts';

const INT32_MAX = 2 ** 31 - 1;
/** The latest time at which a field can expire, in Unix milliseconds. */
const TIME_MAX: number = 2 ** 46 - 1;

const TIME_UNITS: Readonly<Record<string, TimeUnit>> = {
  EX: SECONDS,
  PX: MILLISECONDS,
  EXAT: UNIX_SECONDS,
  PXAT: UNIX_MILLISECONDS,
};

/** Options of which a command takes one at most, and the error for several. */
export interface OptionGroup {
  readonly words: readonly string[];
  readonly conflict: string;
}

export interface FieldOptions {
  /** The option given of each group, or an empty string. */
  readonly chosen: string[];
  /** The time of EX, PX, EXAT or PXAT in Unix milliseconds. */
  timeMs: number;
  /** The arguments from `first` up to `end` are fields, or fields and values. 0: there are none. */
  first: number;
  end: number;
}

/** The time that argument `i` means. Null: the client has got the error. */
export function fieldTimeAt(
  context: CommandContext,
  args: Arguments,
  i: number,
  unit: TimeUnit,
): number | null {
  const value = integerOf(args, i);
  if (value === null) context.error(NOT_AN_INTEGER);
  else if (value < 0) context.error('ERR invalid expire time, must be >= 0');
  else {
    const timeMs = Number(value) * unit.factorMs + (unit.isRelative ? context.nowMs : 0);
    // Valkey takes later times. A replica must not refuse them, and nobody waits for the year 4199.
    if (timeMs <= TIME_MAX || context.isReplayed) return Math.min(timeMs, TIME_MAX);
    context.error(`ERR invalid expire time in '${context.command.fullName}' command`);
  }
  return null;
}

/** Reads the arguments from `from` on. Null: the client has got the error. */
export function fieldOptionsOf(
  context: CommandContext,
  args: Arguments,
  from: number,
  {
    groups,
    countError,
    wordsPerField = 1,
  }: {
    readonly groups: readonly OptionGroup[];
    readonly countError: string;
    readonly wordsPerField?: number;
  },
): FieldOptions | null {
  const options: FieldOptions = { chosen: groups.map(() => ''), timeMs: 0, first: 0, end: 0 };
  const fail = (error: string): null => {
    context.error(error);
    return null;
  };
  for (let i = from; i < args.count; i++) {
    if (isWord(args, i, 'FIELDS')) {
      if (options.first > 0) return fail('ERR FIELDS keyword specified multiple times');
      const count = i + 1 < args.count ? integerOf(args, i + 1) : null;
      if (count === null || count < 1 || count > INT32_MAX) return fail(countError);
      options.first = i + 2;
      options.end = i + 2 + Number(count) * wordsPerField;
      if (options.end > args.count) return fail('ERR wrong number of arguments');
      i = options.end - 1;
      continue;
    }
    const isGiven = (word: string): boolean => isWord(args, i, word);
    const group = groups.findIndex(({ words }) => words.some(isGiven));
    if (group < 0) return fail(`ERR unknown argument: ${latin1Of(args, i)}`);
    const word = groups[group].words.find(isGiven)!;
    // Valkey lets a condition be repeated, and sends the command to its replicas like that.
    const isRepeated = context.isReplayed && options.chosen[group] === word;
    if (options.chosen[group] !== '' && !isRepeated) return fail(groups[group].conflict);
    options.chosen[group] = word;
    if (!(word in TIME_UNITS)) continue;
    if (++i === args.count) return fail('ERR wrong number of arguments');
    const timeMs = fieldTimeAt(context, args, i, TIME_UNITS[word]);
    if (timeMs === null) return null;
    options.timeMs = timeMs;
  }
  return options.first === 0 ? fail('ERR missing FIELDS argument') : options;
}

/** For commands that take `FIELDS count field...` and nothing else. Null: the client has got the error. */
export function plainFieldsOf(
  context: CommandContext,
  args: Arguments,
): { readonly first: number; readonly end: number } | null {
  const count = integerOf(args, 3);
  if (!isWord(args, 2, 'FIELDS')) {
    context.error('ERR Mandatory argument FIELDS is missing or not at the right position');
  } else if (count === null || count < 1) {
    context.error('ERR Number of fields must be a positive integer');
  } else if (count !== args.count - 4) {
    context.error('ERR The `numfields` parameter must match the number of arguments');
  } else return { first: 4, end: args.count };
  return null;
}
