// Work that waits for nodes or timers, written as generators for `runTask`.
//
// A task does nothing until it is started, by `startTask` or by `yield*` in another task. After a wait it resumes at the end of the turn,
// never inside the callback that ended the wait. So a task can always call the router, which must not be re-entered.

import { runTask } from '@slotmesh/machine/internal';
import type { Turn } from './turn.ts';

/** Work with a result of type `T`. */
export type Task<T> = Generator<Wait, T, unknown>;

/** Begins something, and later calls `resume` with its result or `fail` with an error. Only the first call counts. */
type Wait<T = unknown> = (
  resume: (value: T) => void,
  fail: (error: unknown) => void,
  turn: Turn,
) => void;

/** Runs a task up to its first wait. `done` gets its result, at once if it never waits. Without `failed`, its error is thrown. */
export function startTask<T>(
  turn: Turn,
  task: Task<T>,
  done: (result: T) => void = () => undefined,
  failed: (error: unknown) => void = rethrow,
): void {
  const begin = (wait: Wait, resume: (value: unknown) => void, fail: typeof failed): void => {
    let isOver = false;
    const later = (end: typeof resume) => (outcome: unknown) => {
      if (!isOver) turn.defer(() => end(outcome));
      isOver = true;
    };
    try {
      wait(later(resume), later(fail), turn);
    } catch (error) {
      later(fail)(error);
    }
  };
  runTask(task, begin, done, failed);
}

function rethrow(error: unknown): never {
  throw error;
}

/** Makes a task of a function with a callback. */
export function* waitFor<T>(begin: Wait<T>): Task<T> {
  return (yield begin) as T;
}

/** Waits for this long. */
export function delay(delayMs: number): Task<void> {
  return waitFor((resume, _fail, { time }) => time.after(delayMs, resume));
}

/** Runs tasks side by side. Returns their results in the same order, or throws the first error. */
export function all<T>(tasks: readonly Task<T>[]): Task<T[]> {
  return waitFor((resume, fail, turn) => {
    const results = new Array<T>(tasks.length);
    let missing = tasks.length;
    if (missing === 0) resume(results);
    for (const [i, task] of tasks.entries()) {
      const done = (result: T): void => {
        results[i] = result;
        if (--missing === 0) resume(results);
      };
      startTask(turn, task, done, fail);
    }
  });
}
