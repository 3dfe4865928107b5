// Hot path: per input and per reply. A coarse clock that stands still while the process does.
//
// It tells a client that has waited from one that has written and closed at once. The time cannot do that: an overloaded proxy may read
// the end of a connection long after its last command, although both had arrived together.

import type { HostTime, Timer } from './host.ts';

const BEAT_MS = 40;
/** Between two beats the process has read all its connections. */
const WAITED_BEATS = 2;

export class Beats {
  readonly #time: HostTime;
  #count = 0;
  /** The beats stop at this count, so an idle proxy has no timer. */
  #lastCount = 0;
  #timer: Timer | null = null;

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** Returns the start of a wait, for {@link hasWaitedSince}. */
  mark(): number {
    this.#lastCount = this.#count + WAITED_BEATS;
    this.#timer ??= this.#time.after(BEAT_MS, this.#beat);
    return this.#count;
  }

  /** False for at least 40 ms after the mark, and true after 80 ms in which the process has run. */
  hasWaitedSince(mark: number): boolean {
    return this.#count - mark >= WAITED_BEATS;
  }

  stop(): void {
    this.#timer?.cancel();
  }

  readonly #beat = (): void => {
    this.#timer = ++this.#count < this.#lastCount ? this.#time.after(BEAT_MS, this.#beat) : null;
  };
}
