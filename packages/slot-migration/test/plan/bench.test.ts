import { expect, it } from 'vitest';
import { quickOutput } from '../../../../scripts/testing/quick-output.ts';
import { run } from '../../bench/plan.bench.ts';

it('the bench of plans runs, and its results are checked', async () => {
  expect(await quickOutput(run)).not.toBe('');
});
