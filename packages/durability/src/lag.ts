/** For how long an offset has stayed below a mark. It counts ticks, so a pause of this process makes no other node late. */
export class Lag {
  ms = 0;
  #target: number;

  constructor(markOffset: number) {
    this.#target = markOffset;
  }

  /** Returns whether `offset` has reached the mark. The newest mark is the target then. */
  tick(offset: number, markOffset: number, elapsedMs: number): boolean {
    const hasReached = offset >= this.#target;
    this.ms = hasReached ? 0 : this.ms + elapsedMs;
    if (hasReached) this.#target = markOffset;
    return hasReached;
  }
}
