import { execFileSync } from 'node:child_process';
import { getPriority } from 'node:os';
import { expect, it } from 'vitest';

const MODULE = new URL('../../dist/process/engine-threads.js', import.meta.url).href;

it.runIf(process.platform === 'linux').each([1, 6])(
  'lowers %i threads of V8 and their scheduler, but neither the main thread nor those for files',
  (poolSize) => {
    const program = `
      import { readdir } from 'node:fs/promises';
      import { getPriority } from 'node:os';
      const threads = await readdir('/proc/self/task');
      (await import('${MODULE}')).lowerEngineThreads();
      const lowered = threads.filter((id) => getPriority(Number(id)) > getPriority());
      console.log([getPriority(), lowered.length].join());`;
    const args = [`--v8-pool-size=${poolSize}`, '--input-type=module', '-e', program];
    const own = getPriority();
    expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe(
      `${own},${own < 19 ? poolSize + 1 : 0}\n`,
    );
  },
);
