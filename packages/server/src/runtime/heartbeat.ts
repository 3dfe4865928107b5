// The one timer behind everything that looks at the clock: the cluster's rules, replication, expiry and housekeeping. With one
// timer an idle process wakes up once and not three times. After some seconds without an event it beats less often, because
// waking up is most of what an idle cluster costs.
//
// No rule depends on the short interval. It only decides how precisely a deadline is met.

import type { Guard } from './guard.ts';
import type { HostTime, Timer } from './host.ts';

const BUSY_INTERVAL_MS = 100;
/** Beats without an event after which the node counts as idle: three seconds. */
const IDLE_AFTER_BEATS = 30;

export class Heartbeat {
  /** DEBUG PAUSE-CRON: no listener is called. */
  isPaused = false;
  /** The time between the last beat or event and the next beat. */
  intervalMs: number = BUSY_INTERVAL_MS;
  readonly #time: HostTime;
  readonly #guard: Guard;
  readonly #idleIntervalMs: () => number;
  /** Each listener with what it does, for the log. */
  readonly #listeners = new Map<() => void, string>();
  #timer: Timer | null = null;
  #beatsWithoutEvent = 0;
  #isIdle = false;

  /** `idleIntervalMs` gives the longest interval that is allowed now. */
  constructor(time: HostTime, guard: Guard, idleIntervalMs: () => number) {
    this.#time = time;
    this.#guard = guard;
    this.#idleIntervalMs = idleIntervalMs;
  }

  /** Calls `listener` at each beat. `doing` completes the sentence "Error while ...". */
  add(doing: string, listener: () => void): void {
    this.#listeners.set(listener, doing);
    if (this.#timer === null) this.#schedule();
  }

  has(listener: () => void): boolean {
    return this.#listeners.has(listener);
  }

  remove(listener: () => void): void {
    this.#listeners.delete(listener);
    if (this.#listeners.size === 0) this.stop();
  }

  /** Removes all listeners. */
  stop(): void {
    this.#listeners.clear();
    this.#timer?.cancel();
    this.#timer = null;
  }

  /** Notes an event after which the clock may matter soon: the next seconds have frequent beats. Costs next to nothing. */
  noteEvent(): void {
    this.#beatsWithoutEvent = 0;
    if (!this.#isIdle) return;
    this.#isIdle = false;
    if (this.#timer === null) return;
    this.#timer.cancel();
    this.#schedule();
  }

  #schedule(): void {
    const intervalMs = this.#isIdle ? this.#idleIntervalMs() : BUSY_INTERVAL_MS;
    this.intervalMs = Math.max(intervalMs, BUSY_INTERVAL_MS);
    this.#timer = this.#time.after(this.intervalMs, () => this.#beat());
  }

  #beat(): void {
    this.#beatsWithoutEvent++;
    this.#isIdle = this.#beatsWithoutEvent > IDLE_AFTER_BEATS;
    // Scheduled first, so that an error that ends this turn does not stop the clock.
    this.#schedule();
    if (this.isPaused) return;
    for (const [listener, doing] of this.#listeners) this.#guard.run(doing, listener);
  }
}
