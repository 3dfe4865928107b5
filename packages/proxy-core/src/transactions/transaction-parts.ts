// Cuts a transaction into the parts that run one after the other. There can be a million, so each is made when it is needed.
//
// The first part has the steps up to the first one in another slot, and all steps of the lead slot. Of the other steps, neighbours in
// one slot form a part. A step without keys joins the part that precedes it, or else the one that follows.

import { Steps } from './steps.ts';

/** Steps that one node executes atomically. */
export interface Part {
  /** -1 if no step has a key. */
  readonly slot: number;
  readonly steps: Steps;
  /** Where its steps are in the transaction: the indexes of the first and the last of each run of neighbours. */
  readonly ranges: readonly (readonly [number, number])[];
  /** Whether no later part has its slot. */
  readonly isLastOfSlot: boolean;
}

export class TransactionParts {
  readonly #steps: Steps;
  readonly #leadSlot: number | null;
  readonly #firstSlot: number;
  /** The first step of the second part; the number of steps if there is none. */
  readonly #secondAt: number;
  /** For each slot of the later parts, the index of its last step. */
  readonly #lastSteps: Map<number, number> = new Map();

  /** `leadSlot` is the watched slot whose steps run first, or null. */
  constructor(steps: Steps, leadSlot: number | null) {
    this.#steps = steps;
    this.#leadSlot = leadSlot;
    let slot = leadSlot ?? -1;
    let at = 0;
    for (; at < steps.count; at++) {
      if (slot < 0) slot = steps.slotOf(at);
      if (steps.slotOf(at) >= 0 && steps.slotOf(at) !== slot) break;
    }
    this.#firstSlot = slot;
    this.#secondAt = at;
    for (; at < steps.count; at++) {
      if (steps.slotOf(at) >= 0 && !this.isInFirst(at)) this.#lastSteps.set(steps.slotOf(at), at);
    }
  }

  get isSingle(): boolean {
    return this.#secondAt === this.#steps.count;
  }

  /** The slots of all parts, that of the first part first. It may occur twice. */
  get slots(): number[] {
    return [this.#firstSlot, ...this.#lastSteps.keys()];
  }

  /** Whether the step with this index belongs to the first part. */
  isInFirst(at: number): boolean {
    return at < this.#secondAt || this.#steps.slotOf(at) === this.#leadSlot;
  }

  *[Symbol.iterator](): Generator<Part> {
    const all = this.#steps;
    let slot = this.#firstSlot;
    let steps = new Steps();
    let ranges: [number, number][] = [];
    const add = (at: number): void => {
      steps.addFrom(all, at);
      const range = ranges.at(-1);
      if (range?.[1] === at - 1) range[1] = at;
      else ranges.push([at, at]);
    };
    for (let at = 0; at < all.count; at++) if (this.isInFirst(at)) add(at);
    for (let at = this.#secondAt; at < all.count; at++) {
      if (this.isInFirst(at)) continue;
      if (all.slotOf(at) >= 0 && all.slotOf(at) !== slot) {
        yield { slot, steps, ranges, isLastOfSlot: (this.#lastSteps.get(slot) ?? -1) < at };
        slot = all.slotOf(at);
        steps = new Steps();
        ranges = [];
      }
      add(at);
    }
    yield { slot, steps, ranges, isLastOfSlot: true };
  }
}
