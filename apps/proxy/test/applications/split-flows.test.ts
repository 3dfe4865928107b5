// BullMQ's flows through `--cross-slot`. The script of a child writes keys of its parent without declaring them, and BullMQ reads only
// the first reply in the array of EXEC.

import { FlowProducer, Queue } from 'bullmq';
import { describe, expect, it, onTestFinished } from 'vitest';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import {
  ours,
  redisServer,
  type ServerKind,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useProxiedCluster } from '../support/proxied-cluster.ts';

describeWithRedis('a flow of BullMQ', () => {
  describe.each([ours, redisServer])('on three shards of $name', testFlows);
});
describeWithNewerServers('a flow of BullMQ on three shards', testFlows);

function testFlows(kind: ServerKind): void {
  const cluster = useProxiedCluster(kind, { crossSlot: true });

  function open(parents: string, children: string) {
    const options = { connection: { host: '127.0.0.1', port: cluster.proxy.port } };
    const [producer, queue] = [new FlowProducer(options), new Queue(children, options)];
    onTestFinished(async () => void (await Promise.all([producer.close(), queue.close()])));
    const child = { name: 'child', queueName: children };
    return {
      producer,
      queue,
      flow: { name: 'parent', queueName: parents, children: [child, child] },
    };
  }

  it('throws if its queues are on different nodes', async () => {
    const { producer, queue, flow } = open('{a}', '{b}');
    const error =
      /^ERR .*refused for its slot. Executed, and not undone: commands? 1\S* in slot 15495/;
    await expect(producer.add(flow)).rejects.toThrow(error);
    await expect(producer.addBulk([flow, flow])).rejects.toThrow(error);
    expect(await queue.getWaitingCount()).toBe(0);
  });

  it('gets its children if its queues share a hash tag', async () => {
    const { producer, queue, flow } = open('{c}parents', '{c}children');
    await producer.add(flow);
    expect(await queue.getWaitingCount()).toBe(2);
  });
}
