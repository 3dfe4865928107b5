import { expect, it } from 'vitest';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { run } from '../bench/connection.bench.ts';

it('the bench runs and prints its rows', async () => {
  expect(await quickOutput(run)).toMatch(/^ *1 .*x\n *16 .*x$/m);
});
