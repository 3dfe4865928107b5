// Deletes expired fields of hashes: in slices from a timer, and some when a command opens the hash. Replicas get HDEL, as from newer servers.

import { type Database, ValueKind } from '@slotmesh/keyspace';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { ElementExpiry } from '../../data/context.ts';

/** Deletes at most `limit` expired fields of a hash, and its key if none is left. Returns how many. */
export function deleteExpiredFields(
  expiry: ElementExpiry,
  database: Database,
  { slot, key, nowMs, limit }: { slot: number; key: Uint8Array; nowMs: number; limit: number },
): number {
  const { length } = key;
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const exists = database.find(slot, key, 0, length, nowMs);
  database.touchOnFind = touchOnFind;
  if (!exists || database.foundKind !== ValueKind.hash) return 0;
  const { hashes } = expiry.collections;
  hashes.open(database.foundCell);
  const beforeMs = hashes.nextExpiryMs;
  const removal = new CommandBuffer().begin('HDEL').bytes(key, 0, length);
  const count = hashes.removeExpired(nowMs, limit, (name) => removal.bytes(name, 0, name.length));
  const isEmpty = hashes.count === 0;
  // The timer may have been removed already.
  database.scheduleFields(slot, key, 0, length, beforeMs, 0);
  database.scheduleFields(slot, key, 0, length, 0, hashes.nextExpiryMs);
  if (isEmpty) database.delete(slot, key, 0, length, nowMs);
  if (count > 0)
    expiry.elementsExpired(database, key, { count, removal, event: 'hexpired', isEmpty });
  return count;
}
