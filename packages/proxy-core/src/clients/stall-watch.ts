// Tells a client that reads its replies slowly from one that reads none.

import { repeat } from '../runtime/alarm.ts';
import type { HostTime, Timer } from '../runtime/host.ts';

const CHECK_INTERVAL_MS = 250;

export class StallWatch {
  /** For how long the client has read nothing, in steps of the interval. 0 while it is not watched. */
  stalledMs = 0;
  readonly #time: HostTime;
  readonly #onStalled: () => void;
  #checks: Timer | null = null;

  /** `onStalled` is called whenever {@link stalledMs} has grown. */
  constructor(time: HostTime, onStalled: () => void) {
    this.#time = time;
    this.#onStalled = onStalled;
  }

  /** Replies wait for the client. Does nothing if it is watched already. */
  start(): void {
    this.#checks ??= repeat(this.#time, CHECK_INTERVAL_MS, () => {
      this.stalledMs += CHECK_INTERVAL_MS;
      this.#onStalled();
    });
  }

  /** The client has read something, or has left. */
  stop(): void {
    this.#checks?.cancel();
    this.#checks = null;
    this.stalledMs = 0;
  }
}
