// Keeps events that repeat from filling the log: each is reported once a minute.

import type { HostTime } from './host.ts';

const REPEAT_MS = 60_000;

export class RepeatFilter {
  readonly #time: HostTime;
  readonly #reportedMs = new Map<string, number>();

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** Whether this event is to be reported now. */
  passes(event: string): boolean {
    const nowMs = this.#time.monotonicMs();
    for (const [known, atMs] of this.#reportedMs) {
      if (nowMs - atMs >= REPEAT_MS) this.#reportedMs.delete(known);
    }
    if (this.#reportedMs.has(event)) return false;
    this.#reportedMs.set(event, nowMs);
    return true;
  }
}
