// npm test [-- arguments of vitest]: installs, builds if the tests need it, runs the tests, and ends with the line
// `N passed, N failed, N skipped`. Whatever keeps the tests from running counts as one that failed.
// It runs the quick tier, unless the arguments name files, or begin with --long or --all (scripts/testing/tiers.ts).
// In the folder of a package it runs that package's tests, of both tiers.

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { awaitTurn } from './lib/one-at-a-time.mjs';
import { Failure, launch, root, run } from './lib/run.mjs';
import { SEED } from './lib/seed.mjs';
import { concludeRun, formatCounts, formatSlowest, sumCounts } from './lib/summary.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { install, installAndBuild, NOTES, packageDirectories } from './lib/workspace.mjs';

await launch(async () => {
  const counts = await runTests(process.argv.slice(2));
  console.log(formatCounts(counts));
  return counts.failed === 0 ? 0 : 1;
});

/**
 * Installs and builds what the chosen tests need. Returns the arguments of each vitest process, and their environment.
 * @param {readonly string[]} words
 */
async function prepare(words) {
  if (words.some((word) => /^--filter(=|$)/.test(word))) {
    throw new Failure('--filter goes before the name of the script: pnpm --filter NAME test');
  }
  const home = packageDirectories().find((one) => join(root, one) === process.cwd());
  if (home !== undefined) await awaitTurn(join(NOTES, 'testing'));
  const env = await install();
  // They need vitest, which may just have been installed.
  const { needsBuild, withinPackage } = await import('./lib/test-scope.mjs');
  const { runsFor } = await import('./lib/tier.mjs');
  // pnpm passes `--` on, and vitest would ignore all that follows it.
  const given = words.filter((word) => word !== '--');
  const args = home === undefined ? given : withinPackage(home, given);
  if (needsBuild(args)) await installAndBuild();
  return { runs: runsFor(args), env };
}

/** @param {readonly string[]} args */
async function runTests(args) {
  const directory = mkdtempSync(join(tmpdir(), 'slotmesh-test-'));
  try {
    const { runs, env } = await prepare(args);
    env.SLOTMESH_TEST_PORTS = join(directory, 'ports');
    mkdirSync(env.SLOTMESH_TEST_PORTS);
    // Two processes must not install the same programs at once.
    if (runs.length > 1) await runTypeScript('scripts/testing/install-all.ts', [], env);
    console.log(`slotmesh: testing with SLOTMESH_TEST_SEED=${SEED}`);
    const before = cpuTimes();
    const results = await Promise.all(
      runs.map((one, i) => runVitest(one, join(directory, `summary-${i}.json`), env)),
    );
    if (process.env.CI === 'true') {
      console.log(formatSlowest(results.flatMap(({ times }) => times)));
      const { idleMs, allMs } = cpuTimes();
      const share = (idleMs - before.idleMs) / (allMs - before.allMs);
      console.log(`the cores were idle for ${Math.round(100 * share)} % of the tests' time`);
    }
    return sumCounts(results.map(({ counts }) => counts));
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    if (error.message !== '') console.error(`slotmesh: ${error.message}`);
    return { passed: 0, failed: 1, skipped: 0 };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * @param {readonly string[]} args
 * @param {string} file for our reporter
 * @param {NodeJS.ProcessEnv} env
 */
async function runVitest(args, file, env) {
  const reporters = ['--reporter=minimal', '--reporter=./scripts/lib/summary-reporter.mjs'];
  const command = [
    join(root, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    ...reporters,
    ...args,
  ];
  const outcome = await run(process.execPath, command, {
    env: { ...env, SLOTMESH_TEST_SUMMARY: file },
  });
  const summary = readSummary(file);
  const counts = concludeRun(summary, outcome.code);
  if (outcome.leftBehind) {
    console.error('slotmesh: the tests left processes behind; they have been ended');
    counts.failed++;
  }
  return { counts, times: summary?.times ?? [] };
}

/** Of all cores, since the machine started. */
function cpuTimes() {
  const times = cpus().map((cpu) => cpu.times);
  return {
    idleMs: times.reduce((sum, { idle }) => sum + idle, 0),
    allMs: times.flatMap(Object.values).reduce((sum, ms) => sum + ms, 0),
  };
}

/** @param {string} file */
function readSummary(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}
