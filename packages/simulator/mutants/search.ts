// Looks for mutants on threads that all have the same build, with all these mutants in it.

import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { MutantBuild } from './build.ts';
import { LimitedThread } from './limited-thread.ts';
import type { Mutant, ScriptedMutant, SearchedMutant } from './mutant.ts';

export interface Search {
  readonly firstSeed: number;
  readonly seedsMax: number;
}

/** How a run or a script has failed. */
export interface Finding {
  /**
   * The id of a rule; `transcript` or `condition` for what a script expects; `assert: ` with the message of an assertion in a package.
   * Null: an exception that is no check, such as a TypeError, or a run that does not end.
   */
  readonly check: string | null;
  readonly message: string;
}

const ASSERT = 'assert: ';

/** For one seed or script. A run takes seconds, but the machine may be busy. */
const RUN_MS_MAX = 180_000;
const ENDLESS: Finding = { check: null, message: `a run did not end in ${RUN_MS_MAX / 1000} s` };

/** Whether a check has found the mutant: one of those that it names, if it names any. */
export function isFound(mutant: Mutant, finding: Finding | null): boolean {
  const check = finding?.check ?? null;
  if (check === null) return false;
  if (mutant.foundBy === undefined) return true;
  return mutant.foundBy.some((name) => {
    const [, message] = name.split(ASSERT);
    return message === undefined
      ? check === name
      : check.startsWith(ASSERT) && check.includes(message);
  });
}

/** What a search came to. */
export interface Found {
  /** How many were run; the last of them failed, if any did. */
  readonly seeds: number;
  readonly finding: Finding | null;
}

/** Threads that run the simulator with one mutant at a time. */
export class MutantPool {
  readonly #build: MutantBuild;
  readonly #idle: LimitedThread[];
  readonly #waiting: ((thread: LimitedThread) => void)[] = [];

  /** The pool owns the build. */
  constructor(build: MutantBuild, threads: number) {
    this.#build = build;
    this.#idle = Array.from({ length: threads }, () => new LimitedThread(() => this.#start()));
  }

  /**
   * Runs seeds with the options of a mutant, up to the first that fails, with its bug or, as a
   * comparison, without any. A run that does not end finds no mutant, so the search continues while it has seeds.
   */
  search(mutant: SearchedMutant, search: Search, rules: 'mutated' | 'real'): Promise<Found> {
    const name = rules === 'mutated' ? mutant.name : null;
    return this.#withThread(async (thread) => {
      let seeds = 0;
      let finding: Finding | null = null;
      while ((finding === null || finding === ENDLESS) && seeds < search.seedsMax) {
        const task = { mutant: name, options: mutant.options, seed: search.firstSeed + seeds++ };
        finding = (await runOn(thread, task)) ?? finding;
      }
      return { seeds, finding };
    });
  }

  /** Plays the script of a mutant with its bug. Null if everything happens as the script says. */
  play({ name, script }: ScriptedMutant): Promise<Finding | null> {
    const text = readFileSync(new URL(`../scripts/${script}.txt`, import.meta.url), 'utf8');
    return this.#withThread((thread) => runOn(thread, { mutant: name, script: text }));
  }

  /** Ends the threads and deletes the build. All answers must have come. */
  async close(): Promise<void> {
    await Promise.all(this.#idle.map((thread) => thread.close()));
    this.#build.remove();
  }

  #start(): Worker {
    const workerData = { simulator: this.#build.index.href };
    return new Worker(new URL('./worker.mjs', import.meta.url), { workerData, execArgv: [] });
  }

  async #withThread<T>(use: (thread: LimitedThread) => Promise<T>): Promise<T> {
    const thread =
      this.#idle.pop() ?? (await new Promise<LimitedThread>((go) => this.#waiting.push(go)));
    try {
      return await use(thread);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#idle.push(thread);
      else next(thread);
    }
  }
}

async function runOn(thread: LimitedThread, task: object): Promise<Finding | null> {
  const answer = await thread.ask<Finding | null>(task, RUN_MS_MAX);
  return answer === 'timeout' ? ENDLESS : answer;
}
