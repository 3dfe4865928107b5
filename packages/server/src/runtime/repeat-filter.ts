// Keeps events that repeat from filling the log: each is reported once a minute, or as often as its caller says.

import type { HostTime } from './host.ts';

const REPEAT_MS = 60_000;

export class RepeatFilter {
  readonly #time: HostTime;
  readonly #repeatMs: number;
  readonly #reportedMs = new Map<string, number>();

  constructor(time: HostTime, repeatMs: number = REPEAT_MS) {
    this.#repeatMs = repeatMs;
    this.#time = time;
  }

  /** Whether this event is to be reported now. */
  passes(event: string): boolean {
    const nowMs = this.#time.monotonicMs();
    for (const [known, atMs] of this.#reportedMs) {
      if (nowMs - atMs >= this.#repeatMs) this.#reportedMs.delete(known);
    }
    if (this.#reportedMs.has(event)) return false;
    this.#reportedMs.set(event, nowMs);
    return true;
  }
}
