// The program behind two options of `npm run simulate`. `--mutant NAME` runs the simulator with that bug in its rules.
// `--mutants` looks for all mutants, or for those that are named, on all cores, and prints after how many seeds each was found.

import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { run } from '../../../scripts/lib/run.mjs';
import { UsageError } from '../src/cli/arguments.ts';
import { tuneEngine } from '../src/cli/engine.ts';
import { buildMutants } from './build.ts';
import { findMutant, MUTANTS } from './index.ts';
import {
  isScripted,
  type Mutant,
  MutantError,
  type ScriptedMutant,
  type SearchedMutant,
} from './mutant.ts';
import { isFound, MutantPool } from './search.ts';

/** Searches that are to say something about the mean begin this far apart. */
const SEEDS_APART = 1_000_000;
const MEASURED_SEEDS_MAX = 1000;

interface Request {
  readonly mutants: readonly Mutant[];
  /** How many searches of each. */
  readonly searches: number;
}

function parse(words: readonly string[]): Request {
  const names: string[] = [];
  let searches = 1;
  for (let i = 0; i < words.length; i++) {
    if (words[i] === '--mutants') continue;
    if (words[i] === '--measure') {
      searches = Number(words[++i]);
      if (Number.isInteger(searches) && searches > 0) continue;
      throw new UsageError('--measure takes how many searches');
    }
    if (words[i].startsWith('-')) throw new UsageError(`unknown option '${words[i]}'`);
    names.push(words[i]);
  }
  return { mutants: names.length === 0 ? MUTANTS : names.map(findMutant), searches };
}

/** Whether all searches found it, by a check that it names. */
async function lookFor(
  pool: MutantPool,
  mutant: SearchedMutant,
  searches: number,
): Promise<boolean> {
  const needed: number[] = [];
  const foundBy = new Set<string>();
  const seedsMax = searches === 1 ? mutant.seedsMax : MEASURED_SEEDS_MAX;
  let isAlwaysFound = true;
  for (let k = 0; k < searches; k++) {
    const search = { firstSeed: 1 + k * SEEDS_APART, seedsMax };
    const { seeds, finding } = await pool.search(mutant, search, 'mutated');
    if (finding !== null) foundBy.add(finding.check ?? `no check: ${finding.message}`);
    isAlwaysFound &&= isFound(mutant, finding);
    needed.push(finding === null ? Number.POSITIVE_INFINITY : seeds);
  }
  const mean = needed.reduce((sum, seeds) => sum + seeds, 0) / needed.length;
  const found = foundBy.size === 0 ? 'nothing' : [...foundBy].join(', ');
  const seeds = searches === 1 ? `seed ${needed[0]}` : `${mean.toFixed(1)} seeds (${needed})`;
  report(isAlwaysFound, mutant, `${found.padEnd(10)} ${seeds}`);
  return isAlwaysFound;
}

async function play(pool: MutantPool, mutant: ScriptedMutant): Promise<boolean> {
  const finding = await pool.play(mutant);
  const found = finding === null ? 'nothing' : (finding.check ?? `no check: ${finding.message}`);
  report(isFound(mutant, finding), mutant, `${found.padEnd(10)} script ${mutant.script}`);
  return isFound(mutant, finding);
}

function seedsOf(mutant: Mutant): number {
  return isScripted(mutant) ? 0 : mutant.seedsMean;
}

function report(isOk: boolean, { name }: Mutant, how: string): void {
  console.log(`${isOk ? 'ok' : '!!'}  ${name.padEnd(28)} ${how}`);
}

/** Runs the simulator's command line with the rules of a mutant; gives its exit code. */
async function simulate(name: string, words: readonly string[]): Promise<number> {
  const mutant = findMutant(name);
  const build = await buildMutants([mutant]);
  try {
    // Mutants that are shown by a script have no options of their own.
    const options = isScripted(mutant) ? {} : mutant.options;
    const env = { ...process.env, SLOTMESH_MUTANT: JSON.stringify({ name, options }) };
    const { code } = await run(process.execPath, [fileURLToPath(build.main), ...words], { env });
    return code;
  } finally {
    build.remove();
  }
}

/** The value of `--mutant`; null if the option is not given. */
function mutantOf(words: readonly string[]): string | null {
  const at = words.findIndex((word) => /^--mutant(=|$)/.test(word));
  if (at === -1) return null;
  return words[at].startsWith('--mutant=') ? words[at].slice(9) : (words[at + 1] ?? '');
}

async function main(words: readonly string[]): Promise<number> {
  const name = mutantOf(words);
  if (name !== null) return simulate(name, words);
  const { mutants, searches } = parse(words);
  tuneEngine();
  const pool = new MutantPool(await buildMutants(mutants), availableParallelism());
  const found = await Promise.all(
    // Long searches come first, so that no thread is idle at the end.
    mutants
      .toSorted((a, b) => seedsOf(b) - seedsOf(a))
      .map((mutant) => {
        return isScripted(mutant) ? play(pool, mutant) : lookFor(pool, mutant, searches);
      }),
  );
  await pool.close();
  const missed = found.filter((isOk) => !isOk).length;
  console.log(`${mutants.length - missed} of ${mutants.length} mutants were found`);
  return missed === 0 ? 0 : 1;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError) && !(error instanceof MutantError)) throw error;
  console.error(`slotmesh: ${error.message}`);
  process.exitCode = 2;
}
