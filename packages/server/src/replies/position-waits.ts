// The replies that wait for one source. Its changes are numbered, and each position stands for everything up to it.

/** Replies that wait. */
export interface HeldReplies {
  /** The position is on the disk. */
  release(): void;
  /** It could not be saved, so the replies would be wrong. */
  refuse(): void;
}

interface Held {
  readonly replies: HeldReplies;
  readonly position: number;
  /** The replies acknowledge a change, and do not only show the state. */
  readonly hasChanged: boolean;
}

export class PositionWaits {
  #held: Held[] = [];

  get size(): number {
    return this.#held.length;
  }

  /** Calls `release` or `refuse` of the replies once, later. */
  hold(replies: HeldReplies, position: number, hasChanged: boolean): void {
    this.#held.push({ replies, position, hasChanged });
  }

  /** Everything up to this position is on the disk. */
  saved(position: number): void {
    for (const { replies } of this.#take((one) => one.position <= position)) replies.release();
  }

  /** Nothing can be saved for now. Changes are never acknowledged then; the state is shown as it is. */
  failed(): void {
    for (const { replies, hasChanged } of this.#take(() => true)) {
      if (hasChanged) replies.refuse();
      else replies.release();
    }
  }

  #take(isMeant: (held: Held) => boolean): Held[] {
    if (this.#held.length === 0) return this.#held;
    const taken = this.#held.filter(isMeant);
    this.#held = this.#held.filter((held) => !isMeant(held));
    return taken;
  }
}
