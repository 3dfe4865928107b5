/** A beat counts for no more than this, so that a pause of the process does not look like a disk that hangs. */
const BEAT_MS_MAX = 1000;

/** For how long a file has had work to do, and has made no progress. */
export class ProgressWatch {
  stalledMs = 0;
  #position: number | null = null;
  #lookedMs = 0;

  /** To be called at each beat. `position` is how far the file has got; null if nothing waits for it. */
  look(nowMs: number, position: number | null): void {
    const isStalled = position !== null && position === this.#position;
    this.stalledMs = isStalled ? this.stalledMs + Math.min(nowMs - this.#lookedMs, BEAT_MS_MAX) : 0;
    this.#position = position;
    this.#lookedMs = nowMs;
  }
}
