// `rdb-key-save-delay` and `key-load-delay` slow saves and loads down, so that tests can act in the middle of them. The process never
// sleeps: the work pauses between its slices until its keys have taken their time.

import type { Config } from '../config/config.ts';
import type { HostTime } from '../runtime/host.ts';

/** A pause is cut into parts, so that a changed delay and a cancellation take effect soon. */
const PAUSE_MS_MAX = 10;

/** The time per key. The directives are in microseconds, and -N stands for 1/N. */
export function keyDelayMs(config: Config, name: 'rdb-key-save-delay' | 'key-load-delay'): number {
  const value = config.number(name);
  return (value < 0 ? -1 / value : value) / 1000;
}

export class KeyPace {
  readonly #time: HostTime;
  readonly #delayMs: () => number;
  /** Keys that have taken their time, and when the last pause ended. */
  #pacedKeys = 0;
  #sinceMs: number | null = null;

  constructor(time: HostTime, delayMs: () => number) {
    this.#time = time;
    this.#delayMs = delayMs;
  }

  get isSlowed(): boolean {
    return this.#delayMs() > 0;
  }

  /** How long to pause now that `keys` are done in all; 0 to continue. To be asked again after the pause. */
  pauseMs(keys: number): number {
    const dueMs = (keys - this.#pacedKeys) * this.#delayMs();
    if (dueMs > 0) {
      const nowMs = this.#time.monotonicMs();
      this.#sinceMs ??= nowMs;
      const leftMs = this.#sinceMs + dueMs - nowMs;
      if (leftMs > 0) return Math.min(Math.ceil(leftMs), PAUSE_MS_MAX);
    }
    this.#pacedKeys = keys;
    this.#sinceMs = null;
    return 0;
  }
}
