// Hot path (per turn with writes). Decides whether the disk is quick enough for writes in the main thread.
//
// Such a write lets its replies leave in the same turn, but nothing else runs until it returns. After a slow write, the host's thread
// takes over for a multiple of its duration. So slow writes stall a node for a tenth of its time at most, and a disk that stays
// very slow stalls it only once.

import type { HostTime } from '../../runtime/host.ts';

/** A write to the page cache takes some microseconds. */
const INLINE_MS_MAX = 2;
/** The duration of a write in the thread includes the turns that ran meanwhile. */
const THREADED_MS_MAX = 50;
const DISTRUST_FACTOR = 10;
/** About half a millisecond of copying. `AofWriter` completes the checksum of such a batch at once. */
export const INLINE_BYTES_MAX: number = 512 * 1024;

export class InlineWrites {
  readonly #time: HostTime;
  /** Null while the disk is quick. */
  #slowUntilMs: number | null = null;

  constructor(time: HostTime) {
    this.#time = time;
  }

  get areAllowed(): boolean {
    if (this.#slowUntilMs !== null && this.#time.monotonicMs() >= this.#slowUntilMs) {
      this.#slowUntilMs = null;
    }
    return this.#slowUntilMs === null;
  }

  /** To be called at the end of each write. */
  ended(startedMs: number, wasInline: boolean): void {
    const nowMs = this.#time.monotonicMs();
    const tookMs = nowMs - startedMs;
    if (tookMs <= (wasInline ? INLINE_MS_MAX : THREADED_MS_MAX)) return;
    this.#slowUntilMs = Math.max(this.#slowUntilMs ?? nowMs, nowMs + DISTRUST_FACTOR * tookMs);
  }
}
