// Deletes expired fields of hashes: in slices from a timer, and some when a command opens the hash. Replicas get HDEL, as from newer servers.

import type { Database } from '@slotmesh/keyspace';
import { ValueKind } from '@slotmesh/keyspace';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { ServerState } from '../../engine/server-state.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';

/** Deletes at most `limit` expired fields of a hash, and its key if none is left. Returns how many. */
export function deleteExpiredFields(
  server: ServerState,
  database: Database,
  { slot, key, nowMs, limit }: { slot: number; key: Uint8Array; nowMs: number; limit: number },
): number {
  const { keyspace, feed, propagation, keyEvents, callDepth } = server;
  const { length } = key;
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const exists = database.find(slot, key, 0, length, nowMs);
  database.touchOnFind = touchOnFind;
  if (!exists || database.foundKind !== ValueKind.hash) return 0;
  const { hashes } = keyspace.collections;
  hashes.open(database.foundCell);
  const beforeMs = hashes.nextExpiryMs;
  const removal = new CommandBuffer().begin('HDEL').bytes(key, 0, length);
  const count = hashes.removeExpired(nowMs, limit, (name) => removal.bytes(name, 0, name.length));
  const isEmpty = hashes.count === 0;
  // The timer may have been removed already.
  database.scheduleFields(slot, key, 0, length, beforeMs, 0);
  database.scheduleFields(slot, key, 0, length, 0, hashes.nextExpiryMs);
  if (isEmpty) database.delete(slot, key, 0, length, nowMs);
  if (count === 0) return 0;
  server.stats.expiredFields += count;
  const number = server.databases.indexOf(database);
  if (feed.isActive) propagation.without(number, removal, callDepth === 0);
  keyEvents.publish(number, key, 0, length, KeyEventClass.expired, 'hexpired');
  if (isEmpty) keyEvents.publish(number, key, 0, length, KeyEventClass.generic, 'del');
  keyEvents.touched(number, key, 0, length, null);
  return count;
}
