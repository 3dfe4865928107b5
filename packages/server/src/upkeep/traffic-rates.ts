// Traffic per second, as INFO prints it: over the last second or so.

import type { HostTime } from '../runtime/host.ts';

/** Counts that only grow. */
export interface TrafficCounts {
  readonly inputBytes: number;
  readonly outputBytes: number;
  readonly commands: number;
  readonly replicationInputBytes: number;
  readonly replicationOutputBytes: number;
}

const NOTHING: TrafficCounts = {
  inputBytes: 0,
  outputBytes: 0,
  commands: 0,
  replicationInputBytes: 0,
  replicationOutputBytes: 0,
};

export class TrafficRates {
  /** Each count per second. */
  perSecond: TrafficCounts = NOTHING;
  readonly #time: HostTime;
  readonly #counts: () => TrafficCounts;
  #before: TrafficCounts = NOTHING;
  #beforeMs: number;

  constructor(time: HostTime, counts: () => TrafficCounts) {
    this.#time = time;
    this.#counts = counts;
    this.#beforeMs = time.monotonicMs();
  }

  /** To be called about once a second. */
  tick(): void {
    const now = this.#counts();
    const nowMs = this.#time.monotonicMs();
    const seconds = (nowMs - this.#beforeMs) / 1000;
    if (seconds <= 0) return;
    const rate = (of: keyof TrafficCounts): number =>
      Math.max(0, (now[of] - this.#before[of]) / seconds);
    this.perSecond = {
      inputBytes: rate('inputBytes'),
      outputBytes: rate('outputBytes'),
      commands: rate('commands'),
      replicationInputBytes: rate('replicationInputBytes'),
      replicationOutputBytes: rate('replicationOutputBytes'),
    };
    this.#before = now;
    this.#beforeMs = nowMs;
  }

  /** CONFIG RESETSTAT: the counts begin anew. */
  reset(): void {
    this.perSecond = NOTHING;
    this.#before = this.#counts();
    this.#beforeMs = this.#time.monotonicMs();
  }
}
