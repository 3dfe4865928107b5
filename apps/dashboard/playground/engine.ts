// The page's end of a worker. A command that never ends blocks only the worker, which is then terminated.

import { WORKER_FILE } from './files.ts';
import type { Answer, Request } from './worker.ts';

/** How long a worker may take for one request. */
const ANSWER_MS_MAX = 15_000;
const ENDLESS = `One command has kept the cluster busy for ${ANSWER_MS_MAX / 1000} seconds, so the cluster was stopped. Work takes no virtual time here, so SCRIPT KILL cannot end an endless script.`;

export class Engine {
  readonly #worker = new Worker(WORKER_FILE, { type: 'module' });
  readonly #waiting: ((answer: Answer) => void)[] = [];
  #watchdog = 0;
  /** The first answer includes the download of the worker, which has no limit. */
  #hasAnswered = false;
  #end: Answer | null = null;

  constructor() {
    this.#worker.onmessage = ({ data }: MessageEvent<Answer>) => {
      if (data.kind === 'error') return this.stop(data.message);
      this.#hasAnswered = true;
      this.#waiting.shift()?.(data);
      return this.#watch();
    };
    this.#worker.onerror = () => this.stop('The browser could not load or run the nodes.');
  }

  /** Never rejects. After an error every answer is that error. */
  ask(request: Request): Promise<Answer> {
    if (this.#end !== null) return Promise.resolve(this.#end);
    this.#worker.postMessage(request);
    return new Promise((resolve) => {
      if (this.#waiting.push(resolve) === 1) this.#watch();
    });
  }

  stop(message: string): void {
    this.#end ??= { kind: 'error', message };
    this.#worker.terminate();
    clearTimeout(this.#watchdog);
    for (const resolve of this.#waiting.splice(0)) resolve(this.#end);
  }

  #watch(): void {
    clearTimeout(this.#watchdog);
    if (this.#waiting.length === 0 || !this.#hasAnswered) return;
    this.#watchdog = window.setTimeout(() => this.stop(ENDLESS), ANSWER_MS_MAX);
  }
}
