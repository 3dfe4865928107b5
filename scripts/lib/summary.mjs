// The last line of a test run: `N passed, N failed, N skipped`.

/**
 * @typedef {object} Counts
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 */

/**
 * What a run looks like to us; vitest's own objects fit.
 *
 * @typedef {object} Suite
 * @property {() => readonly unknown[]} errors what went wrong outside of its tests: hooks, or the file's loading
 *
 * @typedef {object} TestFile
 * @property {() => readonly unknown[]} errors
 * @property {{
 *   allTests: () => Iterable<{ result: () => { state: string } }>,
 *   allSuites: () => Iterable<Suite>,
 * }} children
 */

/**
 * Counts the tests of a run. Everything that went wrong counts as failed: a file that does not load and a hook that
 * throws each like one test, and so does a test that was begun or planned but has no result.
 *
 * @param {Iterable<TestFile>} files
 * @param {readonly unknown[]} unhandledErrors
 * @returns {Counts}
 */
export function countTests(files, unhandledErrors) {
  const counts = { passed: 0, failed: unhandledErrors.length, skipped: 0 };
  for (const file of files) {
    counts.failed += file.errors().length;
    for (const suite of file.children.allSuites()) counts.failed += suite.errors().length;
    for (const test of file.children.allTests()) {
      const { state } = test.result();
      if (state === 'passed') counts.passed++;
      else if (state === 'skipped') counts.skipped++;
      else counts.failed++;
    }
  }
  return counts;
}

/**
 * The counts of a run whose process has ended: `recorded` is what our reporter left, null where it left nothing. A run
 * that broke off, or ended with an error although nothing is known to have failed, has failed.
 *
 * @param {{ counts: Counts, finished: boolean } | null} recorded
 * @param {number} exitCode
 * @returns {Counts}
 */
export function concludeRun(recorded, exitCode) {
  const counts = recorded?.counts ?? { passed: 0, failed: 0, skipped: 0 };
  const brokeOff = recorded === null || !recorded.finished;
  const unexplained = exitCode !== 0 && counts.failed === 0;
  return brokeOff || unexplained ? { ...counts, failed: counts.failed + 1 } : counts;
}

/** @param {Counts} counts */
export function formatCounts(counts) {
  return `${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`;
}

/** @param {readonly Counts[]} all */
export function sumCounts(all) {
  return all.reduce((a, b) => ({
    passed: a.passed + b.passed,
    failed: a.failed + b.failed,
    skipped: a.skipped + b.skipped,
  }));
}

const SLOWEST_SHOWN = 15;

/**
 * The files of each project that have taken most CPU time, below the sum of all its files. Each row also has the duration.
 *
 * @param {readonly { project: string, file: string, ms: number, cpuMs: number }[]} times
 */
export function formatSlowest(times) {
  /** @type {(ms: number) => string} */
  const seconds = (ms) => `${(ms / 1000).toFixed(0).padStart(5)} s`;
  /** @type {(files: typeof times, name: string) => string} */
  const row = (files, name) => {
    const cpuMs = files.reduce((sum, file) => sum + file.cpuMs, 0);
    const ms = files.reduce((sum, file) => sum + file.ms, 0);
    return `${seconds(cpuMs)} of CPU in ${seconds(ms)}  ${name}`;
  };
  const tables = [...new Set(times.map(({ project }) => project))].flatMap((name) => {
    const files = times.filter(({ project }) => project === name).sort((a, b) => b.cpuMs - a.cpuMs);
    const slowest = files.slice(0, SLOWEST_SHOWN).map((one) => row([one], `  ${one.file}`));
    return [row(files, `${name}: ${files.length} files, the slowest:`), ...slowest];
  });
  return tables.join('\n');
}
