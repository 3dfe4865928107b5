// npm test [-- arguments of vitest]: installs, builds, runs the tests, and ends with the line
// `N passed, N failed, N skipped`. Whatever keeps the tests from running counts as one that failed.
// It runs the quick tier, unless the arguments name files, or begin with --long or --all (scripts/testing/tiers.ts).

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Failure, launch, root, run } from './lib/run.mjs';
import { SEED } from './lib/seed.mjs';
import { concludeRun, formatCounts, formatSlowest, sumCounts } from './lib/summary.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const counts = await runTests(process.argv.slice(2));
  console.log(formatCounts(counts));
  return counts.failed === 0 ? 0 : 1;
});

/** @param {readonly string[]} args */
async function runTests(args) {
  const directory = mkdtempSync(join(tmpdir(), 'slotmesh-test-'));
  try {
    const env = { ...(await installAndBuild()), SLOTMESH_TEST_PORTS: join(directory, 'ports') };
    mkdirSync(env.SLOTMESH_TEST_PORTS);
    // It needs vitest, which may just have been installed.
    const runs = (await import('./lib/tier.mjs')).runsFor(args);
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
