// How long ago each base was written. A wrong wall clock must not delete the history, so ages count on the monotonic clock.
//
// A base that this process has written begins at age 0. Only the dates of the files can tell how old the others were at the start.
// Those dates count only after a while, and by the lowest setting that the wall clock has had since the start.

import type { HostTime } from '../../runtime/host.ts';

/** Time enough to correct the clock of a machine that has started with a wrong one. */
const SETTLING_MS = 3_600_000;

export class BaseAges {
  readonly #time: Pick<HostTime, 'wallMs' | 'monotonicMs'>;
  /** When each base was written at the latest, on the monotonic clock. */
  #writtenMs = new Map<string, number>();
  /** The dates of the bases that were there at the start. Null before that. */
  #dates: Map<string, number> | null = null;
  /** The least value of the wall clock minus the monotonic one. */
  #offsetMs: number = Number.POSITIVE_INFINITY;
  #startMs = 0;

  constructor(time: Pick<HostTime, 'wallMs' | 'monotonicMs'>) {
    this.#time = time;
  }

  /**
   * The least age of each base; `names` has the newest first. `datesOf` gives the times at which files were modified.
   * `keptMs` shortens the wait for the wall clock. The first call must precede the first rewrite.
   */
  of(
    names: readonly string[],
    datesOf: () => ReadonlyMap<string, number>,
    keptMs: number,
  ): number[] {
    const [wallMs, nowMs] = [this.#time.wallMs(), this.#time.monotonicMs()];
    this.#offsetMs = Math.min(this.#offsetMs, wallMs - nowMs);
    this.#writtenMs = new Map(names.map((name) => [name, this.#writtenMs.get(name) ?? nowMs]));
    if (this.#dates === null)
      [this.#dates, this.#startMs] = [orderedDates(names, datesOf()), nowMs];
    if (nowMs - this.#startMs >= Math.min(SETTLING_MS, keptMs)) {
      for (const [name, dateMs] of this.#dates) {
        const writtenMs = this.#writtenMs.get(name);
        if (writtenMs !== undefined)
          this.#writtenMs.set(name, Math.min(writtenMs, dateMs - this.#offsetMs));
      }
      this.#dates.clear();
    }
    return [...this.#writtenMs.values()].map((writtenMs) => nowMs - writtenMs);
  }
}

/** A base that is dated before an older one gets no date, because one of the two clocks was wrong. */
function orderedDates(
  names: readonly string[],
  all: ReadonlyMap<string, number>,
): Map<string, number> {
  const dates = new Map<string, number>();
  let latestMs = Number.NEGATIVE_INFINITY;
  for (const name of [...names].reverse()) {
    const dateMs = all.get(name);
    if (dateMs === undefined || dateMs < latestMs) continue;
    dates.set(name, dateMs);
    latestMs = dateMs;
  }
  return dates;
}
