// Hot path: what can be told from the bytes of commands before their turn; bench in bench/execute.bench.ts.
//
// A look-up in a large database waits for memory longer than it computes. So the memory of the keys of a whole batch is fetched
// together, before the first command runs.

import {
  type Command,
  CommandFlag,
  type CommandTable,
  FoundKeys,
  findKeys,
} from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';
import { isSameArgument } from '../bytes/bytes.ts';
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

  /** Sets `command` and `slot` of each command, and fetches the memory of their keys. `table` has the names that the sender uses. */
  prepare(session: Session, { commands, size }: CommandBatch, table: CommandTable): void {
    const { databases, ports } = this.#server;
    const isCluster = ports.cluster !== null;
    const database = databases[session.database];
    const fetches = database.isWorthFetching;
    for (let i = 0; i < size; i++) {
      const pending = commands[i];
      const previous = i > 0 && hasSameName(pending, commands[i - 1]) ? commands[i - 1] : null;
      const command = previous === null ? table.resolve(pending) : previous.command;
      pending.command = command;
      pending.slot = -1;
      // With too few arguments, the places of keys would be left over from earlier commands.
      if (command === null || command.keys.length === 0 || !command.accepts(pending.count))
        continue;
      const { onlyKey } = command;
      if (onlyKey > 0) {
        if (
          previous !== null &&
          previous.slot >= 0 &&
          isSameArgument(previous, onlyKey, pending, onlyKey)
        ) {
          pending.slot = previous.slot;
          continue;
        }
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

/** Whether a command is the same as the previous one, whatever its arguments are. Many pipelines repeat one command. */
function hasSameName(pending: PendingCommand, previous: PendingCommand): boolean {
  const { command } = previous;
  if (command === null || command.parent !== null || command.subcommands !== null) return false;
  return isSameArgument(previous, 0, pending, 0);
}
