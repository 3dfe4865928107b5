// The bench runs with tiny inputs, so that it cannot rot. Its figures mean nothing here.

import { expect, it } from 'vitest';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { run } from '../bench/throughput.bench.ts';

describeWithRedis('the bench of the proxy', () => {
  it('prints a row per command and pipeline', async () => {
    const lines = await quickOutput(run);
    expect(lines.match(/^(GET|SET) +(1|16|100) +\d+ +\d+\.\d\d/gm)).toHaveLength(6);
  });
});
