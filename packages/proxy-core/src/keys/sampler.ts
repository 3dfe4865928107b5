// Hot path: per command. Chooses a few of many events, so that looking at them costs little.

/** So many events of each second are all chosen. A quiet proxy misses nothing. */
const ALL_PER_SECOND = 100;

/** Where time and chance come from. */
export interface SamplerHost {
  /** Milliseconds of any monotonic clock. */
  readonly nowMs: () => number;
  /** From 0 to below 1. */
  readonly random: () => number;
}

export class Sampler {
  /** What the last chosen event stands for: itself and those since the one before, in the unit of `amount`. */
  weight = 1;
  readonly #host: SamplerHost;
  readonly #interval: number;
  /** The distance between the last chosen event and the next one. */
  #distance = 1;
  #left = 1;
  #secondMs = 0;
  #chosenInSecond = 0;

  /** One event is chosen per `interval` on average. */
  constructor(host: SamplerHost, interval: number) {
    this.#host = host;
    this.#interval = interval;
  }

  /** Whether to look at an event. Large amounts are chosen more often, and always from twice the interval on. */
  takes(amount: number): boolean {
    this.#left -= amount;
    if (this.#left > 0) return false;
    this.#choose();
    return true;
  }

  #choose(): void {
    const nowMs = this.#host.nowMs();
    if (nowMs - this.#secondMs >= 1000) {
      this.#secondMs = nowMs;
      this.#chosenInSecond = 0;
    }
    this.weight = this.#distance;
    const isQuiet = ++this.#chosenInSecond < ALL_PER_SECOND;
    // The distances are random, because clients often repeat the same commands in the same order.
    this.#distance = isQuiet ? 1 : 1 + Math.floor(this.#host.random() * (2 * this.#interval - 1));
    this.#left = this.#distance;
  }
}
