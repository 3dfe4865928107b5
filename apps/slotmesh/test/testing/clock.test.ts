import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { describe, expect, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { type Lifetime, startCluster, startServer } from '../../src/testing/index.ts';

const NOW = Date.UTC(2001, 0, 1);
const HOUR_MS = 3_600_000;
const LIBRARY = "#!lua name=one\nredis.register_function('f', function() return 1 end)";

async function started<T extends Lifetime>(starting: Promise<T>): Promise<T> {
  return forTest(await starting);
}

describe('advance', () => {
  it.each([0, 4000])(
    'comes after commands that were sent before, with a delay of %i ms',
    async (delayMs) => {
      const server = await started(startServer());
      const ioredis = new Redis({ Connector: server.Connector });
      const nodeRedis = await createClient({ url: server.url }).connect();
      await ioredis.ping();
      server.delay(delayMs);
      const pops = [
        server.call('BLPOP', 'l', 600),
        ioredis.blpop('l', 600),
        nodeRedis.blPop('l', 600),
      ];
      await server.advance('1 hour');
      await server.advance(delayMs);
      expect(await Promise.all(pops)).toEqual([null, null, null]);
      ioredis.disconnect();
      nodeRedis.destroy();
    },
  );

  it('waits for a client that is still connecting, through the proxy', async () => {
    const cluster = await started(startCluster({ replicas: 0, proxy: true }));
    const redis = new Redis(cluster.proxy.url);
    const replies = [redis.set('a', 1, 'EX', 600), redis.blpop('l', 600)];
    await cluster.advance('1 hour');
    expect(await Promise.all([...replies, redis.get('a')])).toEqual(['OK', null, null]);
    redis.disconnect();
  });
});

it('has a clock that starts at `now`, and can be set in both directions', async () => {
  const server = await started(startServer({ now: '2001-01-01T00:00:00Z' }));
  const hours = (ms: number) => Math.floor((ms - NOW) / HOUR_MS);
  expect(hours(server.now)).toBe(0);
  const set = server.call('SET', 'a', 1, 'EX', 3600);
  await server.setTime(NOW + 2 * HOUR_MS);
  expect([await set, await server.call('GET', 'a')]).toEqual(['OK', null]);
  await server.setTime(new Date(NOW - HOUR_MS));
  await server.restart();
  const [seconds] = (await server.call('TIME')) as string[];
  expect(hours(Number(seconds) * 1000)).toBe(-1);
  await server.reset();
  expect(hours(server.now)).toBe(0);
  await expect(server.setTime('soon')).rejects.toThrow("not 'soon'");
});

describe('reset', () => {
  it('returns a server to its start, and keeps its connections', async () => {
    const server = await started(startServer({ data: { jobs: ['\ufeffa'] } }));
    const redis = new Redis(server.port, { retryStrategy: null });
    await redis.pipeline().del('jobs').set('old', 1).function('LOAD', LIBRARY).save().exec();
    await server.advance('1 day');
    const blocked = redis.blpop('jobs', 0);
    await server.call('CONFIG', 'SET', 'maxmemory', 1, 'requirepass', 'x', 'replica-priority', 1);
    server.delay(100);
    server.pause();
    await server.reset();
    expect(await blocked).toBeNull();
    expect(await server.call('LPOP', 'jobs')).toBe('\ufeffa');
    expect(await redis.function('LIST')).toEqual([]);
    await redis.set('new', 1, 'PXAT', Date.now() + HOUR_MS);
    expect(await redis.keys('*')).toEqual(['new']);
    redis.disconnect();
    await server.restart();
    expect(await server.call('DBSIZE')).toBe(0);
  });

  it.each([false, true])('heals a cluster (durable: %s)', async (durable) => {
    const cluster = await started(startCluster({ data: { a: 1 }, now: NOW, proxy: true, durable }));
    await cluster.proxy.call('MSET', 'a', 2, 'b', 2);
    cluster.nodeOf('a').kill();
    await cluster.advance('1 day');
    cluster.partition([cluster.nodeOf('b')]);
    await cluster.reset();
    expect(cluster.nodes.every(({ state }) => state === 'running')).toBe(true);
    expect(Math.floor((cluster.now - NOW) / HOUR_MS)).toBe(0);
    cluster.nodeOf('a').kill();
    await cluster.healed();
    expect(await cluster.proxy.call('MGET', 'a', 'b')).toEqual(['1', null]);
  });
});
