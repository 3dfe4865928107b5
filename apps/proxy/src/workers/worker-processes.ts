// Several workers, each in a process of its own. This process accepts the clients and gives them to the worker with the fewest, because a
// shared port would distribute them unevenly. It starts another worker when one has ended.

import type { Socket } from 'node:net';
import { addMetrics, countersOf, type ProxyReport } from '@slotmesh/proxy-core';
import type { Question } from './channel.ts';
import {
  type Arrival,
  type Setup,
  WorkerError,
  type WorkerGroup,
  type WorkerOptions,
} from './worker-group.ts';
import { WorkerProcess } from './worker-process.ts';

/** A worker that has ended is replaced after this time. The time doubles when workers end soon after their start. */
const RESTART_DELAY_MS = 100;
const RESTART_DELAY_MS_MAX = 10_000;
const STABLE_AFTER_MS = 10_000;

export class WorkerProcesses implements WorkerGroup {
  readonly #options: WorkerOptions;
  #setup: Setup;
  #port = 0;
  readonly #workers: Set<WorkerProcess> = new Set();
  /** What the workers that have ended had counted. Without it, the sums would fall. */
  #endedMetrics = '';
  #hasStarted = false;
  #isStopping = false;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#setup = { settings: options.settings, tls: options.tls };
  }

  get clientCount(): number {
    return [...this.#workers].reduce((sum, worker) => sum + worker.clientCount, 0);
  }

  async start(port: number): Promise<void> {
    this.#port = port;
    for (let i = 0; i < this.#setup.settings.workers; i++) this.#launch(RESTART_DELAY_MS);
    const problems = await Promise.all([...this.#workers].map(({ started }) => started));
    const problem = problems.find((one) => one !== null);
    if (problem !== undefined) throw new WorkerError(`a worker has ended at its start: ${problem}`);
    this.#hasStarted = true;
  }

  /** If the worker ends soon, the next one starts after `delayMs`. */
  #launch(delayMs: number): void {
    const { nodeId, log } = this.#options;
    const startedMs = performance.now();
    const worker: WorkerProcess = new WorkerProcess(
      { kind: 'start', setup: this.#setup, nodeId, port: this.#port },
      (question) => this.#answer(worker, question),
    );
    this.#workers.add(worker);
    void worker.ended.then((reason) => {
      const { clientCount, processId } = worker;
      this.#workers.delete(worker);
      for (const [socket, arrival] of worker.unsent) this.accept(arrival, socket);
      this.#endedMetrics = countersOf(addMetrics([this.#endedMetrics, worker.metrics]));
      // If it has never started, neither does the proxy.
      if (this.#isStopping || !(worker.isStarted || this.#hasStarted)) return;
      const isStable = performance.now() - startedMs > STABLE_AFTER_MS;
      const restartMs = isStable ? RESTART_DELAY_MS : delayMs;
      log.warning(
        `Worker ${processId} has ended with ${clientCount} clients (${reason}). Another one starts in ${restartMs} ms`,
      );
      const nextDelayMs = Math.min(2 * restartMs, RESTART_DELAY_MS_MAX);
      setTimeout(() => {
        if (!this.#isStopping) this.#launch(nextDelayMs);
      }, restartMs).unref();
    });
  }

  async #answer(asking: WorkerProcess, question: Question): Promise<unknown> {
    if (question.kind !== 'run') return this.clientCount;
    const others = [...this.#workers].filter((worker) => worker !== asking);
    const replies = await Promise.all(others.map((worker) => worker.run(question.command)));
    return replies.filter((reply) => reply !== null);
  }

  accept(arrival: Arrival, socket: Socket): void {
    const all = [...this.#workers];
    const started = all.filter(({ isStarted }) => isStarted);
    // A worker that is starting keeps clients waiting, but that is better than nothing.
    socket.on('error', () => undefined);
    const [worker] = (started.length > 0 ? started : all).sort(
      (a, b) => a.clientCount - b.clientCount,
    );
    if (worker === undefined) socket.destroy();
    else worker.accept(arrival, socket);
  }

  changeSetup(setup: Setup): void {
    this.#setup = setup;
    for (const worker of this.#workers) worker.send({ kind: 'changeSetup', setup });
  }

  async report(): Promise<ProxyReport> {
    const ready = await Promise.all([...this.#workers].map((worker) => worker.update()));
    const metrics = [...this.#workers].map((worker) => worker.metrics);
    return {
      metrics: addMetrics([this.#endedMetrics, ...metrics]),
      isReady: ready.includes(true),
    };
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    for (const worker of this.#workers) worker.send({ kind: 'stop' });
    await Promise.all([...this.#workers].map(({ ended }) => ended));
  }
}
