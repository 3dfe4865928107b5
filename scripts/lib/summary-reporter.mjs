// A vitest reporter that keeps the counts and times of the run in a file, up to date after every test file, so that they are
// known even if the run breaks off. It breaks the run off itself where a test never ends: vitest cannot, if the test
// does not let go of its thread. It names each failure at once, because vitest lists them only at the end.

import { writeFileSync } from 'node:fs';
import { countTests } from './summary.mjs';

/** No test takes so long, so in a run that says nothing for so long there is one that will not end. */
const SILENCE_S_MAX = Number(process.env.SLOTMESH_TEST_SILENCE_S ?? 2000);
const FILES_PER_LINE = 50;

export default class SummaryReporter {
  #output = process.env.SLOTMESH_TEST_SUMMARY;
  /** @type {import('vitest/node').TestModule[]} */
  #files = [];
  /** @type {Set<string>} */
  #running = new Set();
  /** @type {NodeJS.Timeout | undefined} */
  #watch;
  #fileCount = 0;

  /** @param {readonly unknown[]} files */
  onTestRunStart(files) {
    this.#fileCount = files.length;
  }

  /** @param {import('vitest/node').TestModule} file */
  onTestModuleStart(file) {
    this.#running.add(file.moduleId);
    this.#expectNews();
  }

  /** @param {import('vitest/node').TestCase} test */
  onTestCaseResult(test) {
    this.#expectNews();
    const { state, errors } = test.result();
    if (state === 'failed')
      printFailure(`${test.module.relativeModuleId} > ${test.fullName}`, errors);
  }

  /** @param {import('vitest/node').TestSuite} suite */
  onTestSuiteResult(suite) {
    printFailure(`${suite.module.relativeModuleId} > ${suite.fullName}`, suite.errors());
  }

  /** @param {import('vitest/node').TestModule} file */
  onTestModuleEnd(file) {
    printFailure(file.relativeModuleId, file.errors());
    this.#running.delete(file.moduleId);
    this.#files.push(file);
    this.#write(this.#files, [], false);
    const done = this.#files.length;
    if (done % FILES_PER_LINE === 0) console.log(`slotmesh: ${done} of ${this.#fileCount} files`);
  }

  #expectNews() {
    clearTimeout(this.#watch);
    this.#watch = setTimeout(() => {
      const files = [...this.#running].join(', ');
      console.error(`slotmesh: no news for ${SILENCE_S_MAX} s from ${files}`);
      process.exit(1);
    }, SILENCE_S_MAX * 1000).unref();
  }

  /**
   * @param {readonly import('vitest/node').TestModule[]} files
   * @param {readonly unknown[]} unhandledErrors
   * @param {string} reason
   */
  onTestRunEnd(files, unhandledErrors, reason) {
    this.#write(files, unhandledErrors, reason !== 'interrupted');
  }

  /**
   * @param {readonly import('vitest/node').TestModule[]} files
   * @param {readonly unknown[]} unhandledErrors
   * @param {boolean} finished
   */
  #write(files, unhandledErrors, finished) {
    if (this.#output === undefined) return;
    const counts = countTests(files, unhandledErrors);
    const times = files.map((file) => {
      const { collectDuration, duration } = file.diagnostic();
      return {
        project: file.project.name,
        file: file.relativeModuleId,
        ms: collectDuration + duration,
        cpuMs: /** @type {{ cpuMs?: number }} */ (file.meta()).cpuMs ?? 0,
      };
    });
    writeFileSync(this.#output, JSON.stringify({ counts, times, finished }));
  }
}

/**
 * Prints the start of the first error, if there is one.
 * @param {string} name
 * @param {readonly { message?: string }[]} errors
 */
function printFailure(name, [error]) {
  if (error === undefined) return;
  console.error(`slotmesh: failed: ${name}: ${String(error.message).split('\n')[0].slice(0, 200)}`);
}
