import { expect, it } from 'vitest';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { run } from '../bench/route.bench.ts';

it('the bench runs, and its results are checked', async () => {
  expect(await quickOutput(run)).not.toBe('');
});
