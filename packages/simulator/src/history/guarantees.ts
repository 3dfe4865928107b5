// For which slots durable writes are promised. The promise begins when a leader has turned the mode on, and only an operator ends it.

import type { SimNode } from '../world/contract.ts';

export class Guarantees {
  /** Called when a node takes a step of a record's change. Faults set them. */
  readonly ambushes: Set<(node: SimNode) => void> = new Set();
  /** Nodes that only clients who read can reach. */
  readonly readOnlyNodes: Set<SimNode> = new Set();
  /** Has a client read at a primary, and another write the same key at its successor. The clients set it. */
  race: ((slot: number, primary: SimNode) => void) | null = null;
  /** By slot: the generation of the record that promises it. */
  readonly #periods = new Map<number, number>();
  /** By slot: the lowest generation of the shards that it has been in since. */
  readonly #lowest = new Map<number, number>();
  /** By slot: only a later generation than this one promises it again. */
  readonly #waived = new Map<number, number>();
  /** By slot: a generation that promises it again as soon as only one shard claims it. */
  readonly postponed: Map<number, number> = new Map();

  /** Identifies the present promise for a slot; null if there is none. */
  periodOf(slot: number): number | null {
    return this.#periods.get(slot) ?? null;
  }

  /** A leader serves the slot with a record of this generation. */
  begin(slot: number, generation: number): void {
    if (this.#periods.has(slot)) {
      this.#lowest.set(slot, Math.min(generation, this.#lowest.get(slot) ?? generation));
    } else if (generation > (this.#waived.get(slot) ?? -1)) {
      this.#periods.set(slot, generation);
      this.#lowest.set(slot, generation);
    }
  }

  /** An operator has given up the promise of this generation, and of all earlier ones. */
  waive(slot: number, generation: number): void {
    this.postponed.delete(slot);
    const period = this.#periods.get(slot) ?? -1;
    const ends = generation >= (this.#lowest.get(slot) ?? -1);
    if (ends) this.#periods.delete(slot);
    this.#waived.set(slot, Math.max(generation, ends ? period : -1, this.#waived.get(slot) ?? -1));
  }
}
