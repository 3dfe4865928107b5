// How much the tool asks of one primary of the source at a time. Replies take the source's memory, and making them takes its time.

import type { Info } from '@slotmesh/resp/internal';

/** A server makes this much in a few milliseconds. */
const BYTES_MAX = 256 * 1024;
/** This fits into the buffer that every connection has anyway. */
const BYTES_MIN = 8 * 1024;
/** A reply is in the server's memory more than once, and its clients need room too. */
const ROOM_SHARE = 1 / 8;
/** A reply that takes this much longer than the quickest one shows a busy server. */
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

export class Pace {
  #room: number;
  #quickestMs = Number.POSITIVE_INFINITY;
  #timelyBytes = BYTES_MIN;

  constructor(info: Info) {
    this.#room = roomOf(info);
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

  /** Takes the server's INFO MEMORY after a call, and returns how long to leave it alone. */
  answered(info: Info, tookMs: number): number {
    this.#room = roomOf(info);
    this.#quickestMs = Math.min(this.#quickestMs, tookMs);
    const busyMs = tookMs - this.#quickestMs;
    const bytes = this.#timelyBytes * (busyMs > SLOW_MS ? 0.5 : 1.25);
    this.#timelyBytes = Math.max(BYTES_MIN, Math.min(BYTES_MAX, bytes));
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
