// Until the proxy knows its cluster, it asks all seeds at once. The quickest one must not decide, because they may belong to two clusters.

import type { HostTime } from '../runtime/host.ts';
import { delay, type Task } from '../runtime/task.ts';

/** A silent seed delays the start this long. If it answers later for another cluster, that is logged. */
const WAIT_MS_MAX = 500;
const POLL_MS = 1;

export class FirstAnswers {
  readonly #time: HostTime;
  /** The node ids that each address has listed last. A blank or dead node lists none. */
  readonly #ids: Map<string, readonly string[]> = new Map();
  #pendingCount = 0;

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** Returns the answer of `asking` when the other seeds have answered too. */
  *collect<T extends { readonly ids: readonly string[] }>(
    address: string,
    asking: Task<T>,
  ): Task<T> {
    const untilMs = this.#time.monotonicMs() + WAIT_MS_MAX;
    let answer: T | undefined;
    this.#pendingCount++;
    try {
      answer = yield* asking;
    } finally {
      this.#pendingCount--;
      this.#ids.set(address, answer?.ids ?? []);
    }
    while (this.#pendingCount > 0 && this.#time.monotonicMs() < untilMs) yield* delay(POLL_MS);
    return answer;
  }

  /** The addresses whose cluster has none of these nodes. */
  strangersTo(ids: readonly string[]): string[] {
    if (ids.length === 0) return [];
    const own = new Set(ids);
    return [...this.#ids]
      .filter(([, others]) => others.length > 0 && !others.some((id) => own.has(id)))
      .map(([address]) => address);
  }
}
