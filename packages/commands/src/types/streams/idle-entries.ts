// XREADGROUP with CLAIM, of Redis 8.4: a consumer gets the entries that have been pending for long before it gets new ones.
//
// Pending entries are ordered by id only, so each search visits all of them.

import { StreamId, type Streams } from '@slotmesh/collections';
import { sortedIndexes } from '@slotmesh/collections/internal';
import { NumberList } from '../../data/results/number-list.ts';

const ID_WORDS = 4;
const WORDS = new Int32Array(ID_WORDS);

/** Ids of pending entries with the times of their last delivery, outside of the JavaScript heap. */
export class IdleEntries {
  readonly #times = new NumberList();
  readonly #idWords = new NumberList();

  get length(): number {
    return this.#times.length;
  }

  add(id: StreamId, deliveredAtMs: number): void {
    id.writeWords(WORDS, 0);
    for (const word of WORDS) this.#idWords.push(word);
    this.#times.push(deliveredAtMs);
  }

  /** Sets `id` to that of entry `i`, and returns when the entry was delivered. */
  read(i: number, id: StreamId): number {
    for (let k = 0; k < ID_WORDS; k++) WORDS[k] = this.#idWords.at(i * ID_WORDS + k);
    id.readWords(WORDS, 0);
    return this.#times.at(i);
  }

  /** The `count` (0 = all) entries that have been idle for longest, in that order. */
  oldest(count: number): IdleEntries {
    const times = this.#times;
    const order = sortedIndexes(times.length, (i, j) => times.at(i) - times.at(j));
    const oldest = new IdleEntries();
    const id = new StreamId();
    for (const i of count > 0 ? order.subarray(0, count) : order) {
      const deliveredAtMs = this.read(i, id);
      oldest.add(id, deliveredAtMs);
    }
    return oldest;
  }
}

export interface IdleSearch {
  /** The longest idle first. */
  readonly entries: IdleEntries;
  /** The earliest delivery among the pending entries that are not idle yet; infinite if there are none. */
  readonly nextDeliveredAtMs: number;
}

/** Up to `count` (0 = all) pending entries of the current group that were delivered at `latestMs` or before, and are still in the stream. */
export function findIdleEntries(streams: Streams, latestMs: number, count: number): IdleSearch {
  const { groups } = streams;
  let entries = new IdleEntries();
  let nextDeliveredAtMs = Number.POSITIVE_INFINITY;
  /** Entries that were delivered from this time on cannot be among the oldest. */
  let cutoffMs = Number.POSITIVE_INFINITY;
  for (let more = groups.seekPending(new StreamId()); more; more = groups.nextPending()) {
    const deliveredAtMs = Number(groups.deliveredAtMs);
    if (deliveredAtMs > latestMs) nextDeliveredAtMs = Math.min(nextDeliveredAtMs, deliveredAtMs);
    else if (deliveredAtMs < cutoffMs && streams.has(groups.pendingId)) {
      entries.add(groups.pendingId, deliveredAtMs);
      if (entries.length !== 2 * count) continue;
      entries = entries.oldest(count);
      cutoffMs = entries.read(count - 1, new StreamId());
    }
  }
  return { entries: entries.oldest(count), nextDeliveredAtMs };
}
