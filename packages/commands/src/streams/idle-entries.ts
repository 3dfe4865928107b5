// XREADGROUP with CLAIM, of Redis 8.4: a consumer gets the entries that have been pending for long before it gets new ones.
//
// Pending entries are ordered by id only, so each search visits all of them.

import { type Int64, StreamId, type Streams } from '@slotmesh/collections';

export interface IdleEntry {
  readonly id: StreamId;
  readonly deliveredAtMs: number;
  readonly deliveryCount: Int64;
}

export interface IdleEntries {
  /** The longest idle first. */
  readonly entries: readonly IdleEntry[];
  /** The earliest delivery among the pending entries that are not idle yet; infinite if there are none. */
  readonly nextDeliveredAtMs: number;
}

/** Up to `count` (0 = all) pending entries of the current group that were delivered at `latestMs` or before, and are still in the stream. */
export function findIdleEntries(streams: Streams, latestMs: number, count: number): IdleEntries {
  const { groups } = streams;
  const entries: IdleEntry[] = [];
  const keepOldest = (): void => {
    entries.sort((a, b) => a.deliveredAtMs - b.deliveredAtMs);
    if (count > 0 && entries.length > count) entries.length = count;
  };
  let nextDeliveredAtMs = Number.POSITIVE_INFINITY;
  /** Entries that were delivered from this time on cannot be among the oldest. */
  let cutoffMs = Number.POSITIVE_INFINITY;
  for (let more = groups.seekPending(new StreamId()); more; more = groups.nextPending()) {
    const deliveredAtMs = Number(groups.deliveredAtMs);
    if (deliveredAtMs > latestMs) nextDeliveredAtMs = Math.min(nextDeliveredAtMs, deliveredAtMs);
    else if (deliveredAtMs < cutoffMs && streams.has(groups.pendingId)) {
      const id = new StreamId().copy(groups.pendingId);
      if (entries.push({ id, deliveredAtMs, deliveryCount: groups.deliveryCount }) !== 2 * count)
        continue;
      keepOldest();
      cutoffMs = entries[count - 1].deliveredAtMs;
    }
  }
  keepOldest();
  return { entries, nextDeliveredAtMs };
}
