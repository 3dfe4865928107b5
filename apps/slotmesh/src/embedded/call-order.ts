// Hot path (per call). Upstash's client does not wait for its subscription, which has a connection of its own. So the calls after it
// wait here until the subscription is in force.

import { Queue } from './queue.ts';

export class CallOrder {
  /** Later calls have to wait. */
  isHeld = false;
  readonly #waiting = new Queue<() => void>();

  /** Starts `call` as soon as the calls before it have started. */
  run<T>(call: () => Promise<T>): Promise<T> {
    if (!this.isHeld) return call();
    return new Promise((resolve) => this.#waiting.push(() => resolve(call())));
  }

  /** The same, and later calls wait for its end. */
  runAlone<T>(call: () => Promise<T>): Promise<T> {
    return this.run(() => {
      this.isHeld = true;
      const result = call();
      result.then(this.#release, this.#release);
      return result;
    });
  }

  readonly #release = (): void => {
    this.isHeld = false;
    while (!this.isHeld && this.#waiting.length > 0) this.#waiting.shift()?.();
  };
}
