// A search of all states of three nodes.
//
// A state is the three local states and the set of all outputs so far. A packet stays in the set, and may arrive at any time or never.
// That covers loss, delay, repetition and reordering. A greater set disables no step and mends no violation, which allows two reductions:
//
// 1. A state is skipped if a known one has the same local states and all of its outputs.
// 2. A step that leaves its node unchanged is taken at once, because its result covers the state before it by rule 1.
//
// The third reduction is in turns.ts.

import type { Durability } from '../../src/index.ts';
import { isFact, judge } from './invariants.ts';
import { type LocalState, LocalStates, type Outputs, type Step } from './local-states.ts';
import { type Setup, startNodes } from './node.ts';
import { describeOutput } from './outputs.ts';
import { Turns } from './turns.ts';

/** A search that needs more states fails, before it fills the heap. */
const STATES_MAX = 500_000;
/** Three ids below this fit into one number. */
const LOCAL_STATES_MAX = 2 ** 17;

interface State {
  readonly locals: readonly LocalState[];
  readonly sent: Outputs;
  readonly parent: State | null;
  /** The last step of the turn that has led here. */
  readonly step: Step | null;
  readonly rank: number;
  isCovered: boolean;
}

/** Both orders are exhaustive. By `progress`, most states are covered before their visit. By `depth`, a trace has the fewest turns. */
type Order = 'progress' | 'depth';

export class Search {
  readonly #locals = new LocalStates();
  readonly #turns = new Turns(this.#locals);
  readonly #states: State[] = [];
  /** The states that wait for a visit, by their rank in the order. */
  readonly #queues: State[][] = [];
  readonly #order: Order;
  /** By the ids of their local states. */
  readonly #known = new Map<number, State[]>();
  readonly #judges = new Map<Outputs, ReturnType<typeof judge>>();

  constructor(Machine: typeof Durability, setup: Setup, order: Order) {
    this.#order = order;
    const { locals, sent } = this.#locals.start(startNodes(Machine, setup));
    this.#add(locals, sent, null, null);
  }

  /** `histories`: the different sets of facts. */
  get counts(): { states: number; localStates: number; histories: number } {
    return {
      states: this.#states.length,
      localStates: this.#locals.count,
      histories: this.#judges.size,
    };
  }

  /** Returns null if all states are safe. Otherwise returns a violation and its trace. */
  run(): string | null {
    for (let state = this.#next(); state !== undefined; state = this.#next()) {
      if (state.isCovered) continue;
      const violation = this.#check(state);
      if (violation !== undefined) return violation;
      const { locals, sent } = state;
      for (const [i, local] of locals.entries()) {
        for (const step of this.#turns.ends(local, sent)) {
          this.#add(locals.with(i, step.to), sent | step.sends, state, step);
        }
      }
      if (this.#states.length > STATES_MAX || this.#locals.count > LOCAL_STATES_MAX) {
        throw new Error(`The search is too large: ${JSON.stringify(this.counts)}`);
      }
    }
    return null;
  }

  /** Whether one run has, for each of the texts, an output whose description contains it. */
  hasReached(texts: readonly string[]): boolean {
    const all = this.#locals.list(this.#states.reduce((set, { sent }) => set | sent, 0n));
    const sets = texts.map((text) =>
      this.#locals.setOf(all.filter((one) => describeOutput(one).includes(text))),
    );
    return this.#states.some(({ sent }) => sets.every((set) => (sent & set) !== 0n));
  }

  #next(): State | undefined {
    return this.#queues.find((queue) => queue.length > 0)?.shift();
  }

  #add(locals: LocalState[], outputs: Outputs, parent: State | null, step: Step | null): void {
    const key = locals.reduce((sum, { id }) => sum * LOCAL_STATES_MAX + id, 0);
    const known = this.#known.get(key) ?? [];
    for (const { sent } of known) if ((sent & outputs) === outputs) return;
    const sent = this.#locals.withEchoes(locals, outputs);
    const rank =
      this.#order === 'depth'
        ? (parent?.rank ?? 0) + 1
        : locals.reduce((sum, { progress }) => sum + progress, 0);
    const state = { locals, sent, parent, step, rank, isCovered: false };
    const kept: State[] = [state];
    for (const other of known) {
      if ((sent & other.sent) !== other.sent) kept.push(other);
      // A state nearer to the start stays in the queue, because it gives shorter traces.
      else if (other.rank === rank) other.isCovered = true;
    }
    this.#known.set(key, kept);
    this.#states.push(state);
    while (this.#queues.length <= rank) this.#queues.push([]);
    this.#queues[rank].push(state);
  }

  /** Judges each node in every state that it can reach by quiet steps. */
  #check(state: State): string | undefined {
    const { locals, sent } = state;
    const facts = sent & this.#locals.facts;
    if (!this.#judges.has(facts)) this.#judges.set(facts, judge(this.#locals.list(facts)));
    const violationOf = this.#judges.get(facts)!;
    for (const local of locals) {
      for (const end of this.#turns.reach(local, sent).keys()) {
        const violation = violationOf(end);
        if (violation === undefined) continue;
        return [violation, ...this.#trace(state, this.#turns.path(local, end, sent))].join('\n');
      }
    }
    return undefined;
  }

  /** Of the steps that change no node, it shows only those that a later step depends on. */
  #trace(last: State, ending: readonly Step[]): string[] {
    const steps = [...ending];
    let needed = ending.reduce((set, { needs }) => set | needs, 0n);
    for (let state = last; state.parent !== null; state = state.parent) {
      const [{ locals, sent }, end] = [state.parent, state.step!];
      const start = locals.find(({ node }) => node === end.from.node)!;
      const taken = [...this.#turns.path(start, end.from, sent), end];
      this.#locals.withEchoes(state.locals, sent | end.sends, taken);
      for (const step of taken.reverse()) {
        if (step.from === step.to && (step.sends & needed) === 0n) continue;
        needed = (needed & ~step.sends) | step.needs;
        steps.unshift(step);
      }
    }
    return steps.map((step, i) => {
      const facts = this.#locals
        .list(step.sends)
        .filter((one) => isFact(one) || one.kind === 'note');
      const action = `${i + 1}. ${step.from.node.name} ${describeAction(step)}`;
      return [action, ...facts.map(describeOutput)].join('\n     => ');
    });
  }
}

function describeAction({ action, from }: Step): string {
  if (action === 'save') return 'finishes a save';
  if (action === 'event') {
    from.restore();
    return from.node.nextEvent!;
  }
  if (action.kind === 'written') return `takes a read after ${action.entry} was acknowledged`;
  return `receives ${describeOutput(action)}`;
}
