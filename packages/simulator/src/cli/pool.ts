// Runs seeds on worker threads. Results are returned in the order of the tasks, so the number of threads does not change the
// result of a search.

import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { SimulationOptions } from '../options.ts';
import type { Settings } from '../settings.ts';
import type { RunResult } from '../simulation.ts';

/** A seed to run; plain data. */
export interface SeedTask {
  readonly seed: number;
  readonly settings: Settings;
  readonly base: Partial<SimulationOptions>;
}

export interface PoolParts {
  /** The built module that a thread runs; default: the worker of this build. */
  readonly worker?: URL;
  /** Number of threads. */
  readonly jobs: number;
  readonly tasks: IterableIterator<SeedTask>;
  /** Takes a result. False ends the work. */
  readonly done: (result: RunResult, task: SeedTask) => boolean;
}

const WORKER = new URL('./worker.js', import.meta.url);

/** Each kind of run for each seed, until a time of `performance.now()`. */
export function* tasksOf(
  kinds: readonly Omit<SeedTask, 'seed'>[],
  { from, seeds, endMs = Infinity }: { from: number; seeds: number; endMs?: number },
): Generator<SeedTask> {
  for (let seed = from; seed - from < seeds; seed++) {
    for (const kind of kinds) {
      if (performance.now() >= endMs) return;
      yield { ...kind, seed };
    }
  }
}

/** One thread for each core, unless `jobs` is given; no more than there are tasks. */
export function threadsFor(tasks: number, jobs: number | undefined): number {
  return Math.min(tasks, jobs ?? availableParallelism());
}

/** Rejects if a task has wrong settings. */
export async function runPool({ worker = WORKER, jobs, tasks, done }: PoolParts): Promise<void> {
  /** Tasks in the order in which they were started, with the results that are known. */
  const queue: { readonly task: SeedTask; result: RunResult | null }[] = [];
  let isOver = false;
  const employ = async (thread: Worker): Promise<void> => {
    for (const task of tasks) {
      const entry = { task, result: null as RunResult | null };
      queue.push(entry);
      thread.postMessage(task);
      [entry.result] = await once(thread, 'message').catch(({ message }: Error) => {
        throw new Error(`seed ${task.seed}: the worker thread failed: ${message}`);
      });
      while (!isOver && queue.length > 0 && queue[0].result !== null) {
        isOver = !done(queue[0].result, queue[0].task);
        queue.shift();
      }
      if (isOver) return;
    }
  };
  // The loader of this process does not work in the threads.
  const threads = Array.from({ length: jobs }, () => new Worker(worker, { execArgv: [] }));
  try {
    await Promise.all(threads.map(employ));
  } finally {
    await Promise.all(threads.map((one) => one.terminate()));
  }
}
