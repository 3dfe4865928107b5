// PROXY HOTKEYS and PROXY BIGKEYS, and what counts for them.

import { encodeCommand } from '@slotmesh/resp';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { HeavyHitters } from '../../../packages/proxy-core/src/keys/heavy-hitters.ts';
import { LargestSizes } from '../../../packages/proxy-core/src/keys/largest-sizes.ts';
import { Sampler } from '../../../packages/proxy-core/src/keys/sampler.ts';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { startProxy, useProxiedCluster } from './support/proxied-cluster.ts';

const CAPACITY = 8;
/** Few names are frequent, many are rare. */
const name = fc.oneof(fc.constantFrom('a', 'b', 'c'), fc.integer({ max: 50 }).map(String));

describe('heavy hitters', () => {
  it('have bounds that contain the exact count, and miss no frequent name', () => {
    const step = fc.oneof(
      { weight: 20, arbitrary: fc.tuple(name, fc.integer({ min: 1, max: 9 })) },
      { weight: 1, arbitrary: fc.constant('decay' as const) },
    );
    fc.assert(
      fc.property(fc.array(step, { maxLength: 500, size: 'max' }), (steps) => {
        const hitters = new HeavyHitters(CAPACITY);
        const exact = new Map<string, number>();
        for (const one of steps) {
          if (one === 'decay') {
            hitters.decay(0.5);
            for (const [key, count] of exact) exact.set(key, count / 2);
          } else {
            hitters.add(...one);
            exact.set(one[0], (exact.get(one[0]) ?? 0) + one[1]);
          }
        }
        const top = hitters.top();
        expect(top.length).toBe(Math.min(CAPACITY, exact.size));
        for (const { name: key, least, most } of top) {
          expect(least).toBeLessThanOrEqual(exact.get(key) ?? 0);
          expect(most).toBeGreaterThanOrEqual(exact.get(key) ?? 0);
        }
        const total = [...exact.values()].reduce((sum, count) => sum + count, 0);
        const frequent = [...exact].filter(([, count]) => count > total / CAPACITY);
        expect(top.map((one) => one.name)).toEqual(
          expect.arrayContaining(frequent.map(([key]) => key)),
        );
      }),
    );
  });
});

describe('largest sizes', () => {
  it('are those of a list without limits', () => {
    const sizes = fc.array(fc.tuple(name, fc.nat(1000)), { maxLength: 500, size: 'max' });
    fc.assert(
      fc.property(sizes, (all) => {
        const largest = new LargestSizes(CAPACITY);
        const exact = new Map<string, number>();
        for (const [key, bytes] of all) {
          largest.add(0, key, bytes);
          exact.set(key, Math.max(bytes, exact.get(key) ?? 0));
        }
        const expected = [...exact.values()].sort((a, b) => b - a).slice(0, CAPACITY);
        expect(largest.top(0).map(({ bytes }) => bytes)).toEqual(expected);
        for (const { name: key, bytes } of largest.top(0)) expect(bytes).toBe(exact.get(key));
      }),
    );
  });

  it('are forgotten when they were not seen for long', () => {
    const largest = new LargestSizes(1);
    largest.add(0, 'a', 100);
    largest.add(500_000, 'b', 10);
    expect(largest.top(600_000)).toMatchObject([{ name: 'a' }]);
    expect(largest.top(600_001)).toEqual([]);
    largest.add(600_001, 'b', 10);
    expect(largest.top(600_001)).toMatchObject([{ name: 'b', bytes: 10 }]);
  });
});

describe('a sampler', () => {
  it('chooses all events of a quiet time, and stands for all of a busy one', () => {
    let nowMs = 0;
    const sampler = new Sampler({ nowMs: () => nowMs, random: () => 0.5 }, 10);
    const choose = (count: number) => {
      const weights: number[] = [];
      for (let i = 0; i < count; i++) if (sampler.takes(1)) weights.push(sampler.weight);
      return weights;
    };
    expect(choose(100)).toEqual(Array.from({ length: 100 }, () => 1));
    expect(choose(1000)).toEqual(Array.from({ length: 100 }, () => 10));
    nowMs = 1000;
    expect(choose(20)).toEqual([10, ...Array.from({ length: 10 }, () => 1)]);
  });
});

describeWithRedis('a proxy', () => {
  const cluster = useProxiedCluster(redisServer);

  it('tells which keys get the most requests', async () => {
    const proxy = await startProxy(cluster.servers);
    const client = await RawClient.open(proxy.port);
    for (const line of ['GET hot', 'MGET hot b', 'MULTI', 'INCR hot', 'EXEC', 'SPUBLISH x 1']) {
      await client.call(line);
    }
    expect(await client.call('PROXY HOTKEYS')).toBe('*4\r\n$3\r\nhot\r\n:3\r\n$1\r\nb\r\n:1\r\n');
    await client.call('HELLO 3');
    expect(await client.call('proxy hotkeys 1')).toBe('%1\r\n$3\r\nhot\r\n:3\r\n');
    expect(await client.call('PROXY HOTKEYS -1')).toContain('-ERR count must be');
    expect(await client.call('PROXY NOSUCH')).toContain("-ERR unknown subcommand 'NOSUCH'");
    client.close();
    await proxy.stop();
  });

  it('tells which keys are big, also if their names are long or not text', async () => {
    const proxy = await startProxy(cluster.servers);
    const client = await RawClient.open(proxy.port);
    const long = `begin${'x'.repeat(1_000_000)}end`;
    client.socket.write(encodeCommand(['SET', Uint8Array.of(0xff, 0x0d), 'x'.repeat(5000)]));
    client.socket.write(encodeCommand(['MSET', long, 'x'.repeat(3000), 'b', 'x'.repeat(2000)]));
    client.socket.write(encodeCommand(['GET', 'b']));
    await client.take(3);
    const reply = await client.call('PROXY BIGKEYS 3');
    expect(reply).toMatch(/^\*6\r\n\$2\r\n\xff\r\r\n:50\d\d\r\n\$\d+\r\nbeginx+\.\.\. \(\d+ more/);
    expect(reply).toMatch(/x+end\r\n:30\d\d\r\n\$1\r\nb\r\n:20\d\d\r\n$/);
    expect(reply.length).toBeLessThan(300);
    client.close();
    await proxy.stop();
  });

  it('ignores clients that are not logged in', async () => {
    const proxy = await startProxy(cluster.servers, { password: 'secret' });
    const client = await RawClient.open(proxy.port);
    expect(await client.call('GET a')).toContain('-NOAUTH');
    expect(await client.call('PROXY HOTKEYS')).toContain('-NOAUTH');
    await client.call('AUTH secret');
    expect(await client.call('PROXY HOTKEYS')).toBe('*0\r\n');
    client.close();
    await proxy.stop();
  });
});
