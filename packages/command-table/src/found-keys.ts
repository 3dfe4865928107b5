// Hot path: where `findKeys` puts what it finds.

/** Memory for more keys is freed with the next command. */
const KEPT_POSITIONS = 64 * 1024;

/** The keys of one command. To be used again for the next one: the arrays grow and are never cleared. */
export class FoundKeys {
  count = 0;
  /** The arguments that are keys, as indexes, up to `count`. */
  positions: Int32Array = new Int32Array(16);
  /** Keys that follow each other mostly have the same flags. These are the first key of each such run, and its flags. */
  readonly #runStarts: number[] = [];
  readonly #runFlags: string[] = [];
  #runCount = 0;

  /** What the command does with key number `i`: the words of `KeySpec.flags`. */
  flagsAt(i: number): string {
    let run = this.#runCount - 1;
    while (run > 0 && this.#runStarts[run] > i) run--;
    return this.#runFlags[run];
  }

  /** {@link flagsAt} of all keys, as a new array. */
  get flags(): string[] {
    return Array.from({ length: this.count }, (_, i) => this.flagsAt(i));
  }

  add(position: number, flags: string): void {
    const { count } = this;
    if (count === 0) {
      this.#runCount = 0;
      if (this.positions.length > KEPT_POSITIONS) this.positions = new Int32Array(16);
    } else if (count === this.positions.length) this.#grow();
    const runs = this.#runCount;
    if (runs === 0 || this.#runFlags[runs - 1] !== flags || this.#runStarts[runs - 1] > count) {
      this.#runStarts[runs] = count;
      this.#runFlags[runs] = flags;
      this.#runCount = runs + 1;
    }
    this.positions[count] = position;
    this.count = count + 1;
  }

  #grow(): void {
    const larger = new Int32Array(this.positions.length * 2);
    larger.set(this.positions);
    this.positions = larger;
  }
}
