import { performance } from 'node:perf_hooks';
import { acceptPriority, processCpuMs } from './accept-priority.ts';

/** A timer of Node.js with a longer delay, above 24.8 days, fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** The clocks of this machine, and the timers of the event loop: the `time` of a host. */
export class NodeTime {
  readonly #keepsAlive: boolean;

  /** `keepsAlive`: whether timers keep the process running. */
  constructor(keepsAlive = true) {
    this.#keepsAlive = keepsAlive;
  }

  wallMs(): number {
    return Date.now();
  }

  monotonicMs(): number {
    return performance.now();
  }

  cpuMs(): number {
    return processCpuMs();
  }

  soon(task: () => void): void {
    if (!acceptPriority.delays(task)) setImmediate(task);
  }

  after(delayMs: number, task: () => void): { cancel(): void } {
    let timer: NodeJS.Timeout;
    const wait = (leftMs: number): void => {
      const next = leftMs > DELAY_MS_MAX ? () => wait(leftMs - DELAY_MS_MAX) : task;
      timer = setTimeout(next, Math.min(leftMs, DELAY_MS_MAX));
      if (!this.#keepsAlive) timer.unref();
    };
    wait(delayMs);
    return { cancel: () => clearTimeout(timer) };
  }
}
