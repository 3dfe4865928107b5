// The parts of an import work at the same time. Each is a generator, with `yield*` where other code has `await`, so virtual time can drive them.

import { runTask } from '@slotmesh/machine/internal';

export interface Timer {
  cancel(): void;
}

export interface Time {
  monotonicMs(): number;
  after(delayMs: number, task: () => void): Timer;
}

/** It calls `resume` once, when the task may continue. */
type Wait = (resume: (value: unknown) => void, scheduler: Scheduler) => void;

/** Work that a {@link Scheduler} runs. */
export type Task<T> = Generator<Wait, T, unknown>;

export interface Running<T> {
  readonly hasEnded: boolean;
  /** Waits for the end, and throws what the task has thrown. */
  result(): Task<T>;
}

/** Runs one task at a time, up to its next wait. */
export class Scheduler {
  readonly time: Time;
  /** The first one is running. */
  readonly #steps: (() => void)[] = [];

  constructor(time: Time) {
    this.time = time;
  }

  run<T>(task: Task<T>, done: (result: T) => void, failed: (error: unknown) => void): void {
    const perform = (wait: Wait, resume: (value: unknown) => void): void =>
      wait((value) => this.#enqueue(() => resume(value)), this);
    this.#enqueue(() => runTask(task, perform, done, failed));
  }

  /** Runs a task beside the caller. */
  readonly start = <T>(task: Task<T>): Running<T> => {
    const ended = new Condition();
    let outcome: { value: T } | { error: unknown };
    const running = {
      hasEnded: false,
      *result(): Task<T> {
        if (!running.hasEnded) yield* ended.wait();
        if ('error' in outcome) throw outcome.error;
        return outcome.value;
      },
    };
    const end = (result: typeof outcome): void => {
      outcome = result;
      running.hasEnded = true;
      ended.notify();
    };
    this.run(
      task,
      (value) => end({ value }),
      (error) => end({ error }),
    );
    return running;
  };

  #enqueue(step: () => void): void {
    const steps = this.#steps;
    if (steps.push(step) > 1) return;
    for (; steps.length > 0; steps.shift()) steps[0]();
  }
}

/** Waits for a callback. */
export function* until<T>(
  wait: (resume: (value: T) => void, scheduler: Scheduler) => void,
): Task<T> {
  return (yield wait) as T;
}

/** A task whose result is known already. */
export function given<T>(value: T): Task<T> {
  return until((resume) => resume(value));
}

/** That of the calling task. */
export function scheduler(): Task<Scheduler> {
  return until((resume, own) => resume(own));
}

export function* now(): Task<number> {
  return (yield* scheduler()).time.monotonicMs();
}

/** @throws the reason of the signal */
export function* sleep(ms: number, signal?: StopSignal): Task<void> {
  const { time } = yield* scheduler();
  signal?.check();
  const over = new Condition();
  const timer = time.after(ms, () => over.notify());
  const forget = signal?.onStop(() => over.notify());
  yield* over.wait();
  timer.cancel();
  forget?.();
  signal?.check();
}

/** Tasks wait here for a change. */
export class Condition {
  readonly #waiting: (() => void)[] = [];

  wait(): Task<void> {
    return until((resume) => this.#waiting.push(resume));
  }

  notify(): void {
    for (const resume of this.#waiting.splice(0)) resume();
  }
}

/** Asks tasks to end. The first reason counts. */
export class StopSignal {
  isStopped = false;
  #reason: unknown;
  readonly #listeners = new Set<(reason: unknown) => void>();

  stop(reason: unknown): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.#reason = reason;
    for (const listener of this.#listeners) listener(reason);
  }

  /** @throws the reason */
  check(): void {
    if (this.isStopped) throw this.#reason;
  }

  /** Calls the listener at once if the signal has stopped. Returns the function that removes it. */
  onStop(listener: (reason: unknown) => void): () => void {
    if (this.isStopped) listener(this.#reason);
    else this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
