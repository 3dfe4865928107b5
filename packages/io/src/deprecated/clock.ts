// The cluster's clock: Unix time read once, carried on by the monotonic clock. A jump of the wall clock (NTP, an operator,
// a suspended machine) does not affect the cluster's timeouts, so setting the system time never marks a node as failed.

/**
 * Where time comes from. Milliseconds, fractions allowed.
 * @deprecated Use `HostTime` of `@slotmesh/server`, which keeps the clock of the cluster.
 */
export interface TimeSource {
  /** Unix time. */
  wallMs(): number;
  /** Any origin; never decreases. */
  monotonicMs(): number;
}

/** @deprecated Use `HostTime` of `@slotmesh/server`, which keeps the clock of the cluster. */
export const systemTime: TimeSource = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
};

/** @deprecated Use `HostTime` of `@slotmesh/server`, which keeps the clock of the cluster. */
export class ClusterClock {
  readonly #source: TimeSource;
  readonly #offsetMs: number;

  constructor(source: TimeSource = systemTime) {
    this.#source = source;
    this.#offsetMs = Math.floor(source.wallMs()) - source.monotonicMs();
  }

  /** Unix time in whole milliseconds as of the start, plus what has passed since; never decreases. */
  now(): number {
    return Math.floor(this.#offsetMs + this.#source.monotonicMs());
  }
}

/**
 * Notices that this process stood still: paused, swapped out, a long collection, a command that took too long.
 * Feed it the clock before anything that relies on what was true "a moment ago".
 * @deprecated Use `HostTime` of `@slotmesh/server`, which keeps the clock of the cluster.
 */
export class StallDetector {
  readonly #thresholdMs: number;
  #lastMs: number;

  /** `thresholdMs`: the longest gap between two looks that is still normal. */
  constructor(nowMs: number, thresholdMs: number) {
    this.#lastMs = nowMs;
    this.#thresholdMs = thresholdMs;
  }

  /** How long the process stood still before this look, in milliseconds; 0 if the gap was a normal one. */
  observe(nowMs: number): number {
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    return gapMs > this.#thresholdMs ? gapMs : 0;
  }
}
