// DEBUG RESTART and CRASH-AND-RECOVER: a new node in the same process.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { NodeProcess } from '../support/node-process.ts';

const PATIENT = { timeout: 30_000 };

async function start(args: string[] = [], cluster = false): Promise<NodeProcess> {
  const dir = mkdtempSync(join(tmpdir(), 'slotmesh-node-'));
  const configFile = join(dir, 'redis.conf');
  writeFileSync(configFile, 'enable-debug-command yes\nsave 3600 1\n');
  return forTest(await NodeProcess.start(args, { dir, configFile, cluster }));
}

async function ask(node: NodeProcess, line: string): Promise<string> {
  const client = await node.client();
  try {
    return await client.text(...line.split(' '));
  } finally {
    client.close();
  }
}

async function restart(node: NodeProcess, line: string): Promise<void> {
  const starts = () => node.log.split('Ready to accept connections').length;
  const before = starts();
  await expect(ask(node, line)).rejects.toThrow();
  await expect.poll(starts, PATIENT).toBe(before + 1);
}

it('RESTART keeps data and settings, and CRASH-AND-RECOVER loses what was not saved', async () => {
  const node = await start();
  await ask(node, 'SET k saved');
  await ask(node, 'CONFIG SET maxmemory 100000000');
  await restart(node, 'DEBUG RESTART');
  expect(await ask(node, 'GET k')).toBe('saved');

  await ask(node, 'SET k lost');
  await ask(node, 'CONFIG SET maxmemory 200000000');
  await restart(node, 'DEBUG CRASH-AND-RECOVER 10');
  expect(await ask(node, 'GET k')).toBe('saved');
  expect(await ask(node, 'INFO memory')).toContain('maxmemory:100000000\r');

  await ask(node, 'SET k last');
  expect((await node.end()).code).toBe(0);
  expect(node.log).toContain('bye bye');
});

it.each(['RESTART', 'CRASH-AND-RECOVER'])(
  '%s keeps the id and the append-only file of a cluster node with I/O threads',
  async (name) => {
    const args = ['--appendonly', 'yes', '--appendfsync', 'always', '--io-threads', '2'];
    const node = await start([...args, '--unixsocket', 'node.sock'], true);
    const id = await ask(node, 'CLUSTER MYID');
    await ask(node, 'CLUSTER ADDSLOTSRANGE 0 16383');
    await expect.poll(() => ask(node, 'SET k v'), PATIENT).toBe('OK');
    await restart(node, `DEBUG ${name}`);
    expect(await ask(node, 'CLUSTER MYID')).toBe(id);
    await expect.poll(() => ask(node, 'GET k'), PATIENT).toBe('v');
  },
);

it('SIGTERM ends the process during the delay', async () => {
  const node = await start();
  await expect(ask(node, 'DEBUG RESTART 9223372036854775807')).rejects.toThrow();
  expect((await node.end()).code).toBe(0);
});

it('the node keeps running if the restart is refused or fails', async () => {
  const node = await start();
  expect(await ask(node, 'DEBUG RESTART soon')).toMatch(/not an integer/);
  const client = await node.client();
  await client.call('MULTI');
  await client.call('DEBUG', 'RESTART');
  expect(await client.text('EXEC')).toMatch(/not allowed inside a transaction/);
  client.close();
  rmSync(node.dir, { recursive: true });
  expect(await ask(node, 'DEBUG RESTART')).toMatch(/failed to restart the server/);
  expect(await ask(node, 'PING')).toBe('PONG');
});
