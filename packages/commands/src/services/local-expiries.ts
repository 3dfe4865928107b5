// Keys that clients of a writable replica have written with an expiry. A replica leaves expiry to its primary, but the primary does not
// know these keys. So the replica deletes them itself.

import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { type ExpiredKeys, NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { NameQueue } from '../names/name-queue.ts';
import type { Services } from './services.ts';

/** Keys that one sweep looks at. */
const SWEPT_MAX = 1000;

export class LocalExpiries {
  readonly #server: Services;
  /** Tagged with their databases. The key that was looked at longest ago comes first. */
  readonly #keys: NameQueue;
  readonly #found = new FoundKeys();

  constructor(server: Services) {
    this.#server = server;
    this.#keys = new NameQueue(server.probe);
  }

  get size(): number {
    return this.#keys.size;
  }

  /** A client has run a write command on this replica. */
  written(database: number, command: Command, args: Arguments): void {
    const found = this.#found;
    findKeys(command, args, found);
    for (const i of found.positions.subarray(0, found.count)) {
      this.#keepIfExpiring(database, args.buffer.subarray(args.starts[i], args.ends[i]), 'keep');
    }
  }

  /** Deletes some expired keys, and forgets those that are gone or do not expire any more. To be called between commands. */
  sweep(): void {
    const { availability, pause } = this.#server;
    if (pause.mode !== null) return;
    // A primary deletes all expired keys anyway.
    if (!availability.isReplica) this.#keys.clear();
    for (let left = Math.min(this.size, SWEPT_MAX); left > 0; left--) {
      const { tag, bytes } = this.#keys.take()!;
      this.#keepIfExpiring(tag, bytes, 'delete');
    }
  }

  /** Queues the key if it exists and has an expiry. */
  #keepIfExpiring(number: number, bytes: Uint8Array, mode: ExpiredKeys): void {
    const { databases, keyspace, nowMs, ports } = this.#server;
    const database = databases[number];
    const slot = ports.cluster === null ? 0 : keySlotOfRange(bytes, 0, bytes.length);
    const { expiredKeys } = keyspace;
    const { touchOnFind } = database;
    keyspace.expiredKeys = mode;
    database.touchOnFind = false;
    const exists = database.find(slot, bytes, 0, bytes.length, nowMs);
    database.touchOnFind = touchOnFind;
    keyspace.expiredKeys = expiredKeys;
    const expires = exists && database.foundExpireAtMs !== NO_EXPIRY;
    if (expires) this.#keys.add(number, bytes, 0, bytes.length);
  }
}
