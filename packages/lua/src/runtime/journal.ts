// Hot path: per assignment. Records how to undo what a call changes in values that are older than the call, such as the variables and
// tables of a library. A host that ends a slow call and starts it again undoes those changes first, so that they happen once.
//
// Each table, and each variable that an inner function assigns, has a stamp: the number of a call. A value with the number of the present
// call is new, or has been saved whole. So an assignment to such a value costs one comparison.

import { charge } from './memory.ts';

/** Keeps the number a small integer for V8. */
const CALL_MASK = 0x3fffffff;
/** Rough size of a step, for the limit of memory. */
const STEP_BYTES = 128;

export class Journal {
  /** The number of the present call. */
  call = 0;
  /** Null unless a call is being recorded. */
  #onIrreversible: (() => void) | null = null;
  #steps: (() => void)[] = [];
  readonly #changeCounts = new Map<object, number>();

  get isRecording(): boolean {
    return this.#onIrreversible !== null;
  }

  /** Records the next call. `onIrreversible` is called before a change that cannot be undone. What it throws ends the program. */
  begin(onIrreversible: () => void): void {
    this.call = (this.call + 1) & CALL_MASK;
    this.#onIrreversible = onIrreversible;
  }

  /** Ends the recording, and keeps the changes. */
  end(): void {
    this.#onIrreversible = null;
    if (this.#steps.length > 0) this.#steps = [];
    if (this.#changeCounts.size > 0) this.#changeCounts.clear();
  }

  /** Ends the recording, and undoes the changes. */
  undo(): void {
    const steps = this.#steps;
    this.end();
    for (let i = steps.length - 1; i >= 0; i--) steps[i]!();
  }

  /** Adds the step that undoes the next change. */
  add(step: () => void): void {
    charge(STEP_BYTES);
    this.#steps.push(step);
  }

  /** Counts a change of a table, and returns how many the present call has made. */
  countChange(table: object): number {
    const count = (this.#changeCounts.get(table) ?? 0) + 1;
    this.#changeCounts.set(table, count);
    return count;
  }

  /** Saves a variable with an old stamp before it is assigned. Returns its new stamp. */
  saveVariable<T>(value: T, restore: (value: T) => void): number {
    if (this.isRecording) this.add(() => restore(value));
    return this.call;
  }

  /** To be called before an old value changes that cannot be saved. */
  noteIrreversible(): void {
    this.#onIrreversible?.();
  }
}

/** Only one program runs at a time, so all states share it. */
export const journal: Journal = new Journal();
