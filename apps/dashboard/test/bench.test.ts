// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it } from 'vitest';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { run } from '../bench/watching.bench.ts';

it('prints what watching costs a node', async () => {
  expect(await quickOutput(run, ['slotmesh'])).toMatch(/^slotmesh\S*( +(-?[\d.]+|NaN)){3}$/m);
});
