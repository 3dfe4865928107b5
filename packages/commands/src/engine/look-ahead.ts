// Hot path: what can be told from the bytes of commands before their turn; bench in bench/execute.bench.ts.
//
// A look-up in a large database waits for memory longer than it computes. So the memory of the keys of a whole batch is fetched
// together, before the first command runs.

import { CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { isSameArgument } from '../bytes/bytes.ts';
import type { Session } from '../sessions/session.ts';
import type { CommandBatch, PendingCommand } from './batch.ts';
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
    const keys = this.#keys;
    const isCluster = ports.cluster !== null;
    const database = databases[session.database];
    const fetches = database.isWorthFetching;
    // The last command whose key was read, and the argument with the key.
    let latest: PendingCommand | null = null;
    let latestKey = 0;
    for (let i = 0; i < size; i++) {
      const pending = commands[i];
      const command = table.resolve(pending);
      pending.command = command;
      pending.slot = -1;
      if (command === null || command.keys.length === 0) continue;
      const { onlyKey } = command;
      const { buffer, starts, ends } = pending;
      if (onlyKey > 0 && onlyKey < pending.count) {
        if (latest !== null && isSameArgument(latest, latestKey, pending, onlyKey)) {
          pending.slot = latest.slot;
          continue;
        }
        latest = pending;
        latestKey = onlyKey;
        const slot = isCluster ? keySlotOfRange(buffer, starts[onlyKey], ends[onlyKey]) : 0;
        pending.slot = slot;
        if (fetches && size > 1) database.expect(slot, buffer, starts[onlyKey], ends[onlyKey]);
      } else if ((fetches || isCluster) && findKeys(command, pending, keys) && keys.count > 0) {
        const first = keys.positions[0];
        const slot = isCluster ? keySlotOfRange(buffer, starts[first], ends[first]) : 0;
        if (keys.count === 1) pending.slot = slot;
        const isScript = (command.flags & CommandFlag.script) !== 0;
        if (!fetches || (isScript && keys.count > SCRIPT_KEYS_MAX)) continue;
        for (let key = 0; key < keys.count; key++) {
          const at = keys.positions[key];
          database.expect(slot, buffer, starts[at], ends[at]);
        }
      }
    }
    if (fetches) database.fetchExpected();
  }
}
