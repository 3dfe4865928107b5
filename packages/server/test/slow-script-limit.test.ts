import { expect, it } from 'vitest';
import { SlowScripts } from '../src/clients/slow-scripts.ts';

it.each([
  [10_000, 10_000, false],
  [11_000, 11_000, true],
  [11_000, 4000, true],
  [16_000, 2900, false],
  [32_000, 2900, true],
])(
  'a script of %i ms whose work takes %i ms in one piece is overdue: %s',
  (ms, workMs, expected) => {
    const config = { number: (name) => (name === 'cluster-node-timeout' ? 3000 : 5000) };
    const scripts = new SlowScripts({ config, isDurable: () => true });
    scripts.paused(ms, workMs);
    expect(scripts.isOverdue).toBe(expected);
  },
);
