// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../bench/watching.bench.ts';

it('prints what watching costs a node', async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await run({ quick: true, only: ['slotmesh'] });
  expect(log.mock.calls.flat().join('\n')).toMatch(/^slotmesh\S*( +(-?[\d.]+|NaN)){3}$/m);
});
