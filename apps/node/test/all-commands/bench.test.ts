// Every row runs once, so that none can rot. The figures mean nothing here.

import { expect, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { quickOutput } from '../../../../scripts/testing/quick-output.ts';
import { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { run } from '../../bench/all-commands/all-commands.bench.ts';
import { measureRow } from '../../bench/all-commands/measure.ts';

describeWithNewerServers('the benchmark of all commands', () => {
  it('gets no error from either server', async () => {
    const lines = await quickOutput(run);
    expect(lines).toMatch(/geometric mean of \d{3} rows/);
    for (const command of ['GET', 'SET', 'INCR', 'MGET', 'MSET', 'XREADGROUP']) {
      expect(lines).toMatch(new RegExp(`Valkey 9 +(.* => )?${command} `));
    }
  });

  it('refuses to measure an error or a missing key', async () => {
    const server = forTest(await ServerProcess.start(VALKEY_9, ['--cluster-enabled', 'no']));
    const measure = (row: string) => measureRow(row, [server, server], true);
    await expect(measure('SET $k v => LPOP $k; PING')).rejects.toThrow('WRONGTYPE');
    await expect(measure('GET missing')).rejects.toThrow('replies null');
  });
}, [VALKEY_9]);
