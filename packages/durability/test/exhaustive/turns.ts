// The reduction of equivalent orders. A step is quiet if all that it sends has been sent before.
//
// No other node can notice a quiet step, and no other node can disable it. So every run can be reordered into turns: some quiet steps
// of one node, and then a step of that node which sends something new. Only quiet steps are left at the end.

import {
  flagsOf,
  type LocalState,
  type LocalStates,
  type Outputs,
  type Step,
} from './local-states.ts';

/** The states that quiet steps lead to, the nearest first, each with the last of those steps. */
export type Reach = ReadonlyMap<LocalState, Step | null>;

interface Choices {
  readonly reach: Reach;
  /** The steps from there that send something new. */
  ends: readonly Step[];
  isPruned: boolean;
}

export class Turns {
  readonly #locals: LocalStates;
  readonly #choices = new Map<string, Choices>();

  constructor(locals: LocalStates) {
    this.#locals = locals;
  }

  reach(start: LocalState, sent: Outputs): Reach {
    return this.#choicesOf(start, sent).reach;
  }

  /** The last step of each turn. A turn is left out if another one sends as much, and can reach its state by quiet steps afterwards. */
  ends(start: LocalState, sent: Outputs): readonly Step[] {
    const choices = this.#choicesOf(start, sent);
    if (choices.isPruned) return choices.ends;
    const kept: { step: Step; after: Outputs; reach: Reach }[] = [];
    for (const step of choices.ends) {
      const { to, sends } = step;
      if (kept.some(({ after, reach }) => reach.has(to) && (after & sends) === sends)) continue;
      const after = this.#locals.withEchoes([to], sent | sends);
      kept.push({ step, after, reach: this.reach(to, after) });
    }
    choices.ends = kept.map(({ step }) => step);
    choices.isPruned = true;
    return choices.ends;
  }

  /** The quiet steps from `start` to `end`. */
  path(start: LocalState, end: LocalState, sent: Outputs): Step[] {
    const step = this.reach(start, sent).get(end);
    return step ? [...this.path(start, step.from, sent), step] : [];
  }

  #choicesOf(start: LocalState, all: Outputs): Choices {
    const sent = all & this.#locals.concerning(start.node.name);
    const key = `${start.id} ${sent.toString(32)}`;
    const known = this.#choices.get(key);
    if (known !== undefined) return known;
    const has = flagsOf(sent);
    const reach = new Map<LocalState, Step | null>([[start, null]]);
    const ends: Step[] = [];
    for (const state of reach.keys()) {
      this.#locals.expand(state, sent);
      for (const step of state.steps) {
        if (step.needsIndex >= 0 && !has(step.needsIndex)) continue;
        if (!step.sendsIndexes.every(has)) ends.push(step);
        else if (!reach.has(step.to)) reach.set(step.to, step);
      }
    }
    const choices = { reach, ends, isPruned: false };
    this.#choices.set(key, choices);
    return choices;
  }
}
