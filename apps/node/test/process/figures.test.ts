// The figures that operators and their tools read: INFO and MEMORY STATS beside a real server, in every role, and whether
// they say what is true.

import { afterEach, describe, expect, it } from 'vitest';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { fill, infoNumber } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  ours,
  redisServer,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

/** Fields that appear as commands are used. */
const BY_USE = /^(cmdstat_|errorstat_|latency_percentiles_)/;

async function fieldNames(server: ServerProcess): Promise<string[]> {
  const text = String(await server.call('INFO', 'everything'));
  return [...text.matchAll(/^(# \w+|\w+(?=:))/gm)]
    .map(([name]) => name)
    .filter((name) => !BY_USE.test(name));
}

/** We also have fields of later versions, and some of our own. */
function expectAllInOrder(mine: readonly string[], real: readonly string[]): void {
  expect(mine.filter((name) => real.includes(name))).toEqual(real);
}

describeWithRedis('INFO has each field of redis-server, in its order', () => {
  const servers = usePlainServers(afterEach);

  it.each([['a single server'], ['a cluster node', '--cluster-enabled', 'yes']])(
    'as %s',
    async (_name, ...args) => {
      const [real, mine] = [
        await servers.start(redisServer, ...args),
        await servers.start(ours, ...args),
      ];
      expectAllInOrder(await fieldNames(mine), await fieldNames(real));
    },
  );

  it('as a primary and as its replica', async () => {
    const names: string[][] = [];
    for (const kind of [redisServer, ours]) {
      const primary = await servers.start(kind, '--min-replicas-to-write', '1');
      const replica = await servers.startReplica(kind, primary);
      await eventually('the link is up', async () => {
        expect(String(await replica.call('INFO', 'replication'))).toContain('link_status:up');
        expect(String(await primary.call('INFO', 'replication'))).toContain('state=online');
      });
      names.push([...(await fieldNames(primary)), ...(await fieldNames(replica))]);
    }
    expectAllInOrder(names[1], names[0]);
  });

  it('and MEMORY STATS as well', async () => {
    const names: string[][] = [];
    for (const kind of [redisServer, ours]) {
      const server = await servers.start(kind);
      await server.call('SET', 'a', 'b');
      const flat = (await server.call('MEMORY', 'STATS')) as unknown[];
      names.push(flat.filter((_, i) => i % 2 === 0).map(String));
    }
    expect(names[1]).toEqual(names[0]);
  });
});

describe('used memory', () => {
  const servers = usePlainServers(afterEach);

  it('rises and falls with the data, which go back to the system', async () => {
    const server = await servers.start(ours);
    const atRest = await infoNumber(server, 'used_memory');
    await fill(server, 100_000, 800);
    const full = await infoNumber(server, 'used_memory');
    const resident = await infoNumber(server, 'used_memory_rss');
    expect(full - atRest).toBeGreaterThan(80_000_000);
    expect(await infoNumber(server, 'used_memory_dataset')).toBeGreaterThan(80_000_000);
    await server.call('FLUSHALL');
    expect(await infoNumber(server, 'used_memory')).toBeLessThan(atRest + 1_000_000);
    expect(await infoNumber(server, 'used_memory_peak')).toBeGreaterThanOrEqual(full);
    await eventually('the memory is given back', async () => {
      expect(await infoNumber(server, 'used_memory_rss')).toBeLessThan(resident - 60_000_000);
    });
  });

  it('is what maxmemory limits, also where the limit is lowered and nobody writes', async () => {
    const server = await servers.start(ours, '--maxmemory-policy', 'allkeys-lru');
    await fill(server, 20_000, 800);
    const limit = Math.floor((await infoNumber(server, 'used_memory')) / 2);
    await server.call('CONFIG', 'SET', 'maxmemory', String(limit));
    await eventually('keys are evicted', async () => {
      expect(await infoNumber(server, 'used_memory')).toBeLessThanOrEqual(limit);
    });
    expect(await infoNumber(server, 'evicted_keys')).toBeGreaterThan(5000);
    expect(await server.call('DBSIZE')).toBeGreaterThan(5000);
  });
});

describe('maxmemory-clients', () => {
  const servers = usePlainServers(afterEach);

  it('disconnects the client that takes most, but none in NO-EVICT mode', async () => {
    const server = await servers.start(ours, '--maxmemory-clients', '2mb');
    const open = () => RespConnection.open(server.port);
    const [small, large, exempt] = [await open(), await open(), await open()];
    await exempt.call('CLIENT', 'NO-EVICT', 'on');
    await small.call('CLIENT', 'SETNAME', 'small');
    const value = 'x'.repeat(1_200_000);
    await exempt.call('MULTI');
    expect(await exempt.call('SET', 'key', value)).toBe('QUEUED');
    await large.call('MULTI');
    await large.call('SET', 'key', value).catch(() => undefined);
    await eventually('the large client is disconnected', () => expect(large.isOpen).toBe(false));
    expect(await infoNumber(server, 'evicted_clients')).toBe(1);
    expect(await small.call('CLIENT', 'GETNAME')).toBe('small');
    expect(await exempt.call('DISCARD')).toBe('OK');
    for (const client of [small, exempt]) client.close();
  });
});
