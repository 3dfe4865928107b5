// Packages of npm, and queues as applications write them, run unchanged: with one of our nodes, with a cluster of them, and through the
// proxy.

import { afterAll, beforeAll, describe, it } from 'vitest';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { Fleet, formClusterByHand } from '../../../../scripts/testing/servers/fleet.ts';
import { PlainServers } from '../../../../scripts/testing/servers/plain-servers.ts';
import { ours } from '../../../../scripts/testing/servers/server-process.ts';
import type { RedisProxy } from '../../src/index.ts';
import { startProxy } from '../support/proxied-cluster.ts';
import { useBeeQueue } from './bee-queue.ts';
import { useBullmq } from './bullmq.ts';
import { useCache } from './cache.ts';
import { useChat } from './chat.ts';
import { connectIoredis, connectNodeRedis, type Deployment } from './deployment.ts';
import { useJobQueue } from './job-queue.ts';
import { listQueueOfIoredis, listQueueOfNodeRedis } from './list-queues.ts';
import { useLocks } from './locks.ts';
import { useOwnCommands } from './own-commands.ts';
import { rateLimitsOfIoredis, rateLimitsOfNodeRedis } from './rate-limits.ts';
import { useSessions } from './sessions.ts';
import { streamQueueOfIoredis, streamQueueOfNodeRedis } from './stream-queues.ts';

const queues = {
  'a queue on lists with ioredis': listQueueOfIoredis,
  'a queue on lists with node-redis': listQueueOfNodeRedis,
  'a queue on a stream with ioredis': streamQueueOfIoredis,
  'a queue on a stream with node-redis': streamQueueOfNodeRedis,
};

describeWithRedis('applications', () => {
  const plain = new PlainServers();
  const fleet = new Fleet();
  let proxy: RedisProxy;
  const ports = { node: 0, cluster: 0 };

  beforeAll(async () => {
    const [node, members] = await Promise.all([plain.start(ours), fleet.start([ours, ours, ours])]);
    await formClusterByHand(members);
    proxy = await startProxy(members);
    Object.assign(ports, { node: node.port, cluster: members[0].port });
  });
  afterAll(async () => {
    await proxy?.stop();
    await Promise.all([plain.dispose(), fleet.dispose()]);
  });

  describe.each<[string, () => Deployment]>([
    ['one node', () => ({ port: ports.node, kind: 'server' })],
    ['a cluster', () => ({ port: ports.cluster, kind: 'cluster' })],
    ['a cluster behind the proxy', () => ({ port: proxy.port, kind: 'proxy' })],
  ])('with %s', (name, deployment) => {
    it('express-session with connect-redis', () => useSessions(deployment()));

    it('keyv with @keyv/redis', () => useCache(deployment()));

    it.each([
      ['ioredis', connectIoredis],
      ['node-redis', connectNodeRedis],
    ])('socket.io with @socket.io/redis-streams-adapter and %s', (client, connect) =>
      useChat(deployment(), connect, `chat:${name}:${client}`),
    );

    it('bullmq', () => useBullmq(deployment(), `bullmq:${name}`));

    // The package knows no cluster clients.
    if (name !== 'a cluster') it('bee-queue', () => useBeeQueue(deployment(), `bee:${name}`));

    it('redlock', () => useLocks(deployment(), `locks:${name}`));

    it.each([
      ['ioredis', rateLimitsOfIoredis],
      ['node-redis', rateLimitsOfNodeRedis],
    ])('rate-limiter-flexible with %s', (client, use) =>
      use(deployment(), `limits:${name}:${client}`),
    );

    it('scripts as commands of ioredis', () => useOwnCommands(deployment(), `accounts:${name}`));

    it.each(Object.entries(queues))('%s', (queue, connectTo) =>
      useJobQueue(connectTo(deployment()), `${name}:${queue}`),
    );
  });
});
