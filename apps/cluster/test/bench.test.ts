// The benchmark runs with tiny inputs, so that it cannot rot. Its results mean nothing here.

import { expect, it } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { quickOutput } from '../../../scripts/testing/quick-output.ts';
import { run as runImport } from '../bench/import.bench.ts';
import { run } from '../bench/rebalance.bench.ts';

describeWithNewerServers('the benchmark of rebalance', () => {
  it('prints a row per tool', async () => {
    const row = /^(valkey-cli|slotmesh) on \w+ +5\d +0( +[\d.]+x?){3}$/gm;
    expect((await quickOutput(run)).match(row)).toHaveLength(2);
  });
}, [VALKEY_9]);

describeWithNewerServers('the benchmark of import', () => {
  it('prints the times of a source', async () => {
    expect(await quickOutput(runImport)).toMatch(
      /^standalone +100 +three durable nodes .*x\).*x\)$[\s\S]*^standalone +100 +[\d.]+ +\d+$/m,
    );
  });
}, [VALKEY_9]);
