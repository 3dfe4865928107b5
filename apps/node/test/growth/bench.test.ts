// The check of growth runs with tiny inputs, so that it cannot rot. It throws if a step fails; its figures mean nothing here.

import { expect, it } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { quickOutput } from '../../../../scripts/testing/quick-output.ts';
import { run } from '../../bench/growth/check.bench.ts';

describeWithNewerServers('the check of growth', () => {
  it('prints a row per step', { timeout: 400_000 }, async () => {
    const lines = await quickOutput(run, ['pending', 'patterns']);
    for (const step of ['XINFO STREAM', 'replay', 'atomic migration', 'disconnect over TLS']) {
      expect(lines).toMatch(new RegExp(`^${step}.*( +[\\d.]+){7}$`, 'm'));
    }
  });
}, [VALKEY_9]);
