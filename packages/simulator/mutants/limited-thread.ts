// A worker thread with a time limit for each task. A mutant can cause an endless loop, and only the end of its thread stops that.

import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';

export class LimitedThread {
  readonly #start: () => Worker;
  #worker: Worker;

  constructor(start: () => Worker) {
    this.#start = start;
    this.#worker = start();
  }

  /** Takes one task at a time. Rejects if the worker throws. After that, and after a timeout, a new worker takes its place. */
  async ask<Answer>(task: object, timeoutMs: number): Promise<Answer | 'timeout'> {
    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(), timeoutMs);
    try {
      this.#worker.postMessage(task);
      const [answer] = await once(this.#worker, 'message', { signal: limit.signal });
      return answer;
    } catch (error) {
      await this.close();
      this.#worker = this.#start();
      if (limit.signal.aborted) return 'timeout';
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}
