// Hot path (per batch of commands). Backpressure for clients that publish faster than another node takes the messages. Such a client's
// next commands wait, and its connection is not read. Clients that publish nothing do not notice it.

export class PublisherBrake {
  /** The commands that are running have published a message while the cluster bus was congested. */
  isPulled = false;
  #waiting: (() => void)[] = [];

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Calls `resume` once, at the next {@link release}. */
  hold(resume: () => void): void {
    this.#waiting.push(resume);
  }

  release(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resume of waiting) resume();
  }
}
