import { TIMER_MS_MAX } from '../in-process/keep-alive.ts';

/** Resolves when `work` has resolved, or after the time. `work` must not reject. */
export function waitAtMost(timeMs: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.min(timeMs, TIMER_MS_MAX));
    void work.then(() => resolve(clearTimeout(timer)));
  });
}
