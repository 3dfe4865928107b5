// Hot path: per command, while databases are emulated. The nodes know only database 0, so they cannot keep the others apart. The proxy
// refuses each command that would reach from one emulated database into another. `script-guard.ts` does that for the commands of
// scripts; a script whose text spells such a command out is refused here, before it has written anything.

import { CommandFlag } from '@slotmesh/command-table';
import { sortPatternsOf } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { ASK_SERVER, type SlotFinder } from '@slotmesh/router';
import { textAt, wordAt } from '../protocol/arguments.ts';
import { findCall, WHOLE_KEYSPACE_COMMANDS } from '../protocol/whole-keyspace.ts';
import { withPrefixHint } from '../settings/option-hint.ts';
import { databaseOfKey } from './databases.ts';

/** What a script may not call. Outside of database 0 it may not list or count keys either. */
const SWITCHING_CALLS: readonly string[] = ['flushdb', 'select', 'move', 'swapdb'];
const LISTING_CALLS: readonly string[] = WHOLE_KEYSPACE_COMMANDS.filter(
  (name) => name !== 'flushall',
);

/** The error for a command that a client in `database` may not run, or null. `args` have their prefixes, and the finder describes them. */
export function problemWithPrefixes(
  database: number,
  args: Arguments,
  finder: SlotFinder,
): string | null {
  const problem = problemOfCommand(database, args, finder) ?? problemOfKeys(database, args, finder);
  return problem === null ? null : withPrefixHint(`ERR ${problem}`);
}

function problemOfCommand(
  database: number,
  args: Arguments,
  { command }: SlotFinder,
): string | null {
  if (command === null || !command.accepts(args.count)) return null;
  switch (command.fullName) {
    case 'move':
      return 'MOVE cannot reach another database';
    case 'copy':
      return namesOtherDatabase(database, args) ? 'COPY cannot take the option DB' : null;
    case 'eval':
    case 'eval_ro':
      return problemOfScript(database, args, 1);
    case 'fcall':
    case 'fcall_ro':
      return database === 0 || textAt(args, 2) !== '0'
        ? null
        : 'a function without keys works in database 0 only';
    case 'script|load':
    case 'function|load':
      return problemOfScript(database, args, args.count - 1);
    case 'cluster|getkeysinslot':
    case 'cluster|countkeysinslot':
      return database === 0 ? null : 'this command works in database 0 only';
    default:
      return null;
  }
}

function namesOtherDatabase(database: number, args: Arguments): boolean {
  for (let i = 3; i + 1 < args.count; i++) {
    if (wordAt(args, i) === 'db' && (database !== 0 || textAt(args, ++i) !== '0')) return true;
  }
  return false;
}

function problemOfScript(database: number, args: Arguments, at: number): string | null {
  const name =
    findCall(args, at, SWITCHING_CALLS) ??
    (database === 0 ? null : findCall(args, at, LISTING_CALLS));
  return name === null ? null : `${name} in a script would reach the keys of other databases`;
}

/** In database 0 a key can be named like the stored key of another database. */
function problemOfKeys(database: number, args: Arguments, finder: SlotFinder): string | null {
  const { command, keys, slot } = finder;
  if (database !== 0 || (command?.flags ?? 0) & CommandFlag.pubsub) return null;
  // The keys of such a command are unknown, so each argument counts.
  const count = slot === ASK_SERVER ? args.count : keys.count;
  let other = 0;
  for (let i = 0; i < count; i++) {
    other ||= databaseAt(args, slot === ASK_SERVER ? i : keys.positions[i]);
  }
  for (const at of sortPatternsOf(command?.fullName ?? '', args)) other ||= databaseAt(args, at);
  return other === 0 ? null : `this name is reserved for the keys of database ${other}`;
}

function databaseAt({ buffer, starts, ends }: Arguments, i: number): number {
  return databaseOfKey(buffer, starts[i], ends[i]);
}
