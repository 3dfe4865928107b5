// A node under the limits of a container or a batch system takes the work that fits.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { needProgram } from '../../../../scripts/testing/installed.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { NodeProcess, type StartOptions } from '../support/node-process.ts';

const GIB = 2 ** 30;

async function start(options: StartOptions) {
  const node = forTest(await NodeProcess.start(['--save', ''], { cluster: false, ...options }));
  const client = forTest(new Redis(node.port, '127.0.0.1', { retryStrategy: null }));
  return { node, client };
}

it('reserves little of a limited address space', async ({ skip }) => {
  needProgram('prlimit', spawnSync('prlimit', ['--version']).status === 0, skip);
  const { node, client } = await start({ launcher: ['prlimit', `--as=${64 * GIB}`] });
  const reserved = () =>
    1024 * Number(/VmSize:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))![1]);
  const before = reserved();
  for (let i = 0; i < 10; i++) await client.setrange(`image:${i}`, 2_000_000, 'x');
  expect(await client.bitcount('image:0')).toBe(4);
  expect(reserved() - before).toBeLessThan(2 * GIB);
});

it('takes a transaction that is larger than its budget, because the queue is off the heap', async () => {
  const { client } = await start({ nodeArgs: ['--max-old-space-size=128'] });
  const [transaction, value] = [client.multi(), 'x'.repeat(100_000)];
  for (let i = 0; i < 700; i++) transaction.set(`page:${i}`, value);
  await transaction.exec();
  expect(await client.dbsize()).toBe(700);
});
