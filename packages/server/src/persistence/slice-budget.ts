// The share of the time that a rewrite or a background save may take. Without clients it takes all. But commands that arrive during a slice
// wait for its end, and a thread that never sleeps loses its precedence with the OS. So while commands arrive, each slice is followed by
// a pause in proportion to the latency that it has added.

import type { HostTime } from '../runtime/host.ts';

/** The work keeps a third of the time, so it ends under any load. */
const PAUSE_FACTOR = 2;
/** Timers have no shorter delay. */
const PAUSE_MS_MIN = 1;
/** A longer slice was interrupted by the OS or the garbage collector. */
const PAUSE_MS_MAX = 10;

export class SliceBudget {
  readonly #time: HostTime;
  readonly #commandCount: () => number;
  #seenCount: number;
  #startedMs = 0;
  #owedMs = 0;

  /** `commandCount`: how many commands the server has run. */
  constructor(time: HostTime, commandCount: () => number) {
    this.#time = time;
    this.#commandCount = commandCount;
    this.#seenCount = commandCount();
  }

  begin(): void {
    this.#startedMs = this.#time.monotonicMs();
  }

  /** Returns how long to pause before the next slice. */
  end(): number {
    this.#owedMs += PAUSE_FACTOR * (this.#time.monotonicMs() - this.#startedMs);
    if (this.#owedMs < PAUSE_MS_MIN) return 0;
    const pauseMs = Math.min(Math.floor(this.#owedMs), PAUSE_MS_MAX);
    const seenCount = this.#seenCount;
    this.#owedMs = 0;
    this.#seenCount = this.#commandCount();
    return this.#seenCount === seenCount ? 0 : pauseMs;
  }
}
