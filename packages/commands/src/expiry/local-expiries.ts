// Keys that clients of a writable replica have written with an expiry. A replica leaves expiry to its primary, but the primary does not
// know these keys. So the replica deletes them itself.

import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import { type Database, type ExpiredKeys, type Keyspace, NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import type { Pause } from '../blocking/pause.ts';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { keyName, splitKeyName } from '../sessions/sessions-by-name.ts';

/** Keys that one sweep looks at. */
const SWEPT_MAX = 1000;

/** The server's parts that a sweep uses. */
interface ExpiringServer {
  readonly keyspace: Keyspace;
  readonly databases: readonly Database[];
  readonly pause: Pause;
  readonly isReplica: boolean;
  readonly activeExpire: boolean;
  readonly nowMs: number;
}

export class LocalExpiries {
  readonly #server: ExpiringServer;
  /** The slots of the keys, by {@link keyName}. The key that was looked at longest ago comes first. */
  readonly #slots = new Map<string, number>();
  readonly #found = new FoundKeys();

  constructor(server: ExpiringServer) {
    this.#server = server;
  }

  get size(): number {
    return this.#slots.size;
  }

  /** A client has run a write command on this replica. */
  written(database: number, slot: number, command: Command, args: Arguments): void {
    const found = this.#found;
    findKeys(command, args, found);
    for (const i of found.positions.subarray(0, found.count)) {
      const name = keyName(database, latin1Of(args, i));
      if (this.#expires(name, slot, 'keep')) this.#slots.set(name, slot);
    }
  }

  /** Deletes some expired keys, and forgets those that are gone or do not expire any more. To be called between commands. */
  sweep(): void {
    const { isReplica, activeExpire, pause } = this.#server;
    if (!activeExpire || pause.mode !== null) return;
    // A primary deletes all expired keys anyway.
    if (!isReplica) this.#slots.clear();
    let left = Math.min(this.size, SWEPT_MAX);
    for (const [name, slot] of this.#slots) {
      if (left-- === 0) break;
      this.#slots.delete(name);
      if (this.#expires(name, slot, 'delete')) this.#slots.set(name, slot);
    }
  }

  /** Whether the key exists and has an expiry. */
  #expires(name: string, slot: number, mode: ExpiredKeys): boolean {
    const { databases, keyspace, nowMs } = this.#server;
    const { database: number, key } = splitKeyName(name);
    const database = databases[number];
    const bytes = latin1Bytes(key);
    const { expiredKeys } = keyspace;
    const { touchOnFind } = database;
    keyspace.expiredKeys = mode;
    database.touchOnFind = false;
    const exists = database.find(slot, bytes, 0, bytes.length, nowMs);
    database.touchOnFind = touchOnFind;
    keyspace.expiredKeys = expiredKeys;
    return exists && database.foundExpireAtMs !== NO_EXPIRY;
  }
}
