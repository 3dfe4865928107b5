// Which names occur most often in a long stream, with a fixed number of counters: the algorithm Space-Saving of Metwally, Agrawal and
// El Abbadi.
//
// A name without a counter takes over the lowest one, with its count. So a count is never too low, and it is too high by at most what
// was taken over. A name that makes up more than 1 / `capacity` of the stream always has a counter.

/** A name, with the least and the greatest count that it can have. */
export interface HeavyHitter {
  readonly name: string;
  readonly least: number;
  readonly most: number;
}

export class HeavyHitters {
  readonly #counterOf: Map<string, number> = new Map();
  // By counter. The columns are arrays of numbers, because the lowest counter is searched for each new name.
  readonly #names: string[] = [];
  readonly #counts: Float64Array;
  /** The part of the count that may belong to other names. */
  readonly #errors: Float64Array;

  constructor(capacity: number) {
    this.#counts = new Float64Array(capacity);
    this.#errors = new Float64Array(capacity);
  }

  add(name: string, weight: number): void {
    let counter = this.#counterOf.get(name);
    if (counter === undefined) {
      counter = this.#names.length < this.#counts.length ? this.#names.length : this.#lowest();
      this.#counterOf.delete(this.#names[counter]);
      this.#counterOf.set(name, counter);
      this.#names[counter] = name;
      this.#errors[counter] = this.#counts[counter];
    }
    this.#counts[counter] += weight;
  }

  #lowest(): number {
    const counts = this.#counts;
    let lowest = 0;
    for (let i = 1; i < counts.length; i++) if (counts[i] < counts[lowest]) lowest = i;
    return lowest;
  }

  /** Multiplies all counts by a factor below 1, so that later names weigh more. */
  decay(factor: number): void {
    for (let i = 0; i < this.#names.length; i++) {
      this.#counts[i] *= factor;
      this.#errors[i] *= factor;
    }
  }

  /** The names with a counter. The one with the greatest `least` comes first. */
  top(): HeavyHitter[] {
    return this.#names
      .map((name, i) => {
        const most = this.#counts[i];
        return { name, least: most - this.#errors[i], most };
      })
      .sort((a, b) => b.least - a.least);
  }
}
