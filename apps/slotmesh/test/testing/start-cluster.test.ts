import { Cluster } from 'ioredis';
import { createCluster } from 'redis';
import { describe, expect, it } from 'vitest';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import { type ClusterOptions, startCluster, type TestCluster } from '../../src/testing/index.ts';

async function start(options?: ClusterOptions): Promise<TestCluster> {
  return forTest(await startCluster(options));
}

/** One key for each of three primaries. */
const DATA = { a: '1', b: '2', c: '3' };

describe('startCluster', () => {
  it('serves cluster clients, by ports and by streams', async () => {
    const cluster = await start({ data: DATA, config: { requirepass: 'secret' } });
    expect(cluster.primaries.map(({ slots }) => slots)).toEqual([
      '0-5460',
      '5461-10921',
      '10922-16383',
    ]);
    expect(cluster.nodeOf('b')).toBe(cluster.primaries[0]);
    expect(cluster.nodeOf('b').replicas).toEqual([cluster.nodes[3]]);
    const redisOptions = { password: 'secret' };
    const places = cluster.nodes.map(({ host, port }) => ({ host, port }));
    const byPort = new Cluster(places, { redisOptions });
    const byStream = new Cluster(places, {
      redisOptions: { ...redisOptions, Connector: cluster.Connector },
    });
    const nodeRedis = createCluster({
      rootNodes: [{ url: cluster.url }],
      defaults: { password: 'secret' },
    });
    await nodeRedis.connect();
    for (const [key, value] of Object.entries(DATA)) {
      expect(await byPort.get(key)).toBe(value);
      expect(await byStream.get(key)).toBe(value);
      expect(await nodeRedis.get(key)).toBe(value);
    }
    byPort.disconnect();
    byStream.disconnect();
    nodeRedis.destroy();
  });

  it("shows a test runner nothing of a node's inner state", async () => {
    const { nodes } = await start({ replicas: 0 });
    expect(Object.keys(nodes[0])).toEqual(['host', 'port', 'url']);
  });

  it('replaces a killed primary, takes it back, and hands over to it', async () => {
    const cluster = await start({ data: DATA });
    const client = new Cluster([{ port: cluster.port }]);
    const old = cluster.nodeOf('a');
    const [replica] = old.replicas;
    old.kill();
    await cluster.healed();
    expect(cluster.nodeOf('a')).toBe(replica);
    expect(await client.incr('a')).toBe(2);
    await old.restart();
    await cluster.healed();
    expect(old).toMatchObject({ role: 'replica', primary: replica, state: 'running' });
    await old.failover();
    expect(cluster.nodeOf('a')).toBe(old);
    expect(await client.incr('a')).toBe(3);
    await expect(old.failover()).rejects.toMatchObject({ code: 'WRONG_STATE' });
    client.disconnect();
  });

  it('replaces a primary that is cut off, which follows its successor later', async () => {
    const cluster = await start({ data: DATA });
    const old = cluster.nodeOf('a');
    cluster.partition([old]);
    await cluster.healed();
    const successor = cluster.nodeOf('a');
    expect(successor).not.toBe(old);
    expect(await successor.call('INCR', 'a')).toBe(2);
    await expect(old.call('INCR', 'a')).rejects.toMatchObject({ code: 'CLUSTERDOWN' });
    cluster.reconnect();
    await cluster.healed();
    expect(old.primary).toBe(successor);
  });

  it('moves slots with their keys', async () => {
    const cluster = await start({ replicas: 0, data: DATA });
    const [first, second] = cluster.primaries;
    await cluster.moveSlots(cluster.slotOf('b'), second);
    expect(await second.call('GET', 'b')).toBe('2');
    await cluster.moveSlots({ start: 0, end: 5460 }, second);
    expect(cluster.primaries).toHaveLength(2);
    expect(first.slots).toBe('');
    await expect(first.call('GET', 'b')).rejects.toMatchObject({ code: 'MOVED' });
  });

  it('runs a failover that was due, and expires keys, when a month passes at once', async () => {
    const cluster = await start();
    const old = cluster.nodeOf('a');
    await old.call('SET', 'a', '1', 'EX', 30 * 86_400);
    await old.call('SET', '{a}kept', '1');
    await old.call('WAIT', 1, 0);
    old.kill();
    await cluster.advance('30 days');
    expect(await cluster.nodeOf('a').call('EXISTS', 'a', '{a}kept')).toBe(1);
    await cluster.healed();
  });

  it('says what is missing', async () => {
    const cluster = await start({ replicas: 0 });
    const [first, second] = cluster.primaries;
    first.kill();
    await expect(cluster.healed()).rejects.toMatchObject({
      code: 'NOT_HEALED',
      message: expect.stringContaining(
        `slots 0-5460 are not served, because 127.0.0.1:${first.port} does not run`,
      ),
    });
    await first.restart();
    second.pause();
    await expect(cluster.healed()).rejects.toThrow(`127.0.0.1:${second.port} is paused`);
    second.resume();
    await cluster.healed();
    await first.call('CLUSTER', 'DELSLOTS', 7);
    await expect(cluster.healed()).rejects.toThrow('slots 7 have no owner');
  });

  it('refuses wrong arguments', async () => {
    await expect(start({ primaries: 0 })).rejects.toThrow('primaries must be a whole number');
    await expect(start({ primaries: 60 })).rejects.toThrow('120 nodes are too many');
    const cluster = await start({ primaries: 1, replicas: 0 });
    const [node] = cluster.nodes;
    for (const slots of [-1, 16_384, 1.5, { start: 2, end: 1 }, null]) {
      await expect(cluster.moveSlots(slots as number, node)).rejects.toThrow(TypeError);
    }
    expect(() => cluster.partition([{} as never])).toThrow('one of cluster.nodes');
    expect(() => cluster.partition(node as never)).toThrow('partition takes an array of nodes');
    expect(() => cluster.nodeOf(null as never)).toThrow('a key must be text or bytes, not null');
    node.pause();
    await expect(cluster.moveSlots(0, node)).rejects.toThrow('is paused');
    await expect(node.failover()).rejects.toMatchObject({ code: 'WRONG_STATE' });
    await cluster.stop();
    await expect(cluster.healed()).rejects.toMatchObject({ code: 'STOPPED' });
  });
});
