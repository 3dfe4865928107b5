// When a rewrite starts by itself, and what INFO says about past ones.

import type { Config } from '../../config/config.ts';

/** From this many failures in a row on, the pause begins at a minute and doubles. */
const FAILURES_BEFORE_BACKOFF = 3;
const RETRY_MS = 1000;
const BACKOFF_MS = 60_000;
const BACKOFF_MS_MAX = 3_600_000;
/**
 * Without a base, a primary refuses writes and a replica cannot be promoted. So the pause only limits the wasted work: it is this
 * many times as long as the failed attempt.
 */
const URGENT_BACKOFF_FACTOR = 10;
const URGENT_BACKOFF_MS_MAX = 10_000;

export class RewriteRules {
  startedCount = 0;
  failuresInRow = 0;
  lastTookS = -1;
  /** Of the running rewrite. */
  startedMs = 0;
  readonly #config: Config;
  #endedMs = 0;

  constructor(config: Config) {
    this.#config = config;
  }

  started(nowMs: number): void {
    this.startedCount++;
    this.startedMs = nowMs;
  }

  ended(nowMs: number, isOk: boolean): void {
    this.failuresInRow = isOk ? 0 : this.failuresInRow + 1;
    this.lastTookS = Math.floor((nowMs - this.startedMs) / 1000);
    this.#endedMs = nowMs;
  }

  /** Whether the pause after a failure has passed. */
  mayRetry(nowMs: number, isUrgent: boolean): boolean {
    if (this.failuresInRow === 0) return true;
    const doublings = this.failuresInRow - FAILURES_BEFORE_BACKOFF;
    const pauseMs = doublings < 0 ? RETRY_MS : BACKOFF_MS * 2 ** doublings;
    const urgentMs = Math.max(RETRY_MS, URGENT_BACKOFF_FACTOR * (this.#endedMs - this.startedMs));
    const pauseMsMax = isUrgent ? Math.min(urgentMs, URGENT_BACKOFF_MS_MAX) : BACKOFF_MS_MAX;
    return nowMs - this.#endedMs >= Math.min(pauseMs, pauseMsMax);
  }

  /** The growth in percent if it calls for a rewrite, else null. */
  dueGrowth(sizeBytes: number, baseSizeBytes: number): number | null {
    const percentage = this.#config.number('auto-aof-rewrite-percentage');
    const sizeBytesMin = this.#config.number('auto-aof-rewrite-min-size');
    const growth = Math.floor((100 * sizeBytes) / Math.max(baseSizeBytes, 1)) - 100;
    return percentage > 0 && sizeBytes > sizeBytesMin && growth >= percentage ? growth : null;
  }
}
