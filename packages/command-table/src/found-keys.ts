// Hot path: where `findKeys` puts what it finds.

/** The keys of one command. To be used again for the next one: the arrays grow and are never cleared. */
export class FoundKeys {
  count = 0;
  /** The arguments that are keys, as indexes, up to `count`. */
  positions: Int32Array = new Int32Array(16);
  /** What the command does with each: the words of `KeySpec.flags`. */
  readonly flags: string[] = [];

  add(position: number, flags: string): void {
    if (this.count === this.positions.length) this.#grow();
    const { count } = this;
    this.flags[count] = flags;
    this.positions[count] = position;
    this.count = count + 1;
  }

  #grow(): void {
    const larger = new Int32Array(this.positions.length * 2);
    larger.set(this.positions);
    this.positions = larger;
  }
}
