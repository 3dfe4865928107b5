import { afterEach, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

it('keeps a write whose primary is cut off right after its reply', async () => {
  cluster = await startCluster({ durable: true, proxy: true, data: { b: 'first' } });
  const primary = cluster.nodeOf('b');
  const [replica] = primary.replicas;
  replica.delay('200 ms');
  expect(await primary.call('SET', 'b', 'second', 'GET')).toBe('first');
  expect(await replica.call('DBSIZE')).toBe(1);
  cluster.partition([primary]);
  primary.kill();
  replica.delay(0);
  await cluster.healed();
  expect(await cluster.proxy?.call('GET', 'b')).toBe('second');
  const target = cluster.nodeOf('a');
  await cluster.moveSlots({ start: 3300, end: 3300 }, target);
  expect([await target.call('GET', 'b'), await cluster.proxy?.call('GET', 'b')]).toEqual([
    'second',
    'second',
  ]);
});

it.each([
  [1, 2],
  [2, 1],
])('fails over with %i primaries and %i replicas of each', async (primaries, replicas) => {
  cluster = await startCluster({ durable: true, primaries, replicas, data: { b: 'kept' } });
  cluster.nodeOf('b').kill();
  await cluster.healed();
  expect(await cluster.nodeOf('b').call('GET', 'b')).toBe('kept');
});

it('says why a shard whose nodes were all killed stays down', async () => {
  cluster = await startCluster({
    durable: true,
    primaries: 1,
    replicas: 2,
    config: { 'cluster-node-timeout': 500 },
  });
  for (const node of cluster.nodes) node.kill();
  for (const node of cluster.nodes) await node.restart();
  await expect(cluster.healed()).rejects.toThrow('may lack acknowledged writes');
});

it.each([
  [{ durable: true, primaries: 1 }, 'durable needs 3 nodes'],
  [{ durable: 'yes' }, 'durable must be true or false'],
  [{ durable: true, config: { 'maxmemory-policy': 'allkeys-lru' } }, 'noeviction'],
])('refuses %j', async (options, message) => {
  await expect(startCluster(options as never)).rejects.toThrow(message);
});

it('serves commands across slots in a single shard, also after a failover', async () => {
  await expect(startCluster({ singleShard: true, primaries: 3 })).rejects.toThrow('one primary');
  cluster = await startCluster({ singleShard: true, durable: true, data: { a: 'first' } });
  expect(cluster.nodes).toHaveLength(3);
  await cluster.nodeOf('a').call('RENAME', 'a', 'b');
  cluster.nodeOf('a').kill();
  await cluster.healed();
  expect(await cluster.nodeOf('a').call('MGET', 'a', 'b')).toEqual([null, 'first']);
});
