// An error quotes the value of `--until` as it was given.

import { afterEach, expect, it } from 'vitest';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { endAll, Program } from '../support/program.ts';

const folder = useFolder();
afterEach(endAll);

it.each([
  [['--until', '05 Jan 2027 09:11:31.123 CET'], '--until 05 Jan 2027 09:11:31.123 CET is no time'],
  [['--until=08:11:31 PM'], '--until 08:11:31 PM is no time'],
  [['--until', '1799136691045@1-2'], '--until 1799136691045@1-2: '],
  [['--until', 'redis://:sesame@db1'], '--until redis://***@db1: '],
])('%j', async (words, shown) => {
  const { code, stderr } = await new Program(folder, 'rewind', '127.0.0.1:1', ...words).ended;
  expect([code, stderr]).toEqual([2, expect.stringContaining(shown)]);
});
