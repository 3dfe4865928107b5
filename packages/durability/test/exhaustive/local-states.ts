// The states of single nodes, and the steps between them. The machine runs only once for each pair of a state and an action.

import { type Copy, isFact } from './invariants.ts';
import { type Action, NAMES, type Name, type Node } from './node.ts';
import { isFor, type Output, senderOf } from './outputs.ts';
import { StateKeys, snapshot } from './snapshot.ts';

/** A set of outputs, with one bit for each. */
export type Outputs = bigint;

export interface Step {
  /** The output that the node receives; empty for an event or a save. */
  readonly needs: Outputs;
  readonly action: Action;
  readonly from: LocalState;
  readonly to: LocalState;
  readonly sends: Outputs;
  /** The same as positions of bits, which are faster to test. -1: it needs nothing. */
  readonly needsIndex: number;
  readonly sendsIndexes: readonly number[];
}

export interface LocalState extends Copy {
  readonly id: number;
  readonly node: Node;
  readonly progress: number;
  readonly restore: () => void;
  readonly steps: Step[];
  /** Those that only send something, such as the answer to a repeated request. */
  readonly echoes: Step[];
  /** The outputs whose steps are known; null before the first look. */
  tried: Outputs | null;
}

export class LocalStates {
  /** The outputs that the invariants judge. */
  facts: Outputs = 0n;
  readonly #keys = new StateKeys();
  readonly #states = new Map<string, LocalState>();
  readonly #indexes = new Map<string, number>();
  readonly #inboxes = { a: 0n, b: 0n, c: 0n };
  readonly #outboxes = { a: 0n, b: 0n, c: 0n };
  readonly #outputs: Output[] = [];

  get count(): number {
    return this.#states.size;
  }

  /** The first state of a search, in which the first node leads. */
  start(nodes: readonly Node[]): { locals: LocalState[]; sent: Outputs } {
    const [leader] = nodes;
    const sent = this.setOf([{ kind: 'chosen', record: leader.machine.record! }, ...leader.act()]);
    return { locals: nodes.map((node) => this.#stateOf(node)), sent };
  }

  #stateOf(node: Node): LocalState {
    const key = this.#keys.of(node);
    let state = this.#states.get(key);
    if (state === undefined) {
      const { dataId, entries, machine } = node;
      state = {
        id: this.#states.size,
        node,
        progress: node.progress,
        dataId,
        entries,
        leaderTerm: machine.isLeading ? machine.record!.term : 0,
        restore: snapshot(node),
        steps: [],
        echoes: [],
        tried: null,
      };
      this.#states.set(key, state);
    }
    return state;
  }

  /** Completes the steps of a state for all outputs in `sent`. */
  expand(state: LocalState, sent: Outputs): void {
    const { node, tried } = state;
    state.tried = (tried ?? 0n) | (sent & this.#inboxes[node.name]);
    if (state.tried === tried || node.setup.dead?.includes(node.name)) return;
    const actions: Action[] = this.list(state.tried ^ (tried ?? 0n));
    state.restore();
    if (tried === null && node.nextEvent !== undefined) actions.push('event');
    if (tried === null && node.saving !== null) actions.push('save');
    let to = state;
    for (const action of actions) {
      if (to !== state) state.restore();
      const sendsIndexes = node.act(action).map((one) => this.#indexOf(one));
      to = this.#stateOf(node);
      if (to === state && sendsIndexes.length === 0) continue;
      const needsIndex = typeof action === 'string' ? -1 : this.#outputs.indexOf(action);
      const [needs, sends] = [bitsOf(needsIndex < 0 ? [] : [needsIndex]), bitsOf(sendsIndexes)];
      const step = { needs, action, from: state, to, sends, needsIndex, sendsIndexes };
      state.steps.push(step);
      if (to === state) state.echoes.push(step);
    }
  }

  /** Takes all steps that change no node, and appends those that send something new to `taken`. */
  withEchoes(states: readonly LocalState[], outputs: Outputs, taken?: Step[]): Outputs {
    let sent = outputs;
    for (const state of states) {
      this.expand(state, sent);
      for (const step of state.echoes) {
        if ((sent & step.needs) === 0n || (sent & step.sends) === step.sends) continue;
        sent |= step.sends;
        taken?.push(step);
      }
    }
    return sent === outputs ? sent : this.withEchoes(states, sent, taken);
  }

  /** The outputs that a node can receive or send. */
  concerning(name: Name): Outputs {
    return this.#inboxes[name] | this.#outboxes[name];
  }

  setOf(outputs: readonly Output[]): Outputs {
    return bitsOf(outputs.map((one) => this.#indexOf(one)));
  }

  list(set: Outputs): Output[] {
    const has = flagsOf(set);
    return this.#outputs.filter((_, index) => has(index));
  }

  #indexOf(output: Output): number {
    const key = this.#keys.of(output);
    const known = this.#indexes.get(key);
    if (known !== undefined) return known;
    const index = this.#outputs.push(output) - 1;
    this.#indexes.set(key, index);
    const bit = bitsOf([index]);
    if (isFact(output)) this.facts |= bit;
    for (const name of NAMES) {
      if (isFor(output, name)) this.#inboxes[name] |= bit;
      if (senderOf(output) === name) this.#outboxes[name] |= bit;
    }
    return index;
  }
}

function bitsOf(indexes: readonly number[]): Outputs {
  return indexes.reduce((set, index) => set | (1n << BigInt(index)), 0n);
}

/** Tests single bits without allocating. */
export function flagsOf(set: Outputs): (index: number) => boolean {
  const digits = set.toString(2);
  return (index) => index < digits.length && digits[digits.length - 1 - index] === '1';
}
