// The cache of node-redis, through the proxy.

import { BasicClientSideCache, createClient } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

describeWithRedis('node-redis with its cache', () => {
  const cluster = useProxiedCluster(redisServer);

  it('reads from the cache until a key changes, on each shard', async () => {
    const clientSideCache = new BasicClientSideCache();
    const socket = { host: '127.0.0.1', port: cluster.proxy.port };
    const client = createClient({ socket, RESP: 3, clientSideCache });
    await client.connect();
    onTestFinished(() => client.destroy());
    const writer = await cluster.connect();
    for (const key of ['a', 'b', 'c']) {
      const { hitCount } = clientSideCache.stats();
      await until('a read hits the cache', async () => {
        expect(await client.get(key)).toBeNull();
        return clientSideCache.stats().hitCount > hitCount;
      });
      await writer.call(`SET ${key} other`);
      await until('the change shows', async () => (await client.get(key)) === 'other');
      await client.set(key, 'own');
      expect(await client.get(key)).toBe('own');
    }
  });
});
