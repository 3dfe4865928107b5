// How long to wait before a failed attempt is repeated: exponential growth with jitter, so that many nodes that fail together
// do not retry together.

import type { Random } from '@slotmesh/machine';

export interface BackoffOptions {
  /** Bound of the first wait, milliseconds. */
  readonly baseMs: number;
  /** Bound of every wait. */
  readonly maxMs: number;
}

export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Random;
  #failures = 0;

  constructor(random: Random, options: BackoffOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** Notes a failure; gives the wait, which lies between half of the bound and the bound. The bound doubles each time. */
  failed(): number {
    const { baseMs, maxMs } = this.#options;
    const boundMs = Math.min(maxMs, baseMs * 2 ** Math.min(this.#failures, 30));
    this.#failures++;
    const halfMs = Math.floor(boundMs / 2);
    return halfMs + this.#random.below(boundMs - halfMs + 1);
  }

  succeeded(): void {
    this.#failures = 0;
  }
}
