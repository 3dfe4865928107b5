import type { HostTime, Timer } from './host.ts';

/** A timer that can be set again. */
export class Alarm {
  readonly #time: HostTime;
  readonly #ring: () => void;
  #timer: Timer | null = null;

  constructor(time: HostTime, ring: () => void) {
    this.#time = time;
    this.#ring = ring;
  }

  /** Calls `ring` at this time of the monotonic clock. Replaces the former time. */
  set(atMs: number): void {
    this.clear();
    this.#timer = this.#time.after(Math.max(0, atMs - this.#time.monotonicMs()), this.#ring);
  }

  clear(): void {
    this.#timer?.cancel();
  }
}

/** Runs a task again and again, until the timer is cancelled. */
export function repeat(time: HostTime, intervalMs: number, task: () => void): Timer {
  const run = (): void => {
    timer = time.after(intervalMs, run);
    task();
  };
  let timer = time.after(intervalMs, run);
  return { cancel: () => timer.cancel() };
}
