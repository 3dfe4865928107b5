import { Cluster, Redis } from 'ioredis';
import { createClient } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { startCluster, startServer } from '../../src/testing/index.ts';

it('serves a cluster and its proxy with TLS, also after a failover', async () => {
  const cluster = await startCluster({ tls: true, proxy: true, data: { a: '1', b: '2' } });
  onTestFinished(() => cluster.stop());
  const tls = { ...cluster.tls };
  const direct = new Cluster([{ host: '127.0.0.1', port: cluster.port }], {
    redisOptions: { tls },
  });
  const proxied = createClient({ url: cluster.proxy.url, socket: { tls: true, ...tls } });
  onTestFinished(() => direct.disconnect());
  await proxied.on('error', () => undefined).connect();
  onTestFinished(() => proxied.destroy());
  direct.on('error', () => undefined);
  expect([await direct.get('a'), await direct.get('b')]).toEqual(['1', '2']);

  await cluster.nodeOf('a').call('WAIT', 1, 0);
  cluster.nodeOf('a').kill();
  await cluster.healed();
  expect(await proxied.mGet(['a', 'b'])).toEqual(['1', '2']);
});

it('serves only clients of a single server that speak TLS and trust its authority', async () => {
  const server = forTest(await startServer({ tls: true, config: { requirepass: 'secret' } }));
  expect(server.url).toBe(`rediss://:secret@127.0.0.1:${server.port}`);
  const ping = (url: string, options = {}) => {
    return forTest(new Redis(url, { retryStrategy: () => null, ...options }))
      .on('error', () => undefined)
      .ping();
  };
  expect(await ping(server.url, { tls: server.tls })).toBe('PONG');
  await expect(ping(server.url)).rejects.toThrow();
  await expect(ping(server.url.replace('rediss', 'redis'))).rejects.toThrow();
  await expect(startServer({ config: { 'tls-auth-clients': 'yes' } })).rejects.toThrow(
    'option tls',
  );
});
