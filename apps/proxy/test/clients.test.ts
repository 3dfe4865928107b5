// Clients that know nothing of the cluster work through the proxy with their defaults: in a healthy cluster, while slots move, and while
// a primary fails.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { clientLibraries as clusterLibraries } from '../../../scripts/testing/clients/cluster-clients.ts';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { cluster as redisCliCluster } from '../../../scripts/testing/clients/redis-cli.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { nodeOn } from '../../../scripts/testing/servers/cluster-view.ts';
import { type Member, ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import { ours, redisServer } from '../../../scripts/testing/servers/server-process.ts';
import type { RedisProxy } from '../src/index.ts';
import { allCells, MOVING_SLOTS, useDuring } from './support/matrix.ts';
import { startProxy } from './support/proxied-cluster.ts';

const LAST_MOVING = MOVING_SLOTS - 1;

describeWithRedis('through a proxy', () => {
  describe.each([redisServer, ours])('for a cluster of $name', (kind) => {
    const isRedis = kind === redisServer;
    const cells = allCells();
    let cluster: ReplicaCluster;
    let proxy: RedisProxy;
    beforeAll(async () => {
      cluster = await ReplicaCluster.start({ kind, nodeTimeoutMs: 1500 });
      proxy = await startProxy([cluster.members[0].server]);
    });
    afterAll(async () => {
      await proxy?.stop();
      await cluster?.dispose();
    });

    /** CLUSTER MIGRATESLOTS, which only our nodes have. */
    async function moveAtomically(from: Member, to: Member): Promise<void> {
      const range = ['SLOTSRANGE', 0, LAST_MOVING];
      await from.server.call('CLUSTER', 'MIGRATESLOTS', ...range, 'NODE', to.id);
      await eventually('the slots have moved', async () => {
        const { slots } = await nodeOn(to.server, to.server.port);
        expect(slots).toContain(`0-${LAST_MOVING}`);
      });
    }

    for (const cell of cells) {
      it(cell.name, async () => {
        await cell.begin(proxy.port);
        await cell.use();
        await cell.end();
        expect(cell.mistakes).toEqual([]);
      });
    }

    it.each(clusterLibraries)('$name as a cluster client', async ({ connect }) => {
      const client = await connect(proxy.port);
      const keys = Array.from({ length: 100 }, (_, i) => `key:${i}`);
      await Promise.all(keys.map((key) => client.set(key, key)));
      expect(await Promise.all(keys.map((key) => client.get(key)))).toEqual(keys);
      await client.quit();
      expect(client.errors).toEqual([]);
    });

    it('reads from replicas do not disturb WATCH, WAIT and SCAN', async () => {
      const keys = Array.from({ length: 100 }, (_, i) => `replicated:${i}`);
      const writer = await RawClient.open(proxy.port);
      for (const key of keys) await writer.call(`SET ${key} 1`);
      writer.close();
      await eventually('all nodes name the replicas', async () => {
        for (const { server } of cluster.members) {
          const ranges = (await server.call('CLUSTER', 'SLOTS')) as unknown[][];
          expect(ranges.filter(({ length }) => length < 4)).toEqual([]);
        }
      });
      const other = await startProxy([cluster.members[0].server], { reads: 'roundRobin' });
      const client = await RawClient.open(other.port);
      for (const key of keys) {
        client.socket.write(`SET ${key} 2\r\nWATCH ${key}\r\nGET ${key}\r\n`);
        client.socket.write(`MULTI\r\nGET ${key}\r\nEXEC\r\n`);
        const replies = await client.take(6);
        expect([replies[2], replies[5]]).toEqual(['$1\r\n2\r\n', '*1\r\n$1\r\n2\r\n']);
      }
      expect(await client.call('WAIT 1 0')).toBe(':1\r\n');
      const found = await client.scan('replicated:*');
      expect(found.sort()).toEqual(keys.sort());
      client.close();
      await other.stop();
    });

    describe('while slots move', () => {
      beforeAll(() =>
        useDuring(cells, proxy.port, 'slots move', async () => {
          const [first, second, third] = await cluster.primariesNow();
          await redisCliCluster(
            ...['reshard', first.server.address, '--cluster-from', first.id],
            ...['--cluster-to', second.id, '--cluster-slots', String(MOVING_SLOTS)],
            '--cluster-yes',
          );
          if (!isRedis) await moveAtomically(second, third);
          await cluster.untilSettled();
        }),
      );

      for (const cell of cells) {
        it(cell.name, () => {
          const { mistakes, interruptionCount, useCount } = cell;
          expect({ mistakes, interruptionCount }).toEqual({ mistakes: [], interruptionCount: 0 });
          expect(useCount).toBeGreaterThan(1);
        });
      }
    });

    describe('while a primary fails', () => {
      beforeAll(async () => {
        const [, second, third] = await cluster.primariesNow();
        const owner = isRedis ? second : third;
        await useDuring(cells, proxy.port, 'a primary fails', async () => {
          for (const cell of cells) cell.mayHaveLostWrites = isRedis;
          await cluster.kill(owner);
          await cluster.untilReplaced(owner);
          await cluster.restart(owner);
          await cluster.untilSettled();
        });
      });

      for (const cell of cells) {
        it(cell.name, () => {
          const { mistakes, interruptionCount, useCount } = cell;
          expect(mistakes).toEqual([]);
          // The one connection that breaks can interrupt a client once.
          expect(interruptionCount).toBeLessThanOrEqual(1);
          expect(useCount + interruptionCount).toBeGreaterThan(1);
        });
      }
    });
  });
});
