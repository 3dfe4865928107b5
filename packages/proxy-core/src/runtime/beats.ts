// Hot path: per input and per reply. A coarse clock that tells a client that has waited from one that has written and closed at once.
//
// The time cannot do that: an overloaded proxy may read the end of a connection long after its last command, although both had arrived
// together. So waits are counted in beats. But after the process has been frozen, every client may have waited unseen.

import type { HostTime, Timer } from './host.ts';

const BEAT_MS = 40;
/** While no wait is counted, the beats only show that the process runs. */
const IDLE_BEAT_MS = 250;
/** Between two beats the process has read all its connections. */
const WAITED_BEATS = 2;
/** A longer time without a beat shows that the process was frozen. */
const FROZEN_MS = 1000;
/** By then the process has seen which of its clients have left while it was frozen. */
export const WAKING_MS: number = WAITED_BEATS * BEAT_MS;

export class Beats {
  readonly #time: HostTime;
  #count = 0;
  /** The beats are frequent up to this count. */
  #busyUpTo = 0;
  #wakingUpTo = 0;
  #aliveMs = Number.POSITIVE_INFINITY;
  /** Null unless the clock runs. */
  #timer: Timer | null = null;

  constructor(time: HostTime) {
    this.#time = time;
  }

  start(): void {
    this.#aliveMs = this.#time.monotonicMs();
    this.#schedule();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
    this.#aliveMs = Number.POSITIVE_INFINITY;
  }

  /** Whether the process has just been frozen, so that the input which it reads may be old. */
  isWaking(nowMs: number): boolean {
    if (nowMs - this.#aliveMs > FROZEN_MS) {
      this.#aliveMs = nowMs;
      this.#count += WAITED_BEATS;
      this.#wakingUpTo = this.#count + WAITED_BEATS;
      this.#hurry();
    }
    return this.#count < this.#wakingUpTo;
  }

  /** Returns the start of a wait, for {@link hasWaitedSince}. */
  mark(): number {
    this.#hurry();
    return this.#count < this.#wakingUpTo ? this.#count - WAITED_BEATS : this.#count;
  }

  /** False for at least 40 ms after the mark, and true after 80 ms in which the process has run. */
  hasWaitedSince(mark: number): boolean {
    return this.#count - mark >= WAITED_BEATS;
  }

  #hurry(): void {
    const isIdle = this.#count >= this.#busyUpTo;
    this.#busyUpTo = this.#count + WAITED_BEATS;
    if (!isIdle || this.#timer === null) return;
    this.#timer.cancel();
    this.#schedule();
  }

  #schedule(): void {
    const intervalMs = this.#count < this.#busyUpTo ? BEAT_MS : IDLE_BEAT_MS;
    this.#timer = this.#time.after(intervalMs, this.#beat);
  }

  readonly #beat = (): void => {
    const nowMs = this.#time.monotonicMs();
    this.isWaking(nowMs);
    this.#aliveMs = nowMs;
    this.#count++;
    this.#timer?.cancel();
    this.#schedule();
  };
}
