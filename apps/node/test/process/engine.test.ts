// What the program's flags of V8 do to the heap and the compiler.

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

it('gives back pages of the heap on which few objects are left', () => {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    const old = () => getHeapSpaceStatistics().find((s) => s.space_name === 'old_space').space_size;
    await (await import('${ENGINE}')).loadTuned(async () => {});
    const all = Array.from({ length: 1_000_000 }, (_, i) => ({ i }));
    gc();
    const before = old();
    for (let i = 0; i < all.length; i++) if (i % 100 > 0) all[i] = null;
    for (let i = 0; i < 5; i++) gc();
    console.log(String(old() / before), String(all.length));`;
  const args = ['--expose-gc', '--input-type=module', '-e', program];
  const output = execFileSync(process.execPath, args, { encoding: 'utf8' });
  expect(Number.parseFloat(output)).toBeLessThan(0.5);
});
