// Notes the CPU time of each test file for the report of a run. Files share the cores, so their durations say little about their cost.

import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

const MS_PER_TICK = 10;

/** Of this worker, and on Linux also of its child processes that have ended. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1000;
  if (process.platform !== 'linux') return ownMs;
  const fields = readFileSync('/proc/self/stat', 'latin1').split(') ')[1].split(' ');
  return ownMs + (Number(fields[13]) + Number(fields[14])) * MS_PER_TICK;
}

/** To be called before each file. Its hook then runs after those of the file. */
export function noteFileCpu(): void {
  const beforeMs = cpuMs();
  // biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern for the fixtures
  afterAll(({}, file) => {
    Object.assign(file.meta, { cpuMs: cpuMs() - beforeMs });
  });
}
