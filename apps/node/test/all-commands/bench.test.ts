// Every row runs once, so that none can rot. The figures mean nothing here.

import { expect, it, onTestFinished, vi } from 'vitest';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { run } from '../../bench/all-commands/all-commands.bench.ts';
import { measureRow } from '../../bench/all-commands/measure.ts';

describeWithNewerServers('the benchmark of all commands', () => {
  it('gets no error from either server', async () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());
    await run({ quick: true });
    expect(log.mock.calls.flat().join('\n')).toMatch(/geometric mean of \d{3} rows/);
  });

  it('refuses to measure an error or a missing key', async () => {
    const server = await ServerProcess.start(VALKEY_9, ['--cluster-enabled', 'no']);
    onTestFinished(() => server.dispose());
    const measure = (row: string) => measureRow(row, [server, server], true);
    await expect(measure('SET $k v => LPOP $k; PING')).rejects.toThrow('WRONGTYPE');
    await expect(measure('GET missing')).rejects.toThrow('replies null');
  });
}, [VALKEY_9]);
