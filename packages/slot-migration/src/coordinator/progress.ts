// Counts what a migration has done and what is left.

/** How far a migration is. */
export interface MigrationProgress {
  readonly slotsDone: number;
  readonly slotsLeft: number;
  /** Keys that have moved. */
  readonly keysDone: number;
  /** Keys that still have to move. An estimate, because clients add and delete keys. */
  readonly keysLeft: number;
  /** Keys that the targets have evicted meanwhile, moved ones or their own. Counted at the end, and missing if there are none. */
  readonly keysEvicted?: number;
  readonly elapsedMs: number;
  /** The average since the start. */
  readonly keysPerSecond: number;
  /** An error that may pass, while the coordinator tries again. Null otherwise. */
  readonly problem: string | null;
}

interface SlotGroup {
  readonly slots: Iterable<number>;
  readonly keys: number;
  readonly isDone: boolean;
}

export class ProgressMeter {
  keysEvicted = 0;
  /** The keys in each slot that is not done. */
  readonly #left = new Map<number, number>();
  readonly #clock: { readonly nowMs: number };
  readonly #report: (progress: MigrationProgress) => void;
  #startMs: number | null = null;
  #slotsDone = 0;
  #keysDone = 0;
  #keysLeft = 0;
  /** Keys that the running atomic migration has copied. They have moved only if it succeeds. */
  #keysCopied = 0;
  #problem: string | null = null;

  constructor(clock: { readonly nowMs: number }, report: (progress: MigrationProgress) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  get progress(): MigrationProgress {
    const elapsedMs = this.#clock.nowMs - (this.#startMs ?? this.#clock.nowMs);
    const copied = Math.min(this.#keysCopied, this.#keysLeft);
    const keysDone = this.#keysDone + copied;
    return {
      slotsDone: this.#slotsDone,
      slotsLeft: this.#left.size,
      keysDone,
      keysLeft: this.#keysLeft - copied,
      ...(this.keysEvicted > 0 && { keysEvicted: this.keysEvicted }),
      elapsedMs,
      keysPerSecond: elapsedMs === 0 ? 0 : (1000 * keysDone) / elapsedMs,
      problem: this.#problem,
    };
  }

  /** Adds slots that have to move, with the number of their keys. */
  expect(keys: ReadonlyMap<number, number>): void {
    this.#startMs ??= this.#clock.nowMs;
    for (const [slot, count] of keys) this.#setLeft(slot, count);
  }

  /** Begins to count anew, for work whose keys are known only per group of slots. */
  restart(groups: readonly SlotGroup[]): void {
    this.#left.clear();
    this.#slotsDone = this.#keysDone = this.#keysLeft = this.#keysCopied = 0;
    for (const { slots, keys } of groups) {
      this.expect(new Map([...slots].map((slot, i) => [slot, i === 0 ? keys : 0])));
    }
    for (const { slots, isDone } of groups) if (isDone) this.slotsMovedWithKeys(slots);
  }

  keysMoved(slot: number, count: number): void {
    this.#keysDone += count;
    const left = this.#left.get(slot);
    if (left !== undefined) this.#setLeft(slot, Math.max(0, left - count));
    this.#changed(null);
  }

  keysCopied(count: number): void {
    this.#keysCopied = count;
    this.#changed(null);
  }

  forgetCopies(): void {
    this.#keysCopied = 0;
  }

  /** Slots have moved as a whole, with the keys that were expected. */
  slotsMovedWithKeys(slots: Iterable<number>): void {
    for (const slot of slots) this.#keysDone += this.#left.get(slot) ?? 0;
    this.slotsMoved(slots);
  }

  slotsMoved(slots: Iterable<number>): void {
    for (const slot of slots) {
      if (!this.#left.has(slot)) continue;
      this.#setLeft(slot, 0);
      this.#left.delete(slot);
      this.#slotsDone++;
    }
    this.#changed(null);
  }

  failed(problem: string): void {
    this.#startMs ??= this.#clock.nowMs;
    this.#changed(problem);
  }

  #setLeft(slot: number, count: number): void {
    this.#keysLeft += count - (this.#left.get(slot) ?? 0);
    this.#left.set(slot, count);
  }

  #changed(problem: string | null): void {
    this.#problem = problem;
    this.#report(this.progress);
  }
}
