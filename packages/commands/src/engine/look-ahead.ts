// Hot path: what can be told from the bytes of commands before their turn; bench in bench/execute.bench.ts.
//
// A look-up in a large database waits for memory longer than it computes. So the memory of the keys of a whole batch is fetched
// together, before the first command runs.

import { sameWords, viewOf } from '@slotmesh/arena';
import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';
import type { Session } from '../sessions/session.ts';
import type { CommandBatch, PendingCommand } from './batch.ts';
import { commonSlot } from './routing.ts';
import type { ServerState } from './server-state.ts';

/** A script with more keys mostly names the same ones in each call, and uses only some of them. */
const SCRIPT_KEYS_MAX = 4;

export class LookAhead {
  readonly #server: ServerState;
  readonly #keys = new FoundKeys();

  constructor(server: ServerState) {
    this.#server = server;
  }

  /** Sets `command` and `slot` of each command, and fetches the memory of their keys. */
  prepare(session: Session, { commands, size }: CommandBatch): void {
    const { table, databases, ports } = this.#server;
    const isCluster = ports.cluster !== null;
    const database = databases[session.database];
    const fetches = database.isWorthFetching;
    for (let i = 0; i < size; i++) {
      const pending = commands[i];
      if (i > 0 && repeats(pending, commands[i - 1])) continue;
      const command = table.resolve(pending);
      pending.command = command;
      pending.slot = -1;
      if (command === null || command.keys.length === 0) continue;
      const { onlyKey } = command;
      if (onlyKey > 0 && onlyKey < pending.count) {
        const { buffer, starts, ends } = pending;
        const slot = isCluster ? keySlotOfRange(buffer, starts[onlyKey], ends[onlyKey]) : 0;
        pending.slot = slot;
        if (fetches && size > 1) database.expect(slot, buffer, starts[onlyKey], ends[onlyKey]);
      } else if (fetches || isCluster) {
        this.#prepareKeys(pending, command, isCluster, fetches ? database : null);
      }
    }
    if (fetches) database.fetchExpected();
  }

  /** For a command that may have several keys. `database` is null if their memory is not to be fetched. */
  #prepareKeys(
    pending: PendingCommand,
    command: Command,
    isCluster: boolean,
    database: Database | null,
  ): void {
    const keys = this.#keys;
    if (!findKeys(command, pending, keys) || keys.count === 0) return;
    const slot = isCluster ? commonSlot(pending, keys) : 0;
    pending.slot = slot;
    const isScript = (command.flags & CommandFlag.script) !== 0;
    if (database === null || slot < 0 || (isScript && keys.count > SCRIPT_KEYS_MAX)) return;
    const { buffer, starts, ends } = pending;
    for (let key = 0; key < keys.count; key++) {
      const at = keys.positions[key];
      database.expect(slot, buffer, starts[at], ends[at]);
    }
  }
}

/**
 * Takes over `command` and `slot` from the previous command, if both have the same bytes from their name to the end of their only key. Many
 * pipelines work on one collection.
 */
function repeats(pending: PendingCommand, previous: PendingCommand): boolean {
  const { command, buffer } = previous;
  if (command === null || command.onlyKey !== 1 || buffer !== pending.buffer) return false;
  if (previous.count < 2 || pending.count < 2) return false;
  const start = pending.starts[0];
  const previousStart = previous.starts[0];
  const length = pending.ends[1] - start;
  if (length !== previous.ends[1] - previousStart) return false;
  // The name decides where the length line of the key begins.
  if (pending.ends[0] - start !== previous.ends[0] - previousStart) return false;
  const view = viewOf(buffer);
  if (!sameWords(view, start, view, previousStart, length)) return false;
  pending.command = command;
  pending.slot = previous.slot;
  return true;
}
