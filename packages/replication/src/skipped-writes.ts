// Hot path: per command of the stream; bench in bench/replication.bench.ts.
//
// Older servers do not know the commands for hash fields that expire. As replicas they skip such a command, with its whole
// transaction, and acknowledge it nevertheless. From then on their acknowledgements do not count, until a full synchronization.

import type { Arguments } from '@slotmesh/resp';
import { CLIENTS_MAX } from './limits.ts';
import type { Replica } from './replica.ts';
import { argumentText } from './text.ts';

/** The server writes these names in upper case. */
const FIELD_TIME_COMMANDS: ReadonlySet<string> = new Set(['HPEXPIREAT', 'HPERSIST', 'HSETEX']);
const [H, P] = [0x48, 0x50];
const HSETEX_BYTES = 6;

export class SkippedWrites {
  #hasFieldTimes = false;
  /** Older replicas that have asked for a full synchronization since the last such command. An address outlasts a reconnection. */
  readonly #synchronized = new Set<string>();

  /** A command has been appended to the stream. */
  appended(args: Arguments): void {
    const start = args.starts[0];
    if (args.buffer[start] !== H) return;
    if (args.buffer[start + 1] !== P && args.ends[0] - start !== HSETEX_BYTES) return;
    if (this.#hasFieldTimes && this.#synchronized.size === 0) return;
    if (!FIELD_TIME_COMMANDS.has(argumentText(args, 0))) return;
    this.#hasFieldTimes = true;
    this.#synchronized.clear();
  }

  /** A replica that cannot read the snapshot never comes online, so one that does has all data. */
  fullSyncBegins(replica: Replica): void {
    if (!this.mayHaveSkipped(replica) || this.#synchronized.size >= CLIENTS_MAX) return;
    this.#synchronized.add(addressOf(replica));
  }

  mayHaveSkipped(replica: Replica): boolean {
    if (!this.#hasFieldTimes || replica.isRedis8 || replica.content.format === 'valkey9') {
      return false;
    }
    return !this.#synchronized.has(addressOf(replica));
  }
}

function addressOf({ host, listeningPort }: Replica): string {
  return `${host}:${listeningPort}`;
}
