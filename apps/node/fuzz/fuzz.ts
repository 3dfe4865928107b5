// Plays one grown scene after the other, and makes a report of each kind of difference.

import { printStep, type Step } from '../../../scripts/testing/scenes/language.ts';
import type { FuzzArguments } from './arguments.ts';
import { growScene } from './grow.ts';
import { Pair } from './pair.ts';
import { shrink } from './shrink.ts';

const TELL_EVERY_MS = 10_000;
const SHRINK_TRIES = 120;
/** While a scene is made smaller, a late answer is not waited for as long as at first. */
const SHRINK_PATIENCE_MS = 100;

export type FuzzOptions = Pick<
  FuzzArguments,
  'seed' | 'scenes' | 'minutes' | 'findingsMax' | 'pairs' | 'threads'
>;

export interface Finding {
  readonly seed: number;
  readonly steps: readonly Step[];
  readonly difference: string;
}

export interface FuzzReport {
  readonly scenes: number;
  readonly findings: readonly Finding[];
  /** Scenes that differed once and then not again: of the time, most likely. */
  readonly once: readonly number[];
}

export function fuzz(options: FuzzOptions, print: (line: string) => void): Promise<FuzzReport> {
  return new Fuzzer(options, print).run();
}

class Fuzzer {
  readonly #options: FuzzOptions;
  readonly #print: (line: string) => void;
  readonly #findings = new Map<string, Finding>();
  readonly #once: number[] = [];
  readonly #startedAt = performance.now();
  #scenes = 0;
  #toldAt = performance.now();

  constructor(options: FuzzOptions, print: (line: string) => void) {
    this.#options = options;
    this.#print = print;
  }

  async run(): Promise<FuzzReport> {
    // Starting a pair takes as long as a hundred scenes.
    const pairs = Math.min(this.#options.pairs, Math.ceil(this.#options.scenes / 100));
    await Promise.all(Array.from({ length: pairs }, () => this.#runPair()));
    return { scenes: this.#scenes, findings: [...this.#findings.values()], once: this.#once };
  }

  async #runPair(): Promise<void> {
    let pair = await Pair.start(this.#options.threads);
    try {
      while (this.#goesOn()) {
        const seed = this.#options.seed + this.#scenes++;
        const steps = growScene(seed);
        const difference = await play(pair, steps);
        if (difference === null) continue;
        if (!pair.isRunning) {
          await pair.stop();
          pair = await Pair.start(this.#options.threads);
        }
        await this.#examine(pair, seed, steps, difference);
      }
    } finally {
      await pair.stop();
    }
  }

  #goesOn(): boolean {
    const { scenes, minutes, findingsMax } = this.#options;
    const nowMs = performance.now();
    const elapsedMs = nowMs - this.#startedAt;
    if (nowMs - this.#toldAt > TELL_EVERY_MS) {
      this.#toldAt = nowMs;
      const rate = Math.round((this.#scenes * 1000) / elapsedMs);
      this.#print(`${this.#scenes} scenes, ${rate} per second`);
    }
    return (
      this.#scenes < scenes &&
      this.#findings.size < findingsMax &&
      (minutes === null || elapsedMs < minutes * 60_000)
    );
  }

  /** Makes a scene that differed as small as possible, and reports it if it is the first of its kind. */
  async #examine(pair: Pair, seed: number, steps: readonly Step[], first: string): Promise<void> {
    const differs = async (some: readonly Step[]): Promise<boolean> =>
      pair.isRunning && (await play(pair, some, SHRINK_PATIENCE_MS)) !== null;
    if (!(await differs(steps))) {
      this.#once.push(seed);
      this.#print(`scene ${seed} differed once, and not again: ${first}`);
      return;
    }
    const smallest = await shrink(steps, differs, SHRINK_TRIES);
    const finding = { seed, steps: smallest, difference: (await play(pair, smallest)) ?? first };
    const kind = kindOf(finding);
    if (this.#findings.has(kind)) return;
    this.#findings.set(kind, finding);
    this.#print(describe(finding));
  }
}

/** Plays scenes that are written down; true if none differs. */
export async function playFile(
  scenes: ReadonlyMap<string, readonly Step[]>,
  threads: number,
  print: (line: string) => void,
): Promise<boolean> {
  const pair = await Pair.start(threads);
  let isSame = true;
  for (const [title, steps] of scenes) {
    const difference = await play(pair, steps);
    print(difference === null ? `same     ${title}` : `differs  ${title}\n# ${difference}`);
    isSame &&= difference === null;
  }
  await pair.stop();
  return isSame;
}

async function play(
  pair: Pair,
  steps: readonly Step[],
  patienceMs?: number,
): Promise<string | null> {
  try {
    return await pair.play(steps, patienceMs);
  } catch (error) {
    if (pair.isRunning) return `the runner has lost its connection: ${error}`;
    const who = pair.ours.isRunning ? 'Valkey' : 'our server';
    const log = (pair.ours.isRunning ? pair.theirs : pair.ours).log();
    return `${who} has ended\n${log.slice(-2000)}`;
  }
}

/** Two scenes are of one kind if the same commands and verbs make the same thing differ. */
function kindOf({ steps, difference }: Finding): string {
  const words = steps.flatMap((step) =>
    'commands' in step ? step.commands.map((command) => command[0].toLowerCase()) : [step.verb],
  );
  return `${difference.split(/[\n:]/, 1)[0].replace(/\d/, '')} ${words.sort().join(' ')}`;
}

function describe({ seed, steps, difference }: Finding): string {
  return [
    `== scene ${seed} differs (npm run fuzz -- --seed ${seed} --scenes 1)`,
    ...steps.map(printStep),
    `# ${difference}`,
  ].join('\n');
}
