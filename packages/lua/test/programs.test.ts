import { it } from 'vitest';
import { describeWithLua, expectSame, programsOf } from './support/compare.ts';

describeWithLua('programs do the same as in C Lua', () => {
  it.each(['language', 'libraries', 'limits', 'longer', 'syntax', 'tables'])('%s', (name) => {
    expectSame(programsOf(name));
  });

  it.each(['language', 'libraries', 'longer'])('%s, with pauses', (name) => {
    expectSame(programsOf(name), 'in parts');
  });

  it('language, with shared code', () => {
    expectSame(programsOf('language'), 'shared');
  });

  it('chunks that share their code keep their own literals, names and lines', () => {
    const programs = ['0', '-0', '1.5', '2', '-1', '"7"', '"x"'].flatMap((value, i) => [
      `${'\n'.repeat(i)}local name${i} = ${value} return 1 / name${i}, 0, ({5, 6})[${value}]`,
      `local t = {} for i = 1, 3, ${value} do t[#t + 1] = i .. ${value} end return t`,
      `local function f() return ${value} end return f(), {[${value}] = ${value}}`,
    ]);
    expectSame(programs, 'shared');
  });
});
