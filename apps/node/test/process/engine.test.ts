// The flags with which the program loads must not outlast the load.

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const ENGINE = new URL('../../dist/process/engine.js', import.meta.url).href;

it('leaves a quiet process with the optimizing compiler and a young generation that grows', () => {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    const young = () => getHeapSpaceStatistics().find((s) => s.space_name === 'new_space').space_size;
    const grows = () => {
      const before = young();
      globalThis.kept = Array.from({ length: 500_000 }, (_, i) => ({ i }));
      return young() > 2 * before;
    };
    const whileLoading = await (await import('${ENGINE}')).loadTuned(async () => grows());
    console.log([whileLoading, grows(), %IsTurbofanEnabled()].join(" "));`;
  const args = ['--allow-natives-syntax', '--input-type=module', '-e', program];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('false true true\n');
});
