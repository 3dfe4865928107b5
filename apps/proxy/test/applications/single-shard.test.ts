// Queues without a hash tag, through the proxy of a single shard with default settings.

import { it, onTestFinished } from 'vitest';
import { startCluster } from '../../../slotmesh/src/testing/index.ts';
import { RedisProxy } from '../../src/index.ts';
import { useBullmq } from './bullmq.ts';

it('bullmq with its default prefix', async () => {
  const cluster = await startCluster({ singleShard: true });
  onTestFinished(() => cluster.stop());
  const proxy = await RedisProxy.start({ cluster: cluster.nodes, port: 0, logLevel: 'warning' });
  onTestFinished(() => proxy.stop());
  await useBullmq({ port: proxy.port, kind: 'proxy' }, 'jobs', 'bull');
});
