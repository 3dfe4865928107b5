// What Valkey has added to the cluster, in mixed clusters: addresses for clients, zones, CLUSTERSCAN, SHUTDOWN FAILOVER, and replicas
// that are detached.

import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import {
  describeWithNewerServers,
  REDIS_8,
  VALKEY_9,
} from '../../../../scripts/testing/newer-servers.ts';
import { follow, formClusterByHand, introduce } from '../../../../scripts/testing/servers/fleet.ts';
import { ours, type ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

/** No node is suspected during a test, so only an order can cause a failover. */
const ARGS = ['--cluster-node-timeout', '600000', '--repl-diskless-sync-delay', '0'];

async function announce(server: ServerProcess, i: number): Promise<void> {
  await server.call(
    ...['CONFIG', 'SET', 'cluster-announce-client-ipv4', `192.0.2.${i}`],
    ...['cluster-announce-client-port', 7000 + i, 'availability-zone', `zone-${i}`],
  );
}

describeWithNewerServers(
  'a cluster of ours and',
  (valkey) => {
    const fleet = useFleet();

    it('is scanned with one cursor, and shows the same addresses and zones on both nodes', async () => {
      const servers = await fleet.start([ours, valkey], ARGS);
      await formClusterByHand(servers);
      const routed = (...words: (string | number)[]) =>
        servers[0].call(...words).catch(() => servers[1].call(...words));
      const keys = Array.from({ length: 50 }, (_, i) => `{${i % 10}}${i}`);
      for (const key of keys) await eventually('the key is set', () => routed('SET', key, 1));
      const found: string[] = [];
      let cursor = '0';
      do {
        const [next, some] = (await routed('CLUSTERSCAN', cursor, 'COUNT', 2)) as [
          string,
          string[],
        ];
        cursor = next;
        found.push(...some);
      } while (cursor !== '0');
      expect(found.sort()).toEqual(keys.sort());

      await Promise.all(servers.map(announce));
      await eventually('both nodes show both addresses', async () => {
        const [our, their] = await Promise.all(servers.map((one) => one.call('CLUSTER', 'SLOTS')));
        expect(String(their)).toMatch(/192.0.2.0,7000,.*zone-0.*192.0.2.1,7001,.*zone-1/);
        expect(our).toEqual(their);
      });
      const [our, their] = await Promise.all(servers.map((one) => one.call('CLUSTER', 'SHARDS')));
      expect(new Set(our as unknown[])).toEqual(new Set(their as unknown[]));
    });

    it('detaches a replica, and fails over when Valkey shuts down', async () => {
      const primaries = await fleet.start([valkey, ours, valkey], ARGS);
      const [leaving] = primaries;
      const [replica] = await fleet.start(
        [ours],
        [...ARGS, '--cluster-manual-failover-timeout', '600000'],
      );
      await formClusterByHand(primaries);
      await introduce([...primaries, replica]);
      await leaving.call('SET', '{b}', 'v');
      await follow(replica, leaving, primaries);

      expect(await replica.call('CLUSTER', 'REPLICATE', 'NO', 'ONE')).toBe('OK');
      expect(await replica.call('DBSIZE')).toBe(0);
      await eventually('Valkey sees a new shard', async () => {
        expect(await leaving.call('CLUSTER', 'SHARDS')).toHaveLength(4);
      });

      await follow(replica, leaving, primaries);
      // Valkey's order travels in the stream. That can begin a second after the link is up, at the replica's next ACK.
      await leaving.call('SET', '{b}streamed', 1);
      const id = await leaving.text('CLUSTER', 'MYID');
      await eventually('the voters know the replica, which has everything', async () => {
        for (const one of primaries)
          expect(await one.text('CLUSTER', 'NODES')).toContain(`slave ${id}`);
        expect(await replica.text('CLUSTER', 'INFO')).toContain('cluster_state:ok');
        expect(await replica.call('DBSIZE')).toBe(2);
      });
      await leaving.call('SHUTDOWN', 'NOSAVE', 'FAILOVER').catch(() => undefined);
      await eventually('the replica serves the key', async () => {
        expect(await replica.call('GET', '{b}')).toBe('v');
      });
    });
  },
  [VALKEY_9],
);

describeWithNewerServers(
  'a cluster of ours and',
  (redis) => {
    const fleet = useFleet();

    it('keeps working while ours announces what only Valkey knows', async () => {
      const [our, their] = await fleet.start([ours, redis], ARGS);
      await formClusterByHand([our, their]);
      await announce(our, 0);
      await our.call('CONFIG', 'SET', 'cluster-announce-hostname', 'ours.example');
      await eventually('Redis has the next message', async () => {
        expect(await their.text('CLUSTER', 'NODES')).toMatch(/127.0.0.1:\d+@\d+,ours.example/);
      });
      expect(await their.completeLog()).not.toMatch(/extension/i);
    });
  },
  [REDIS_8],
);
