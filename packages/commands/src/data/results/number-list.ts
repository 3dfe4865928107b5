// Numbers that a command gathers, outside of the JavaScript heap.

const FIRST_COUNT = 8;
/** More room than this is given up when the list is cleared. */
const KEPT_COUNT_MAX = 1024;

export class NumberList {
  length = 0;
  #numbers = new Float64Array(FIRST_COUNT);

  push(value: number): void {
    if (this.length === this.#numbers.length) {
      const larger = new Float64Array(2 * this.length);
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    this.#numbers[this.length++] = value;
  }

  at(i: number): number {
    return this.#numbers[i];
  }

  /** The first {@link length} of these are the list, until it changes. */
  get numbers(): Float64Array {
    return this.#numbers;
  }

  clear(): void {
    this.length = 0;
    if (this.#numbers.length > KEPT_COUNT_MAX) this.#numbers = new Float64Array(FIRST_COUNT);
  }

  *[Symbol.iterator](): Generator<number, void, undefined> {
    for (let i = 0; i < this.length; i++) yield this.#numbers[i];
  }
}
