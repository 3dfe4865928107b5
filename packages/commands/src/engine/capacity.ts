// Hot path (per write): refuses a write before it could meet the fixed capacity of the keyspace, where it would stop half done.

import { CommandFlag } from '@slotmesh/command-table';
import { ArenaFullError } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import type { CommandContext } from './context.ts';

/** They need no memory, and they are the way out of a full database. */
const DELETIONS: ReadonlySet<string> = new Set(['del', 'unlink', 'flushdb', 'flushall']);

/**
 * Throws an `ArenaFullError` if the write must not run. `followsChanges`: its script or transaction has changed something.
 *
 * The reserve of the keyspace is for such writes, for the stream of the primary, and for commands like LPOP that rarely need memory.
 */
export function requireRoom(
  context: CommandContext,
  args: Arguments,
  followsChanges: boolean,
): void {
  const { command, session, server } = context;
  const bytes = args.ends[args.count - 1] - args.starts[0];
  const mayUseReserve =
    followsChanges || session.isPrimaryLink || (command.flags & CommandFlag.denyOom) === 0;
  if (server.keyspace.hasRoom?.(bytes, mayUseReserve) !== false) return;
  if (!DELETIONS.has(command.fullName)) throw new ArenaFullError();
}

/** Goes by the name, because the caller's keyspace may come from another copy of its package. */
export function isArenaFull(thrown: unknown): boolean {
  return (thrown as Error | null)?.name === 'ArenaFullError';
}
