import { COMMANDS } from '@slotmesh/command-table';
import { expect, it } from 'vitest';
import { commandsOf, unmeasuredCommands } from '../../bench/all-commands/coverage.ts';

it('the benchmark of all commands has a row or a reason for each command', () => {
  expect(unmeasuredCommands()).toEqual([]);
});

it('reports a new command', () => {
  expect(unmeasuredCommands([{ ...COMMANDS[0], name: 'brandnew' }])).toEqual(['brandnew']);
});

it('does not count a command that only prepares a row', () => {
  const names = commandsOf('COPY a $k => MULTI; {INCR $k;}x16 EXEC');
  expect(names.filter((name) => !name.includes('|'))).toEqual(['multi', 'incr', 'exec']);
});
