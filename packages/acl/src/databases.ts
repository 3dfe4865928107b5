// The databases that a command uses besides the selected one.

import { type Command, isWord } from '@slotmesh/command-table';
import { type Arguments, latin1 } from '@slotmesh/resp';
import { ON_ALL_KEYS } from './command-catalog.ts';

const ALL_DATABASES: ReadonlySet<string> = new Set([
  'flushall',
  'cluster|flushslot',
  'cluster|migrateslots',
  'cluster|cancelslotmigrations',
  ...ON_ALL_KEYS,
]);

/** A longer number is not that of a database. */
const DIGITS_MAX = 10;

/**
 * The argument that names a database which is not among `allowed`; 0 if the command as a whole uses one; -1 if it uses none.
 * `selected` is -1 for a command that does not use the selected database.
 *
 * Valkey 9.1.0 does not check the selected database for MOVE and COPY, and only the first DB option of COPY. Both would let a user read
 * or write a forbidden database.
 */
export function forbiddenDatabaseAt(
  allowed: readonly number[],
  { fullName }: Command,
  args: Arguments,
  at: number,
  selected: number,
  databaseCount: number,
): number {
  if (ALL_DATABASES.has(fullName)) return allowed[databaseCount - 1] === databaseCount - 1 ? -1 : 0;
  const positions = databaseArguments(fullName, args, at);
  const numbers = positions.map((position) => numberAt(args, at + position));
  // A command that names a database that does not exist fails by itself.
  if (numbers.every((number) => number >= 0 && number < databaseCount)) {
    const forbidden = numbers.findIndex((number) => !allowed.includes(number));
    if (forbidden >= 0) return fullName === 'copy' ? 0 : positions[forbidden];
  }
  return selected < 0 || fullName === 'swapdb' || allowed.includes(selected) ? -1 : 0;
}

function databaseArguments(fullName: string, args: Arguments, at: number): number[] {
  if (fullName === 'select') return [1];
  if (fullName === 'swapdb') return [1, 2];
  if (fullName === 'move') return [2];
  const positions: number[] = [];
  for (let i = 3; fullName === 'copy' && at + i + 1 < args.count; i++) {
    if (isWord(args, at + i, 'DB')) positions.push(++i);
  }
  return positions;
}

/** -1 if the argument is not a number as commands read it. */
function numberAt({ buffer, starts, ends }: Arguments, i: number): number {
  if (ends[i] - starts[i] > DIGITS_MAX) return -1;
  const digits = latin1(buffer, starts[i], ends[i]);
  return /^(0|[1-9]\d*)$/.test(digits) ? Number(digits) : -1;
}
