// Looks for mutants on threads that all have the same build, with all these mutants in it.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { buildMutants, type MutantBuild } from './build.ts';
import type { Mutant, ScriptedMutant, SearchedMutant } from './mutant.ts';

export interface Search {
  readonly firstSeed: number;
  readonly seedsMax: number;
}

/** How a run or a script has failed. */
export interface Finding {
  /**
   * The id of a rule; `transcript` or `condition` for what a script expects; `assert: ` with the message of an assertion in a package.
   * Null: an exception that is no check, such as a TypeError.
   */
  readonly check: string | null;
  readonly message: string;
}

const ASSERT = 'assert: ';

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
  readonly #idle: Worker[];
  readonly #waiting: ((thread: Worker) => void)[] = [];

  /** Throws MutantError where one of the mutants does not apply. */
  constructor(mutants: readonly Mutant[], threads: number) {
    this.#build = buildMutants(mutants);
    this.#idle = Array.from({ length: threads }, () => this.#start());
  }

  /**
   * Runs seeds with the options of a mutant, up to the first that fails, with its bug or, as a
   * comparison, without any.
   */
  search(mutant: SearchedMutant, search: Search, rules: 'mutated' | 'real'): Promise<Found> {
    const name = rules === 'mutated' ? mutant.name : null;
    return this.#ask({ mutant: name, options: mutant.options, ...search }) as Promise<Found>;
  }

  /** Plays the script of a mutant with its bug. Null if everything happens as the script says. */
  play({ name, script }: ScriptedMutant): Promise<Finding | null> {
    const text = readFileSync(new URL(`../scripts/${script}.txt`, import.meta.url), 'utf8');
    return this.#ask({ mutant: name, script: text }) as Promise<Finding | null>;
  }

  /** Ends the threads and deletes the build. All answers must have come. */
  async close(): Promise<void> {
    await Promise.all(this.#idle.map((thread) => thread.terminate()));
    this.#build.remove();
  }

  #start(): Worker {
    const workerData = { simulator: this.#build.index.href };
    return new Worker(new URL('./worker.mjs', import.meta.url), { workerData, execArgv: [] });
  }

  /** Rejects if the thread throws; another one takes its place. */
  async #ask(task: object): Promise<unknown> {
    let thread = this.#idle.pop() ?? (await new Promise<Worker>((go) => this.#waiting.push(go)));
    try {
      thread.postMessage(task);
      const [answer] = await once(thread, 'message');
      return answer;
    } catch (error) {
      thread = this.#start();
      throw error;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#idle.push(thread);
      else next(thread);
    }
  }
}
