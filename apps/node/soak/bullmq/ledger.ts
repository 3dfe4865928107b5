// Which jobs were added and how often each ran. The ledger is in this process, so no fault of the cluster can change it.

/** The outcome of a run, by job id. */
export interface Verdict {
  /** Acknowledged, and never run. */
  readonly lost: readonly string[];
  /** Run more than once. */
  readonly repeated: readonly string[];
}

export class Ledger {
  readonly #acknowledged = new Set<string>();
  readonly #runs = new Map<string, number>();
  readonly #errors = new Map<string, number>();

  get jobCount(): number {
    return this.#acknowledged.size;
  }

  /** How often each error has reached a producer or a worker. */
  get errors(): ReadonlyMap<string, number> {
    return this.#errors;
  }

  acknowledged(id: string): void {
    this.#acknowledged.add(id);
  }

  ran(id: string): void {
    this.#runs.set(id, (this.#runs.get(id) ?? 0) + 1);
  }

  /** Errors that differ only in ports, slots and ids count as one kind. */
  failed(where: string, error: unknown): void {
    const message = error instanceof Error ? error.message : String(error);
    const kind = `${where}: ${message.replaceAll(/\b[0-9a-f]{40}\b|\d+/g, 'N')}`;
    this.#errors.set(kind, (this.#errors.get(kind) ?? 0) + 1);
  }

  /** Final once the queues are empty. A job whose producer got an error may run once or never. */
  verdict(): Verdict {
    return {
      lost: [...this.#acknowledged].filter((id) => !this.#runs.has(id)),
      repeated: [...this.#runs].filter(([, count]) => count > 1).map(([id]) => id),
    };
  }
}
