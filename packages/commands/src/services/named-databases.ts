// The databases that a command names, read before it runs. The gate needs them to know which keys a command will touch.
// Nothing is answered here: a number that is not valid counts as none, because the command will fail.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord } from '../bytes/bytes.ts';

/** The database in which the next command of a transaction runs. `count` is the number of databases. */
export function databaseAfter(
  command: Command,
  args: Arguments,
  database: number,
  count: number,
): number {
  return command.fullName === 'select' ? numberAt(args, 1, count, database) : database;
}

/** The database to which MOVE or COPY write. For all other commands it is `database`, in which they run. */
export function targetDatabase(
  { fullName }: Command,
  args: Arguments,
  database: number,
  count: number,
): number {
  if (fullName === 'move') return numberAt(args, 2, count, database);
  if (fullName !== 'copy') return database;
  let target = database;
  for (let i = 3; i + 1 < args.count; i++) {
    if (isWord(args, i, 'DB')) target = numberAt(args, ++i, count, database);
  }
  return target;
}

function numberAt(args: Arguments, i: number, count: number, otherwise: number): number {
  const number = integerOf(args, i);
  return number !== null && number >= 0 && number < count ? Number(number) : otherwise;
}
