// Channels, patterns and shard channels, also when the cluster changes.

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { keySlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { ClusterNode } from '@slotmesh/router';
import { expect, it } from 'vitest';
import { keyOf } from '../../../packages/proxy-core/src/pubsub/subscription.ts';
import { SubscriptionLink } from '../../../packages/proxy-core/src/pubsub/subscription-link.ts';
import { startTask } from '../../../packages/proxy-core/src/runtime/task.ts';
import { Turn } from '../../../packages/proxy-core/src/runtime/turn.ts';
import type { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { redisServer } from '../../../scripts/testing/servers/server-process.ts';
import { nodeHost } from '../src/host/node-host.ts';
import { useProxiedCluster } from './support/proxied-cluster.ts';

const NODE_HOST = nodeHost(() => undefined);

/** The strings and numbers of a reply. */
const wordsOf = (reply: string): string =>
  reply
    .split('\r\n')
    .filter((line) => /^[^*$>]/.test(line))
    .join(' ');

it('notices that a node ends a subscription right after it has begun', async () => {
  const reply = (kind: string, count: number) =>
    `*3\r\n$${kind.length}\r\n${kind}\r\n$1\r\na\r\n:${count}\r\n`;
  const node = createServer((socket) => {
    socket.once('data', () => {
      socket.write(
        `-ERR no such option of HELLO\r\n${reply('ssubscribe', 1)}*2\r\n$4\r\npong\r\n$0\r\n\r\n${reply('sunsubscribe', 0)}`,
      );
    });
  });
  node.listen(0, '127.0.0.1');
  await once(node, 'listening');
  const { port } = node.address() as AddressInfo;
  const link = await new Promise<SubscriptionLink>((resolve) => {
    const listener = {
      onMessage: () => undefined,
      onEnded: () => resolve(subscriber),
      onClosed: () => undefined,
    };
    const greeting = { bytes: new Uint8Array(0), replyCount: 0, readsReplicas: false };
    const subscriber = new SubscriptionLink(
      NODE_HOST,
      new ClusterNode('127.0.0.1', port),
      greeting,
      2,
      listener,
    );
    startTask(
      new Turn(NODE_HOST.time),
      subscriber.subscribe([keyOf('shardChannel', Buffer.from('a'))]),
    );
  });
  expect(link.subscriptions.size).toBe(0);
  link.close();
  node.close();
});

describeWithRedis('through a proxy', () => {
  const cluster = useProxiedCluster(redisServer);

  async function words(client: RawClient, count: number): Promise<string[]> {
    return (await client.take(count)).map(wordsOf);
  }

  it.each([2, 3])('messages reach the subscribers of their channel in RESP%i', async (protocol) => {
    const [subscriber, publisher] = [await cluster.connect(), await cluster.connect()];
    await subscriber.call(`HELLO ${protocol}`);
    subscriber.socket.write('SUBSCRIBE a b\r\nPSUBSCRIBE a*\r\nSSUBSCRIBE c d\r\n');
    expect(await words(subscriber, 5)).toEqual([
      ...['subscribe a :1', 'subscribe b :2', 'psubscribe a* :3'],
      ...['ssubscribe c :1', 'ssubscribe d :2'],
    ]);
    expect(wordsOf(await publisher.call('PUBSUB NUMSUB a x'))).toBe('a :1 x :0');
    await publisher.call('PUBLISH a 1');
    expect((await words(subscriber, 2)).sort()).toEqual(['message a 1', 'pmessage a* a 1']);
    await publisher.call('SPUBLISH c 2');
    await publisher.call('SPUBLISH d 3');
    expect((await words(subscriber, 2)).sort()).toEqual(['smessage c 2', 'smessage d 3']);
    subscriber.close();
    await eventually('the nodes have noticed', async () => {
      expect(wordsOf(await publisher.call('PUBSUB NUMSUB a'))).toBe('a :0');
      expect(await publisher.call('PUBSUB NUMPAT')).toBe(':0\r\n');
    });
  });

  it('a subscriber of RESP2 can do nothing else', async () => {
    const client = await cluster.connect();
    await client.call('SUBSCRIBE a');
    expect(await client.call('GET a')).toBe(
      "-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context\r\n",
    );
    expect(await client.call('RESET')).toBe('+RESET\r\n');
    expect(await client.call('GET a')).toBe('$-1\r\n');
  });

  it('subscriptions come back when connections break and slots move', async () => {
    const [subscriber, publisher] = [await cluster.connect(), await cluster.connect()];
    const channel = 'moving';
    subscriber.socket.write(`SUBSCRIBE ${channel}\r\nSSUBSCRIBE ${channel}\r\n`);
    await subscriber.take(2);
    const isHeard = async (): Promise<void> => {
      expect(wordsOf(await publisher.call(`PUBSUB NUMSUB ${channel}`))).toBe('moving :1');
      expect(wordsOf(await publisher.call(`PUBSUB SHARDNUMSUB ${channel}`))).toBe('moving :1');
      await publisher.call(`PUBLISH ${channel} all`);
      await publisher.call(`SPUBLISH ${channel} shard`);
      expect((await words(subscriber, 2)).sort()).toEqual([
        ...['message moving all', 'smessage moving shard'],
      ]);
    };
    await isHeard();
    for (const server of cluster.servers) await server.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
    await eventually('both are subscribed again', isHeard);
    const { servers } = cluster;
    const slot = keySlot(channel);
    const first = Math.floor((slot * servers.length) / SLOT_COUNT);
    for (let i = first; i < first + servers.length; i++) {
      const [source, target, third] = [0, 1, 2].map((n) => servers[(i + n) % servers.length]);
      const [sourceId, id] = [
        await source.text('CLUSTER', 'MYID'),
        await target.text('CLUSTER', 'MYID'),
      ];
      // An import ends with a new config epoch. Without it, a late message of the source takes the slot back.
      expect(await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', sourceId)).toBe('OK');
      for (const server of [target, source, third]) {
        await server.call('CLUSTER', 'SETSLOT', slot, 'NODE', id);
      }
      await eventually('the shard channel is subscribed there', isHeard);
    }
  });
});
