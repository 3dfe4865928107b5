// Rows that are more than one client's commands. Each starts and ends with an empty server.

import assert from 'node:assert/strict';
import { fill, pump, SetBatch } from '../../../../scripts/bench/loads.ts';
import { until } from '../../../../scripts/testing/eventually.ts';
import { infoNumber } from '../../../../scripts/testing/servers/plain-servers.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { Client } from '../growth/client.ts';
import { cpuOf } from './measure.ts';

/** One turn, with its counts multiplied by `scale`. Returns the CPU time per message, key or connection. */
type Workload = (server: ServerProcess, scale: number) => Promise<number>;

export const WORKLOADS: ReadonlyMap<string, Workload> = new Map([
  ['PUBLISH to 1,000 subscribers', publish],
  ['QUIT on a new connection', reconnect],
  ['SET with eviction', evict],
  ['expiry of a million keys at once', expire],
]);

async function publish(server: ServerProcess, scale: number): Promise<number> {
  const messages = 10;
  const clients: Client[] = [];
  try {
    while (clients.length < 1000 * scale) clients.push(await Client.open(server.port));
    await Promise.all(clients.map((client) => client.call('SUBSCRIBE', 'news')));
    const us = await cpuOf(server, async () => {
      for (let i = 0; i < messages; i++) {
        const received = clients.map((client) => client.send({ pieces: [], count: 1 }));
        await Promise.all([server.call('PUBLISH', 'news', 'x'.repeat(64)), ...received]);
      }
    });
    return us / messages;
  } finally {
    for (const client of clients) client.close();
  }
}

async function reconnect(server: ServerProcess, scale: number): Promise<number> {
  const connections = 1000 * scale;
  const us = await cpuOf(server, async () => {
    for (let i = 0; i < connections; i++) {
      const client = await Client.open(server.port);
      await client.call('QUIT').finally(() => client.close());
    }
  });
  return us / connections;
}

async function evict(server: ServerProcess, scale: number): Promise<number> {
  const keys = 100_000 * scale;
  await server.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru');
  await fill(server.port, Math.max(keys, 20_000), { valueBytes: 100 });
  await server.call('CONFIG', 'SET', 'maxmemory', await infoNumber(server, 'used_memory'));
  await server.call('CONFIG', 'RESETSTAT');
  const us = await cpuOf(server, () =>
    fill(server.port, keys, { valueBytes: 100, prefix: 'new:' }),
  );
  assert.ok(
    scale < 1 || (await infoNumber(server, 'evicted_keys')) > keys / 2,
    'few keys were evicted',
  );
  await server.call('CONFIG', 'SET', 'maxmemory', 0);
  await server.call('FLUSHALL', 'SYNC');
  return us / keys;
}

async function expire(server: ServerProcess, scale: number): Promise<number> {
  const keys = 1_000_000 * scale;
  const batch = new SetBatch(500, 16, 10);
  await server.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
  await pump(server.port, keys / batch.count, (i) => batch.from(i * batch.count), batch.count);
  assert.ok(Number(await server.call('DBSIZE')) > 0.99 * keys, 'keys have expired too early');
  const us = await cpuOf(server, async () => {
    await server.call('DEBUG', 'SET-ACTIVE-EXPIRE', 1);
    const isEmpty = async () => (await server.call('DBSIZE')) === 0;
    await until('all keys have expired', isEmpty, { timeoutMs: 300_000 });
  });
  return us / keys;
}
