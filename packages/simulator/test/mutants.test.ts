// Each mutant is found, by a check that it names and within its number of seeds, and what finds it
// says nothing of the rules as they are.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildMutants } from '../mutants/build.ts';
import { patched, withMutants } from '../mutants/edit.ts';
import { findMutant, MUTANTS } from '../mutants/index.ts';
import {
  type Edit,
  isScripted,
  type Mutant,
  MutantError,
  type SearchedMutant,
} from '../mutants/mutant.ts';
import { type Found, isFound, MutantPool } from '../mutants/search.ts';
import { typeErrors } from '../mutants/type-check.ts';
import { WIDER_EXEMPTIONS } from '../mutants/wider-exemptions.ts';
import { tuneEngine } from '../src/cli/engine.ts';
import { getOrAdd } from '../src/collections.ts';
import './support/built.ts';
import { EXEMPTIONS } from './support/exemptions.ts';
import { THREADS } from './support/threads.ts';

const home = fileURLToPath(new URL('..', import.meta.url));

const SCRIPTED = MUTANTS.filter(isScripted);
const SEARCHED = MUTANTS.flatMap((mutant) => (isScripted(mutant) ? [] : [mutant]));
const QUICK_SEEDS_MEAN = 1;
/** Runs that are judged by their clients or their disks are short. */
const QUICK_SHORT_SEEDS_MEAN = 10;
const QUICK = SEARCHED.filter(({ seedsMean, options }) => {
  return seedsMean <= (options.judge || options.join ? QUICK_SHORT_SEEDS_MEAN : QUICK_SEEDS_MEAN);
}).sort((a, b) => a.seedsMean - b.seedsMean);

/**
 * The searched mutants that every test run looks for. Of the quick ones, these are the mutants of exemptions, and the quickest one for
 * each other rule that no script covers. `npm run simulate -- --mutants` looks for all.
 */
const OF_EXEMPTIONS = EXEMPTIONS.flatMap(({ mutants }) => mutants);
const SAMPLE = QUICK.filter(({ name }) => OF_EXEMPTIONS.includes(name));
for (const mutant of QUICK) {
  const hasSameRule = ({ foundBy }: Mutant) => foundBy?.[0] === mutant.foundBy[0];
  if (![...SCRIPTED, ...SAMPLE].some(hasSameRule)) SAMPLE.push(mutant);
}

/** The scripted mutants of exemptions, each together with a wider exemption. */
const HIDDEN = EXEMPTIONS.flatMap(({ name, mutants }) => {
  const mutant = findMutant(mutants[0]);
  if (!isScripted(mutant)) return [];
  const edits = [...mutant.edits, WIDER_EXEMPTIONS[name] as Edit];
  return [{ ...mutant, name, edits }];
});

/** They share the processor, so that each of them takes as long as several. */
const TIMEOUT_MS = 3_600_000;

let pool: MutantPool;
beforeAll(tuneEngine);
beforeAll(async () => {
  pool = new MutantPool(await buildMutants([...MUTANTS, ...HIDDEN]), THREADS);
});
afterAll(() => pool.close());

/** What the rules as they are make of the seed that has found a mutant: many mutants have their options in common. */
const unmutated = new Map<string, Promise<Found>>();
function runReal(mutant: SearchedMutant, firstSeed: number): Promise<Found> {
  const key = JSON.stringify([mutant.options, firstSeed]);
  return getOrAdd(unmutated, key, () => pool.search(mutant, { firstSeed, seedsMax: 1 }, 'real'));
}

/** The seed that has last found each mutant is tried first. An outdated one only costs time; SLOTMESH_REWRITE=1 renews them. */
const LIKELY_SEEDS = join(home, 'test/likely-seeds.json');
const likelySeeds: Record<string, number> = JSON.parse(readFileSync(LIKELY_SEEDS, 'utf8'));

async function find(mutant: SearchedMutant): Promise<Found> {
  const { name, seedsMax } = mutant;
  const firstSeed = Math.min(likelySeeds[name] ?? 1, seedsMax);
  if (firstSeed > 1) {
    const { finding } = await pool.search(mutant, { firstSeed, seedsMax: 1 }, 'mutated');
    if (isFound(mutant, finding)) return { seeds: firstSeed, finding };
  }
  const found = await pool.search(mutant, { firstSeed: 1, seedsMax }, 'mutated');
  likelySeeds[name] = found.seeds;
  return found;
}

describe('the search', () => {
  afterAll(() => {
    if (process.env.SLOTMESH_REWRITE !== '1') return;
    const names = SAMPLE.map(({ name }) => name).filter((name) => likelySeeds[name] > 1);
    writeFileSync(LIKELY_SEEDS, `${JSON.stringify(likelySeeds, names.sort(), 2)}\n`);
  });

  test.concurrent.each(SAMPLE)(
    'finds $name',
    async (mutant) => {
      const { seeds, finding } = await find(mutant);
      expect(isFound(mutant, finding), `${seeds} seeds: ${JSON.stringify(finding)}`).toBe(true);
      expect(await runReal(mutant, seeds)).toEqual({ seeds: 1, finding: null });
    },
    TIMEOUT_MS,
  );
});

describe('a script', () => {
  test.concurrent.each(SCRIPTED)(
    '$script tells $name',
    async (mutant) => {
      // That it tells nothing of the rules as they are is what test/script/scripts.test.ts is for.
      const finding = await pool.play(mutant);
      expect(isFound(mutant, finding), JSON.stringify(finding)).toBe(true);
    },
    TIMEOUT_MS,
  );
});

describe('a wider exemption', () => {
  test.concurrent.each(HIDDEN)(
    '$name would hide its mutant from the rule',
    async (mutant) => {
      const finding = await pool.play(mutant);
      expect(finding?.check, finding?.message).not.toBeNull();
      expect(isFound(mutant, finding), finding?.message).toBe(false);
    },
    TIMEOUT_MS,
  );
});

describe('an exception that is no check', () => {
  test('finds no mutant', () => {
    const finding = { check: null, message: "Cannot read properties of null (reading 'x')" };
    for (const mutant of [SEARCHED[0], SCRIPTED[0]]) {
      expect(isFound(mutant, finding)).toBe(false);
    }
    for (const { foundBy } of SEARCHED) expect(foundBy).not.toContain('error');
  });
});

describe('the list', () => {
  test('has every name once, and a source and a check for each', () => {
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
    for (const { name, source, breaks } of MUTANTS) {
      expect(name).toMatch(/^[a-z-]+$/);
      expect(source).not.toBe('');
      expect(breaks).toMatch(/\.$/);
    }
    for (const { foundBy, seedsMean, seedsMax } of SEARCHED) {
      expect(foundBy.length).toBeGreaterThan(0);
      expect(seedsMax).toBeGreaterThanOrEqual(4 * seedsMean);
    }
    expect(findMutant('pfail-and-fail').name).toBe('pfail-and-fail');
    expect(() => findMutant('no-such-thing')).toThrow(MutantError);
  });

  test('names what stands in the sources', () => {
    for (const { edits } of [...MUTANTS, ...HIDDEN]) {
      for (const edit of edits) {
        const source = readFileSync(join(home, '..', edit.file), 'utf8');
        expect(() => patched(source, edit), edit.file).not.toThrow();
      }
    }
  });

  test('puts in only what the compiler accepts', () => {
    const { edits, ...mutant } = findMutant('fail-never-cleared');
    const replace = `gone(); ${edits[0].find}`;
    const stale = { ...mutant, name: 'stale', edits: [{ ...edits[0], replace }] };
    expect(typeErrors([...MUTANTS, stale])).toEqual(["stale: Cannot find name 'gone'."]);
  });
});

describe('an edit', () => {
  const edit = { file: 'a/src/b.ts', find: 'if (a.b[0]) return c;', replace: 'c($1);' };

  test('changes one place, whatever the white space in it', () => {
    expect(patched('x;\nif (a.b[0])\n    return c;\ny;\n', edit)).toBe('x;\nc($1);\ny;\n');
  });

  test.each([
    ['is not there', 'if (a.b[1]) return c;'],
    ['is there 2 times', 'if (a.b[0]) return c; if (a.b[0]) return c;'],
  ])('that %s is refused', (why, text) => {
    expect(() => patched(text, edit)).toThrow(MutantError);
    expect(() => patched(text, edit)).toThrow(why);
  });

  test('of a file that there is not leaves nothing behind', async () => {
    const edits = [{ ...edit, file: 'gossip/src/no-such-file.ts' }];
    const [mutant] = MUTANTS;
    await expect(buildMutants([{ ...mutant, edits }])).rejects.toThrow(
      'there is no gossip/src/no-such-file.ts',
    );
  });
});

describe('a module with mutants', () => {
  const file = 'a/src/b.ts';
  const mutantOf = (name: string, ...edits: readonly [string, string][]): Mutant => ({
    ...MUTANTS[0],
    name,
    edits: edits.map(([find, replace]) => ({ file, find, replace })),
  });
  const text = `
    export class Counter {
      count = 0;
      add(n) {
        const twice = () => { return 2 * n; };
        this.count += twice();
      }
    }
    export const counted = (n) => { const it = new Counter(); it.add(n); return it.count; };
  `;

  test('has the bug of the active one alone', async () => {
    const mutants = [
      mutantOf('thrice', ['return 2 * n;', 'return 3 * n;']),
      mutantOf('wrong', ['+= twice()', '-= twice()'], ['it.add(n);', 'it.add(n); it.add(1);']),
    ];
    const url = `data:text/javascript,${encodeURIComponent(withMutants(file, text, mutants))}`;
    const { counted } = await import(/* @vite-ignore */ url);
    const results = ['', 'thrice', 'wrong', ''].map((name) => {
      Object.assign(globalThis, { slotmeshMutant: name });
      return counted(5);
    });
    expect(results).toEqual([10, 15, -12, 10]);
  });

  test('cannot have one that changes what happens once, when the module is loaded', () => {
    const once = mutantOf('once', ['count = 0', 'count = 1']);
    expect(() => withMutants(file, text, [once])).toThrow('not in a function: count = 0');
  });
});

describe('a build', () => {
  test('leaves the real rules alone, and goes when it is done', async () => {
    const mutant = findMutant('fail-never-cleared');
    const [{ file, replace }] = mutant.edits;
    const [name, , path] = file.split('/');
    const build = await buildMutants([mutant]);
    const folder = dirname(fileURLToPath(build.main));
    const texts = readdirSync(folder).map((one) => readFileSync(join(folder, one), 'utf8'));
    expect(texts.filter((text) => text.includes(mutant.name))).toHaveLength(1);
    const real = join(home, '..', name, 'dist', path.replace('.ts', '.js'));
    expect(readFileSync(real, 'utf8')).not.toContain(replace);
    build.remove();
    expect(existsSync(folder)).toBe(false);
  });
});
