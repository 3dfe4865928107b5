import { AssertionError } from '@slotmesh/machine';
import { expect, test } from 'vitest';
import { surroundings } from '../support/surroundings.ts';

test('an error costs what was being done, and is logged once a minute with its stack', () => {
  const { guard, lines, time } = surroundings();
  const error = new Error('too many open files');
  const fail = () => {
    throw error;
  };
  const reports = () => lines.filter((line) => line.startsWith('Error while')).length;
  for (let i = 0; i < 3; i++) guard.run('measuring memory', fail);
  expect(lines[0]).toBe(
    'Error while measuring memory, the server goes on: Error: too many open files',
  );
  expect(lines[1]).toMatch(/^ {4}at .*guard\.test\.ts/);
  expect(reports()).toBe(1);
  guard.caught('saving', error);
  expect(reports()).toBe(2);
  time.advance(59_999);
  guard.run('measuring memory', fail);
  expect(reports()).toBe(2);
  time.advance(1);
  guard.run('measuring memory', fail);
  expect(reports()).toBe(3);
});

test('a failed check of our own data is not held up', () => {
  const { guard, lines } = surroundings();
  const fail = () => {
    throw new AssertionError('a vote above the current epoch');
  };
  expect(() => guard.run('voting', fail)).toThrow(AssertionError);
  expect(lines).toEqual([]);
});
