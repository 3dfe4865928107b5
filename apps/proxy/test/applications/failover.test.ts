// Packages on a cluster in which the primary of their keys is killed in the middle of their work.
//
// The adapter of `socket.io` is tested with `ioredis` only. With `node-redis` 6 it loses messages on any cluster: that client rejects commands
// that are under way when it reads the cluster's slots anew.

import { startCluster, type TestCluster } from 'slotmesh/testing';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { startProxy } from '../support/proxied-cluster.ts';
import { useBeeQueue } from './bee-queue.ts';
import { useBullmq } from './bullmq.ts';
import { useChat } from './chat.ts';
import { connectIoredis, type Deployment } from './deployment.ts';
import { useLocks } from './locks.ts';
import { useOwnCommands } from './own-commands.ts';
import { rateLimitsOfIoredis, rateLimitsOfNodeRedis } from './rate-limits.ts';

describe('while a primary is killed', () => {
  let cluster: TestCluster;
  let deployment: Deployment;

  /** Kills the primary of a key. Its replica takes its place, and it comes back as a replica. */
  async function disturb(key: string): Promise<void> {
    await cluster.healed();
    const primary = cluster.nodeOf(key);
    primary.kill();
    await cluster.healed();
    await primary.restart();
    await cluster.healed();
  }

  beforeAll(async () => {
    cluster = await startCluster();
    deployment = { port: cluster.port, kind: 'cluster', disturb };
  });
  afterAll(() => cluster?.stop());

  it('bullmq does all jobs', () => useBullmq(deployment, 'bullmq'));

  // The package knows no cluster clients, and loads its scripts only once.
  it('bee-queue does all jobs, through the proxy', async () => {
    const proxy = forTest(await startProxy([cluster]));
    await useBeeQueue({ port: proxy.port, kind: 'proxy', disturb }, 'bee');
  });

  it('redlock keeps its locks', () => useLocks(deployment, 'locks'));

  it.each([
    ['ioredis', rateLimitsOfIoredis],
    ['node-redis', rateLimitsOfNodeRedis],
  ])('rate-limiter-flexible with %s keeps its limits', (client, use) => use(deployment, client));

  it('commands of ioredis go on', () => useOwnCommands(deployment, 'accounts'));

  it('socket.io with ioredis goes on', () => useChat(deployment, connectIoredis, 'chat'));
});
