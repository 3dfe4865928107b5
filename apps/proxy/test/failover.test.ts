// Clients use the proxy while primaries are killed and paused, and while slots move.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { cluster as redisCliCluster } from '../../../scripts/testing/clients/redis-cli.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import { ours, redisServer } from '../../../scripts/testing/servers/server-process.ts';
import type { RedisProxy } from '../src/index.ts';
import { CheckedClient } from './support/checked-client.ts';
import { startProxy } from './support/proxied-cluster.ts';

const CLIENTS = 20;
const UNKNOWN_OUTCOME = '-ERR connection to the node lost, the command may have been executed\r\n';

describeWithRedis('a proxy', () => {
  describe.each([redisServer, ours])('for primaries and replicas of $name', (kind) => {
    let cluster: ReplicaCluster;
    let proxy: RedisProxy;
    beforeAll(async () => {
      cluster = await ReplicaCluster.start({ kind, nodeTimeoutMs: 1500 });
      proxy = await startProxy([cluster.members[0].server], { nodeTimeoutSeconds: 5 });
    });
    afterAll(async () => {
      await proxy?.stop();
      await cluster?.dispose();
    });

    it('lets commands wait for a new primary, and only a write in flight may fail', async () => {
      const client = await RawClient.open(proxy.port);
      const key = keyForSlot(0);
      const replies: string[] = [];
      for (let i = 0; i < 100; i++) replies.push(await client.call(`SET ${key} ${i}`));
      const [primary] = await cluster.primariesNow();
      client.socket.write(`GET ${key}\r\n`.repeat(100));
      await cluster.kill(primary);
      expect((await client.take(100)).filter((reply) => reply[0] !== '$')).toEqual([]);
      for (let i = 0; i < 100; i++) replies.push(await client.call(`SET ${key} ${i}`));
      const failed = replies.filter((reply) => reply !== '+OK\r\n');
      expect(failed.length === 0 || failed.join() === UNKNOWN_OUTCOME).toBe(true);
      expect(await client.call(`GET ${key}`)).toBe('$2\r\n99\r\n');
      client.close();
      await cluster.restart(primary);
      await cluster.untilSettled();
    });

    it('answers each command once and in order, whatever happens to the nodes', async () => {
      const clients = await Promise.all(
        Array.from({ length: CLIENTS }, (_, id) => CheckedClient.start(proxy.port, id)),
      );
      const [first, second, third] = await cluster.primariesNow();
      await redisCliCluster(
        ...['reshard', first.server.address, '--cluster-from', first.id],
        ...['--cluster-to', second.id, '--cluster-slots', '50', '--cluster-yes'],
      );
      await cluster.kill(second);
      // A cluster of three survives the loss of another primary once the others know the new one.
      await cluster.untilKnown(await cluster.untilReplaced(second));
      cluster.pause(third);
      await cluster.untilReplaced(third);
      cluster.resume(third);
      await Promise.all(clients.map((client) => client.stop()));
      expect(clients.flatMap(({ mistakes }) => mistakes)).toEqual([]);
      const replyCount = clients.reduce((sum, client) => sum + client.replyCount, 0);
      const errorCount = clients.reduce((sum, client) => sum + client.errorCount, 0);
      expect(errorCount).toBeLessThan(replyCount / 10);
    });
  });
});
