// `slotmesh rewind` in a shard of both releases, whose clocks jump. Each node leads once, and keeps the other's notes and records.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { buildReleasedServer, hasRelease } from '../../../../scripts/testing/released-server.ts';
import { Fleet, follow, formCluster, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { endAll, Program } from '../support/program.ts';

const RELEASE_0_7_0 = '3edefe63';
const HOUR_MS = 3_600_000;
const PATIENTLY = { timeoutMs: 120_000 };
const DIRECTIVES =
  '--appendonly yes --slotmesh-aof-history-seconds 86400 --cluster-node-timeout 60000';
/** The wall clock of a process that loads this is ahead by the number in a file. */
const CLOCK = `const [now, fs] = [Date.now, require('node:fs')];
let aheadMs = 0;
setInterval(() => { aheadMs = Number(fs.readFileSync(__dirname + '/ahead', 'utf8') || aheadMs); }, 20).unref();
Date.now = () => now() + aheadMs;`;

async function clockOf(server: ServerProcess): Promise<number> {
  const [seconds, micros] = (await server.text('TIME')).split(',').map(Number);
  return 1000 * seconds + Math.floor(micros / 1000);
}

/** Returns a time that is after that write, and before the next one. */
async function write(server: ServerProcess, value: string): Promise<number> {
  await eventually('a write', () => server.call('SET', 'a', value), PATIENTLY);
  const atMs = (await clockOf(server)) + 1;
  await until('that time has passed', async () => (await clockOf(server)) > atMs, PATIENTLY);
  return atMs;
}

async function rewrite(server: ServerProcess): Promise<void> {
  await eventually('a rewrite begins', () => server.call('BGREWRITEAOF'), PATIENTLY);
  const hasEnded = async () =>
    /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test(
      await server.text('INFO', 'persistence'),
    );
  await until('the rewrite has ended', hasEnded, PATIENTLY);
}

/** A manual failover gives up after a few seconds. */
async function promote(server: ServerProcess): Promise<void> {
  const leads = async () => (await server.text('ROLE')).startsWith('master');
  const attempt = async (): Promise<void> => {
    if (!(await leads())) await server.call('CLUSTER', 'FAILOVER');
    await until('it leads', leads, { timeoutMs: 10_000 });
  };
  await eventually('a failover', attempt, PATIENTLY);
}

describeIfInstalled(
  'the commit of 0.7.0',
  hasRelease(RELEASE_0_7_0),
  'a shard of both releases',
  () => {
    const folder = useFolder();
    const fleet = new Fleet();
    afterEach(() => Promise.all([endAll(), fleet.dispose()]));

    it('takes positions in the notes of either primary', async () => {
      writeFileSync(join(folder, 'ahead'), '0');
      writeFileSync(join(folder, 'clock.cjs'), CLOCK);
      const programs = [[await buildReleasedServer(RELEASE_0_7_0, folder)], slotmeshNode.args];
      const kinds = programs.map((args) => ({
        ...slotmeshNode,
        args: ['--require', join(folder, 'clock.cjs'), ...args],
      }));
      const servers = await fleet.start(kinds, DIRECTIVES.split(' '));
      const [old, current] = servers;
      await formCluster([old]);
      await joinAll(servers);
      await follow(current, old, servers);

      async function setClocks(aheadMs: number): Promise<void> {
        writeFileSync(join(folder, 'ahead'), String(aheadMs));
        for (const server of servers) {
          const isSet = async () =>
            Math.abs((await clockOf(server)) - Date.now() - aheadMs) < HOUR_MS / 4;
          await until('the clock is set', isSet, PATIENTLY);
        }
      }
      const rewind = (...args: string[]) =>
        new Program(folder, 'rewind', old.address, ...args).ended;
      async function valueAt(point: string, primary: ServerProcess): Promise<string> {
        const { code, stdout, stderr } = await rewind('--until', point, '--yes');
        expect(code, stdout + stderr).toBe(0);
        return primary.text('GET', 'a');
      }

      await write(old, 'early');
      for (const server of servers) await rewrite(server);
      await setClocks(HOUR_MS);
      await write(old, 'ahead');
      await setClocks(0);
      const laterMs = await write(old, 'later');
      await write(old, 'last');
      for (const server of servers) await rewrite(server);

      // The old node has not noted its jump ahead, so its first write seems to have lasted for an hour.
      const refused = await rewind('--until', String(laterMs), '--yes');
      expect([refused.code, await old.text('GET', 'a')]).toEqual([1, 'last']);
      const [first, second] = refused.stderr.match(/^\S+Z@\d+-\d+/gm) ?? [];
      expect(await valueAt(second, old)).toBe('later');

      await promote(current);
      await write(current, 'new');
      await setClocks(2 * HOUR_MS);
      await write(current, 'far ahead');
      await setClocks(0);
      await write(current, 'before the flush');
      await current.call('FLUSHALL');
      await current.call('WAIT', '1', '0');
      const [, flush] = /^(\S+) {2}FLUSHALL$/m.exec((await rewind()).stdout) ?? [];
      expect(await valueAt(first as string, current)).toBe('early');

      await promote(old);
      await write(old, 'old again');
      expect(await valueAt(flush, old)).toBe('before the flush');
    }, 600_000);
  },
);
