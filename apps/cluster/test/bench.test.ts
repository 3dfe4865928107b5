// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it, vi } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { run } from '../bench/rebalance.bench.ts';

describeWithNewerServers('the benchmark of rebalance', () => {
  it('prints a row per tool', async () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    try {
      await run({ quick: true });
      const row = /^(valkey-cli|slotmesh) on \w+ +5\d +0( +[\d.]+x?){3}$/gm;
      expect(log.mock.calls.flat().join('\n').match(row)).toHaveLength(2);
    } finally {
      log.mockRestore();
    }
  });
}, [VALKEY_9]);
