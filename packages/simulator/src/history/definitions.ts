// What nodes have confirmed about users and libraries of functions, in runs that keep these equal.

import type { Observer, SimNode } from '../world/contract.ts';

/** A reply that says that a definition exists, or is deleted. */
export interface Confirmation {
  readonly by: SimNode;
  readonly exists: boolean;
}

export class DefinitionRecord implements Observer {
  /** Names are never created twice. Those of users begin with `u`, those of libraries with `l`. */
  readonly names: string[] = [];
  /** By name. A definition is missing here while the outcome of its deletion is unknown. */
  readonly #confirmations = new Map<string, Confirmation>();
  readonly #doomed = new Set<string>();
  /** For each name, the changes that may have created it anew on a node that lacked it. */
  readonly #doubts = new Map<string, number>();
  /** Nodes that were in no cluster at some time. What only they knew may be lost. */
  readonly #departed = new Set<SimNode>();

  created(name: string, by: SimNode): void {
    if (!this.#doomed.has(name)) this.#confirmations.set(name, { by, exists: true });
  }

  deletionSent(name: string): void {
    this.#doomed.add(name);
    if (this.#confirmations.get(name)?.exists) this.#confirmations.delete(name);
  }

  deleted(name: string, by: SimNode): void {
    this.#confirmations.set(name, { by, exists: false });
  }

  /** A change is sent (1), or has turned out to be no creation (-1). */
  doubt(name: string, by: 1 | -1): void {
    this.#doubts.set(name, (this.#doubts.get(name) ?? 0) + by);
  }

  get confirmations(): ReadonlyMap<string, Confirmation> {
    return this.#confirmations;
  }

  /** The confirmations that must hold among these nodes. */
  binding(nodes: readonly SimNode[]): [name: string, Confirmation][] {
    return [...this.#confirmations].filter(([name, { by, exists }]) => {
      return (exists || !this.#doubts.get(name)) && nodes.includes(by) && !this.#departed.has(by);
    });
  }

  /** All nodes have the definitions of this one. That decides each open case, and must hold from now on. */
  agreed(by: SimNode): void {
    const texts = by.definitions?.texts ?? new Map();
    for (const name of this.names) this.#confirmations.set(name, { by, exists: texts.has(name) });
    this.#doubts.clear();
    this.#departed.clear();
  }

  settled(node: SimNode): void {
    if (this.names.length === 0) return;
    const { topology } = node;
    if (topology.size === 1 && !topology.isVoter(topology.self)) this.#departed.add(node);
  }
}
