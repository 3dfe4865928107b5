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

it('changes only such flags of the compiler as may change while its threads work', () => {
  const program = `
    import { syncBuiltinESMExports } from 'node:module';
    import v8 from 'node:v8';
    const { loadTuned, noteWork } = await import('${ENGINE}');
    await loadTuned(async () => {});
    const [set, flags] = [v8.setFlagsFromString, []];
    v8.setFlagsFromString = (flag) => flags.push(flag);
    syncBuiltinESMExports();
    noteWork(0, () => true);
    for (let round = 0; round < 150; round++) {
      const callee = \`(x) => { let y = x * \${round}; for (let i = 0; i < 2; i++) y += i ^ x; return y % 7; }\`;
      const hot = new Function(\`const g = \${callee}; return (x) => g(x) + g(x + 1) + g(x + 2) + g(x + 3)\`)();
      for (let i = 0; i < 20_000; i++) {
        hot(i & 255);
        if (i % 100 === 0) set(flags[(i / 100) % flags.length]);
      }
    }
    console.log(flags.length > 1);`;
  const args = ['--input-type=module', '-e', program];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('true\n');
});
