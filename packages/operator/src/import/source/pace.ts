// How much the tool asks of one primary of the source at a time. Replies take the source's memory, and making them takes its time.

import type { Info } from '@slotmesh/resp/internal';

/** A server makes this much in a few milliseconds. */
const BYTES_MAX = 256 * 1024;
/** This fits into the buffer that every connection has anyway. */
const BYTES_MIN = 8 * 1024;
/** A reply is in the server's memory more than once, and its clients need room too. */
const ROOM_SHARE = 1 / 8;
/** Smaller calls would not relieve a busy server, and only add round trips. */
const BUSY_BYTES = 64 * 1024;
/** More show a cache that is always full. Fewer may come from the tool's own first connection. */
const CACHE_EVICTIONS = 10_000;
/** A cache never has room, and makes it by evicting. One large value may cost this share of its keys. */
const CACHE_SHARE = 1 / 16;
/** Of the newest reply in the usual time. */
const NEWEST_WEIGHT = 1 / 8;
/** A reply that takes this much longer than twice the usual time shows a busy server. Distance and steady load do not. */
const SLOW_MS = 8;
const PAUSE_MS_MAX = 100;

/** The bytes that a server can take before it evicts keys or refuses writes. */
export function roomOf(info: Info): number {
  const number = (name: string) => Number(info.get(name) ?? 0);
  if (number('maxmemory') === 0) return Number.POSITIVE_INFINITY;
  return Math.max(
    0,
    number('maxmemory') - number('used_memory') + number('mem_not_counted_for_evict'),
  );
}

/** Whether a server evicts keys in its ordinary work. */
export function hasEvictedMany(stats: Info): boolean {
  return Number(stats.get('evicted_keys')) > CACHE_EVICTIONS;
}

function usableBytes(memory: Info, stats: Info): number {
  const isCache = memory.get('maxmemory_policy') !== 'noeviction' && hasEvictedMany(stats);
  if (!isCache) return roomOf(memory);
  const evictable = Number(memory.get('maxmemory') ?? 0) * CACHE_SHARE;
  return Math.max(roomOf(memory), evictable, BYTES_MAX / ROOM_SHARE);
}

export class Pace {
  #room: number;
  #usualMs: number | null = null;
  #timelyBytes = BUSY_BYTES;

  constructor(info: Info) {
    this.#room = usableBytes(info, info);
  }

  /** For the commands and replies of one call. */
  get bytes(): number {
    return Math.min(this.#timelyBytes, this.valueBytesMax);
  }

  /** A larger value is read in pieces. */
  get valueBytesMax(): number {
    return Math.max(BYTES_MIN, Math.min(BYTES_MAX, this.#room * ROOM_SHARE));
  }

  /** For a value that has to be read as a whole. */
  hasRoomFor(bytes: number): boolean {
    return bytes <= Math.max(2 * BYTES_MIN, this.#room / 2);
  }

  /** Takes the server's INFO MEMORY and INFO STATS after a call, and returns how long to leave it alone. */
  answered(memory: Info, stats: Info, tookMs: number): number {
    this.#room = usableBytes(memory, stats);
    this.#usualMs ??= tookMs;
    const busyMs = tookMs - 2 * this.#usualMs;
    this.#usualMs += (tookMs - this.#usualMs) * NEWEST_WEIGHT;
    const bytes = this.#timelyBytes * (busyMs > SLOW_MS ? 0.5 : 1.25);
    this.#timelyBytes = Math.max(BUSY_BYTES, Math.min(BYTES_MAX, bytes));
    return busyMs > SLOW_MS ? Math.min(busyMs, PAUSE_MS_MAX) : 0;
  }

  /** Splits items into calls. Each one is made when it is asked for, and has at least one item. */
  *batches<T>(items: readonly T[], bytesOf: (item: T) => number): Generator<T[]> {
    for (let from = 0, to = 0; from < items.length; from = to) {
      let left = this.bytes - bytesOf(items[to++]);
      for (; to < items.length && bytesOf(items[to]) <= left; to++) left -= bytesOf(items[to]);
      yield items.slice(from, to);
    }
  }
}
