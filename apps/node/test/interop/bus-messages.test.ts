// The forms of messages between our nodes and those of Redis 8 and Valkey 9, in one cluster.

import { Redis } from 'ioredis';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { clusterInfo } from '../../../../scripts/testing/servers/cluster-view.ts';
import { Fleet, formClusterByHand } from '../../../../scripts/testing/servers/fleet.ts';
import {
  ours,
  PATIENT,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';

/** More than the window and the backlog of a link together. */
const FLOOD = 30_000;

function connect({ port }: ServerProcess): Redis {
  const client = new Redis({ port, host: '127.0.0.1' });
  onTestFinished(() => client.disconnect());
  return client;
}

describeWithNewerServers('published messages', (theirs) => {
  const fleet = new Fleet();
  afterAll(() => fleet.dispose());

  it('have the light header where both sides know it, and a flood arrives whole and in order', async () => {
    const servers = await fleet.start([ours, theirs], PATIENT);
    await formClusterByHand(servers);
    const [mine, other] = servers;
    const isValkey = /valkey_version/.test(await other.text('INFO', 'server'));
    await eventually('both use the shortest header', async () => {
      await mine.call('CONFIG', 'RESETSTAT');
      for (const server of servers) await server.call('PUBLISH', 'c', 'm');
      await other.call('PING');
      const info = await clusterInfo(mine);
      const bytes = ['sent', 'received'].map((way) =>
        info.get(`cluster_stats_pubsub_bytes_${way}`),
      );
      expect(bytes).toEqual(Array(2).fill(isValkey ? '26' : '2266'));
    });
    const numbers = Array.from({ length: FLOOD }, (_, i) => String(i));
    for (const [from, to] of [servers, [other, mine]]) {
      const got: string[] = [];
      const subscriber = connect(to).on('message', (_channel, message) => got.push(message));
      await subscriber.subscribe(`from ${from.port}`);
      await connect(from)
        .pipeline(numbers.map((i) => ['publish', `from ${from.port}`, i]))
        .exec();
      await eventually('all messages have arrived', () => expect(got.length).toBe(FLOOD));
      expect(got).toEqual(numbers);
    }
  });
});
