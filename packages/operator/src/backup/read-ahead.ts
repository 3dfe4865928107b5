// Prepares the next batch of a file while the nodes work on the present one.

import type { ClusterTask } from '@slotmesh/slot-migration';

/** Iterate it once. An item must stay valid while the next one is read. An error of the source is thrown at its place in the order. */
export class ReadAhead<T> implements Iterable<T> {
  readonly #source: Iterator<T>;
  #next: IteratorResult<T> | { readonly error: unknown } | null = null;

  constructor(source: Iterable<T>) {
    this.#source = source[Symbol.iterator]();
  }

  *[Symbol.iterator](): Generator<T> {
    try {
      for (;;) {
        const next = this.#read();
        this.#next = null;
        if ('error' in next) throw next.error;
        if (next.done) return;
        yield next.value;
      }
    } finally {
      this.#source.return?.();
    }
  }

  /** Runs a task, and reads the next item while its commands are in flight. */
  *during<Result>(task: ClusterTask<Result>): ClusterTask<Result> {
    const meanwhile = (): void => void this.#read();
    let step = task.next();
    while (!step.done) {
      const request = step.value;
      step = task.next(yield request.kind === 'call' ? { ...request, meanwhile } : request);
    }
    return step.value;
  }

  #read(): IteratorResult<T> | { readonly error: unknown } {
    try {
      this.#next ??= this.#source.next();
    } catch (error) {
      this.#next = { error };
    }
    return this.#next;
  }
}
