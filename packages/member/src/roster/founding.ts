// Which process founds the cluster. Seeds form a graph. The founder is the smallest id of a group whose seeds all lead back into that
// group, and in which no process has a roster. A process without seeds is such a group. No timeout makes a founder: a seed that
// does not answer may belong to a cluster already.

import type { Millis } from '@slotmesh/machine';

export class Founding {
  readonly #hellos = new Map<string, { seeds: readonly string[]; untilMs: Millis }>();

  /** Notes all seeds of a process that has no roster. */
  add(id: string, seeds: readonly string[], untilMs: Millis): void {
    this.#hellos.set(id, { seeds, untilMs });
  }

  isFounder(nowMs: Millis, self: string): boolean {
    for (const [id, { untilMs }] of this.#hellos) if (untilMs < nowMs) this.#hellos.delete(id);
    return [...this.#reachedFrom(self)].every(
      (id) => id >= self && this.#hellos.has(id) && this.#reachedFrom(id).has(self),
    );
  }

  #reachedFrom(start: string): Set<string> {
    const reached = new Set([start]);
    for (const id of reached)
      for (const seed of this.#hellos.get(id)?.seeds ?? []) reached.add(seed);
    return reached;
  }
}
