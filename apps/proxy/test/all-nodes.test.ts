// Commands for all nodes: DBSIZE, KEYS, SCAN, FLUSHALL, RANDOMKEY, INFO.

import { describe, expect, it } from 'vitest';
import { mergeInfo } from '../../../packages/proxy-core/src/commands/info.ts';
import { type RawClient, stringsIn } from '../../../scripts/testing/clients/raw-client.ts';
import { describeWithNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import {
  ours,
  redisServer,
  type ServerKind,
} from '../../../scripts/testing/servers/server-process.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

it('INFO has sums, and the facts of the proxy', () => {
  const text = (memory: number, keys: string) =>
    `# Memory\r\nused_memory:${memory}\r\nused_memory_human:x\r\n\r\n# Keyspace\r\n${keys}`;
  const texts = [
    text(1_000_000, ''),
    text(2_145_728, 'db0:keys=2,expires=1,avg_ttl=100\r\n'),
    text(0, 'db0:keys=5,expires=3,avg_ttl=300\r\n'),
  ];
  expect(mergeInfo(texts, new Map())).toBe(
    '# Memory\r\nused_memory:3145728\r\nused_memory_human:3.00M\r\n\r\n' +
      '# Keyspace\r\ndb0:keys=7,expires=4,avg_ttl=250\r\n',
  );
  expect(mergeInfo(['role:slave\r\n'], new Map([['role', 'master']]))).toBe('role:master\r\n');
});

describeWithRedis('a proxy', () => {
  describe.each([redisServer, ours])('for three nodes of $name', testCommands);
});
describeWithNewerServers('a proxy for three nodes', testCommands);

function testCommands(kind: ServerKind): void {
  const cluster = useProxiedCluster(kind);
  const keys = Array.from({ length: 1000 }, (_, i) => `key:${i}`);

  async function fill(client: RawClient): Promise<void> {
    client.socket.write(`FLUSHALL\r\n${keys.map((key) => `SET ${key} 1\r\n`).join('')}`);
    expect(new Set(await client.take(1 + keys.length))).toEqual(new Set(['+OK\r\n']));
  }

  it('finds each key once', async () => {
    const client = await cluster.connect();
    await fill(client);
    expect((await client.scan('key:*')).sort()).toEqual([...keys].sort());
    expect(stringsIn(await client.call('KEYS key:*')).sort()).toEqual([...keys].sort());
    expect(keys).toContain(stringsIn(await client.call('RANDOMKEY'))[0]);
  });

  it('executes them in the order of the pipeline', async () => {
    const client = await cluster.connect();
    await fill(client);
    client.socket.write('DBSIZE\r\nDEL key:1 key:2\r\nDBSIZE\r\nFLUSHALL\r\nSET a 1\r\nDBSIZE\r\n');
    expect(await client.take(6)).toEqual([
      ...[':1000\r\n', ':2\r\n', ':998\r\n', '+OK\r\n', '+OK\r\n', ':1\r\n'],
    ]);
  });

  it('looks like one server in INFO', async () => {
    const client = await cluster.connect();
    await fill(client);
    const info = await client.call('INFO');
    expect(info).toMatch(/(redis|server)_mode:standalone\r\n/);
    expect(info).toContain(`tcp_port:${cluster.proxy.port}\r\n`);
    expect(info).toContain('db0:keys=1000,');
    expect(info).toMatch(/redis_version:\d/);
  });
}
