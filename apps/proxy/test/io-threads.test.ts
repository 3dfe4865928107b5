// Where I/O threads meet other features: the proxy, scripts, a blocked client, a slot that moves, and a failover.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { expect, onTestFinished, test } from 'vitest';
import { RawClient } from '../../../scripts/testing/clients/raw-client.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { startProxy } from './support/proxied-cluster.ts';

const TAG = `{${keyForSlot(0)}}`;
const ADD_JOB = `EVAL "local n = redis.call('INCR', KEYS[1]) redis.call('RPUSH', KEYS[2], n) return n" 2 ${TAG}count ${TAG}jobs`;
const TAKE_JOB = `BLMOVE ${TAG}jobs ${TAG}done LEFT RIGHT 0`;

function untilInfoHas({ server }, pattern) {
  return eventually(`INFO matches ${pattern}`, async () => {
    expect(await server.text('INFO')).toMatch(pattern);
  });
}

test('with I/O threads a queue keeps its jobs while its slot moves and its primary fails over', async () => {
  // No node is to fail, however busy the machine is.
  const cluster = await ReplicaCluster.start({
    ...{ kind: slotmeshNode, primaries: 2, nodeTimeoutMs: 30_000 },
    args: ['--io-threads', '2'],
  });
  onTestFinished(() => cluster.dispose());
  const [source, target] = await cluster.primariesNow();
  const successor = cluster.shardOf(target).members.find((member) => member !== target);
  const proxy = forTest(await startProxy([source.server], { nodeTimeoutSeconds: 60 }));
  const [producer, consumer] = await Promise.all([0, 1].map(() => RawClient.open(proxy.port)));
  onTestFinished(() => {
    for (const client of [producer, consumer]) client.close();
  });

  /** The consumer blocks at `from`. After `change` a script wakes it at `to`. */
  async function passJob(job, from, to, change) {
    const taken = consumer.call(TAKE_JOB);
    await untilInfoHas(from, /^blocked_clients:1/m);
    await change();
    await untilInfoHas(to, /^blocked_clients:1/m);
    expect(await producer.call(ADD_JOB)).toBe(`:${job}\r\n`);
    expect(await taken).toBe(`$1\r\n${job}\r\n`);
    await untilInfoHas(to, /^io_threaded_writes_processed:[1-9]/m);
  }

  await passJob(1, source, source, () => undefined);
  await passJob(2, source, target, () =>
    source.server.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', 0, 0, 'NODE', target.id),
  );
  await passJob(3, target, successor, () =>
    // A manual failover is given up after five seconds.
    eventually('the replica has taken over', async () => {
      if (/^role:master/m.test(await successor.server.text('INFO'))) return;
      await successor.server.call('CLUSTER', 'FAILOVER');
      await cluster.untilReplaced(target, { timeoutMs: 6000 });
    }),
  );
  expect(await producer.call(`LRANGE ${TAG}done 0 -1`)).toBe(
    '*3\r\n$1\r\n1\r\n$1\r\n2\r\n$1\r\n3\r\n',
  );
}, 240_000);
