// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it, vi } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { run } from '../bench/embedded.bench.ts';

describeWithNewerServers('the benchmark of open', () => {
  it('prints a row per command and step', async () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    try {
      await run({ quick: true });
      const row = /^(SET|GET|import|first reply) +\d/gm;
      expect(log.mock.calls.flat().join('\n').match(row)).toHaveLength(4);
    } finally {
      log.mockRestore();
    }
  });
}, [VALKEY_9]);
