import { expect, it } from 'vitest';
import { parseToolOptions } from '../src/options.ts';
import { usageOf } from '../src/usage.ts';

const errorOf = (...args: string[]) =>
  parseToolOptions(args, {}).then(
    () => '',
    (error: Error) => error.message,
  );
const flagsOf = (help: string) => [...new Set(help.match(/--[a-z-]+/g))].sort();
const names = (await errorOf()).split('The commands are ')[1].split(', ');

it.each(names)(
  'the help of %s has a valid example, and the flags of that command',
  async (name) => {
    const help = usageOf([name, '--help']);
    const example = /Example:\n {2}slotmesh (.*)/.exec(help)![1].split(' ');
    expect((await parseToolOptions(example, {}))?.command.name).toBe(name);

    const accepted: string[] = [];
    for (const flag of flagsOf(usageOf([]))) {
      if (!(await errorOf(name, flag, '1')).includes('is an option of')) accepted.push(flag);
    }
    // It accepts the flags of a migration, which have no effect.
    if (name === 'check') expect(accepted).toEqual(expect.arrayContaining(flagsOf(help)));
    else expect(flagsOf(help)).toEqual(accepted);
  },
);
