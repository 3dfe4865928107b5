// Stored users and settings on real processes: beside a node of 0.7.0, and with the tool at a terminal.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled, needProgram } from '../../../../scripts/testing/installed.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { buildReleasedServer, hasRelease } from '../../../../scripts/testing/released-server.ts';
import { formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const RELEASE = '3edefe63';
const PATIENTLY = { timeoutMs: 60_000 };
const TEST_MS = 300_000;
const TOOL = fileURLToPath(new URL('../../../cluster/bin/slotmesh-cluster', import.meta.url));

const fleet = useFleet();

async function storingCluster(kinds: readonly ServerKind[], ...more: string[]) {
  const secret = join(testFolder(), 'secret');
  writeFileSync(secret, '0123456789abcdef0123456789abcdef', { mode: 0o600 });
  const servers = await fleet.start(kinds, [...PATIENT, '--slotmesh-secret-file', secret, ...more]);
  await formCluster(servers);
  for (const one of servers) await one.call('CLUSTER', 'SETTINGS', 'STORE');
  return servers;
}

describeIfInstalled(
  `the commit ${RELEASE}`,
  hasRelease(RELEASE),
  'a cluster of both releases',
  () => {
    it('keeps the same users, and each release reads the files of the other', {
      timeout: TEST_MS,
    }, async () => {
      const released = [await buildReleasedServer(RELEASE, testFolder())];
      const kinds = [released, slotmeshNode.args, slotmeshNode.args].map((args) => ({
        ...slotmeshNode,
        args,
      }));
      const servers = await storingCluster(kinds);
      const names = new Set(['default']);
      const usersAt = async (server: ServerProcess) =>
        new Set(((await server.call('ACL', 'USERS')) as unknown[]).map(String));
      const changeEverywhere = async (round: string): Promise<void> => {
        for (const [i, server] of servers.entries()) {
          const added = Array.from({ length: 30 }, (_, n) => `${round}-${i}-${n}`);
          await eventually(
            'the node takes changes',
            () => server.call('ACL', 'SETUSER', added[0]),
            PATIENTLY,
          );
          for (const name of added.slice(1)) names.add(name);
          await Promise.all(
            added.map((name) => server.call('ACL', 'SETUSER', name, 'on', '>word')),
          );
          await server.call('ACL', 'DELUSER', added[0]);
        }
        const areEqual = async (): Promise<void> => {
          for (const server of servers) expect(await usersAt(server)).toEqual(names);
        };
        await eventually('all have the same users', areEqual, PATIENTLY);
      };
      await changeEverywhere('first');
      await changeEverywhere('second');
      const file = `${servers[1].nodesConfPath}.users`;
      for (const rule of ['+get', '+set']) {
        if (!/^\+/m.test(readFileSync(file, 'utf8')))
          await servers[1].call('ACL', 'SETUSER', 'first-0-1', rule);
      }
      expect(readFileSync(file, 'utf8')).toMatch(/^\+/m);

      await Promise.all([servers[0].kill(), servers[1].kill('SIGTERM'), servers[2].kill()]);
      [kinds[0].args, kinds[1].args] = [slotmeshNode.args, released];
      for (const server of servers) {
        await server.start();
        expect(await usersAt(server)).toEqual(names);
      }
      await changeEverywhere('third');
    });
  },
  'by a clone with the whole history',
);

it('config asks at a terminal before it deletes history, and warns elsewhere', {
  timeout: TEST_MS,
}, async ({ skip }) => {
  needProgram('script', spawnSync('script', ['--version']).error === undefined, skip);
  const name = 'slotmesh-aof-history-seconds';
  const [server] = await storingCluster([slotmeshNode], '--appendonly', 'yes');
  /** `answer` is typed at a terminal if a question comes. Null: there is no terminal. */
  const config = async (words: string, answer: string | null) => {
    await server.call('CONFIG', 'SET', 'slotmesh-scope', 'cluster', name, '3600');
    const line = `'${process.execPath}' '${TOOL}' config ${server.address} ${words}`;
    const child =
      answer === null ? spawn('sh', ['-c', line]) : spawn('script', ['-qec', line, '/dev/null']);
    let output = '';
    let hasAsked = false;
    child.stdout.on('data', (chunk) => {
      output += chunk;
      if (hasAsked || !output.includes('Continue?')) return;
      hasAsked = true;
      child.stdin.write(`${answer}\n`);
    });
    const [code] = await once(child, 'close');
    const [, value] = (await server.call('CONFIG', 'GET', name)) as unknown[];
    return [hasAsked, output.includes('deletes the whole history'), code === 0, String(value)];
  };
  expect(await config(`set ${name} 0`, 'n')).toEqual([true, true, false, '3600']);
  expect(await config(`reset ${name}`, 'y')).toEqual([true, true, true, '0']);
  expect(await config(`set ${name} 0 --yes`, 'n')).toEqual([false, true, true, '0']);
  expect(await config(`set ${name} 7200`, 'n')).toEqual([false, false, true, '7200']);
  expect(await config(`set ${name} 0`, null)).toEqual([false, true, true, '0']);
});
