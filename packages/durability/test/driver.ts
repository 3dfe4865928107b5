// One machine, for tests that play all other nodes.

import {
  Durability,
  type DurabilityEffect,
  type DurabilityFacts,
  type DurabilityInput,
  type DurabilityMessage,
  type ElectionFacts,
  type Register,
  type ShardRecord,
} from '../src/index.ts';
import { electionFactsOf, factsOf, memberOf, OPTIONS, recordOf, registerOf } from './fixtures.ts';

export interface DriverParts {
  /** What the node has saved. The first is of its own shard. */
  readonly records?: readonly ShardRecord[];
  readonly facts?: Partial<DurabilityFacts>;
  readonly electionFacts?: Partial<ElectionFacts>;
  readonly replicasMin?: number;
}

export class Driver {
  readonly machine: Durability;
  /** A test may replace any of the facts. */
  readonly facts: DurabilityFacts;
  readonly electionFacts: ElectionFacts;
  readonly effects: DurabilityEffect[] = [];
  nowMs = 0;
  /** While false, no save begins. */
  saves = true;

  constructor(name: string, parts: DriverParts = {}) {
    const { records = [recordOf()], replicasMin = 0 } = parts;
    this.facts = factsOf(name, { slots: () => records[0].slots, ...parts.facts });
    this.electionFacts = electionFactsOf(parts.electionFacts);
    this.machine = new Durability({
      facts: this.facts,
      electionFacts: this.electionFacts,
      options: { ...OPTIONS, replicasMin },
      saved: records.map((record) => registerOf(record)),
      nowMs: 0,
    });
    this.settle();
  }

  get record(): ShardRecord {
    return this.machine.record!;
  }

  /** The terms for which it has asked other nodes. */
  get bids(): number[] {
    return [...new Set(this.sent('ask').map(({ term }) => term))].filter((term) => term > 0);
  }

  sent<Kind extends DurabilityMessage['kind']>(kind: Kind) {
    return this.effects.flatMap((one) =>
      one.kind === 'send' && one.message.kind === kind ? { to: one.to, ...one.message } : [],
    ) as unknown as (Extract<DurabilityMessage, { kind: Kind }> & { to: string })[];
  }

  settle(): void {
    const { machine, nowMs, effects } = this;
    machine.settle(nowMs, effects);
    if (!this.saves || machine.savedRegisters === machine.registers) return;
    machine.step(nowMs, { kind: 'saving' }, effects);
    this.step({ kind: 'saved' });
  }

  step(input: DurabilityInput): void {
    this.machine.step(this.nowMs, input, this.effects);
    this.settle();
  }

  receive(from: string, message: DurabilityMessage): void {
    this.step({ kind: 'message', from, message });
  }

  learn(chosen: ShardRecord): void {
    this.receive(chosen.leader, { kind: 'tell', chosen });
  }

  answer(from: string, parts: Partial<Register> = {}): void {
    this.receive(from, { kind: 'answer', ...registerOf(this.record, parts) });
  }

  /** Each of these keepers accepts the present proposal. */
  accept(keepers: string): void {
    const accepted = this.machine.proposal;
    if (accepted === null) throw new Error('There is no proposal');
    for (const keeper of keepers) this.answer(keeper, { accepted });
  }

  ack(node: string, offset: number, term = this.record.term): void {
    this.step({ kind: 'ack', member: memberOf(node), term, offset });
  }

  lose(nodes: string, loss: 'refused' | 'silent' = 'refused'): void {
    this.electionFacts.lossOf = (node) => (nodes.includes(node) ? loss : null);
    this.settle();
  }

  /** The stream grows to this offset, and ends with a mark. */
  write(offset: number): void {
    Object.assign(this.facts, { offset: () => offset, markOffset: () => offset });
  }

  /** Ticks every 100 ms, and calls `each` after each tick. */
  wait(ms: number, each?: () => void): void {
    for (let passedMs = 0; passedMs < ms; passedMs += 100) {
      this.nowMs += 100;
      this.step({ kind: 'tick' });
      each?.();
    }
  }
}

/** The node `a`, after it has won term 2 and served for a tick. */
export function leader(parts: DriverParts = {}): Driver {
  const a = new Driver('a', parts);
  a.answer('b');
  a.answer('b', { promisedTerm: 2, promisedTo: 'a' });
  a.accept('b');
  for (const { node } of a.machine.awaited) a.ack(node, 0);
  a.wait(100);
  a.effects.length = 0;
  return a;
}
