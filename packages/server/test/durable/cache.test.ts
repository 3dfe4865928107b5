import { describe, expect, it } from 'vitest';
import { CLOSED, DurableCluster } from '../support/durable-cluster.ts';

const CACHE = { 'slotmesh-disposable': 'yes', save: '', 'maxmemory-policy': 'allkeys-lru' };
const VALUE = 'x'.repeat(10_000);

function newCache(primaries = 1, replicas = 2): DurableCluster {
  const cluster = new DurableCluster({ primaries, replicas, directives: CACHE });
  expect(cluster.ask(0, 'SET b old')).toBe('OK');
  return cluster;
}

function expectEmpty(cluster: DurableCluster, memberCount: number): void {
  const leader = cluster.settled(memberCount);
  expect(cluster.ask(leader, 'GET b')).toBeNull();
  expect(cluster.ask(leader, 'SET b again')).toBe('OK');
}

function expectDown(cluster: DurableCluster, ...nodes: number[]): void {
  cluster.advance(8000);
  for (const node of nodes) expect(`${cluster.ask(node, 'GET b')}`).toMatch(/CLUSTERDOWN|MOVED/);
}

/** Node 0 keeps running with an overwritten value, and both members lose their data. */
function outdatePrimary(cluster: DurableCluster): void {
  cluster.isolate(0);
  const [successor] = cluster.successorOf(0);
  expect(cluster.ask(successor, 'SET b new')).toBe('OK');
  cluster.until(() => cluster.status(0).down === '1');
  cluster.kill(1, 2);
  for (const node of [1, 2]) cluster.setCut(0, node, false);
}

describe('eviction with durable writes', () => {
  it('removes the same keys from all members under each policy, also after a failover', () => {
    const directives = { 'slotmesh-durable-eviction': 'yes', 'repl-backlog-size': '16kb' };
    const cluster = new DurableCluster({ primaries: 1, directives });
    const keysAt = (node: number) => (cluster.ask(node, 'KEYS *') as string[]).sort();
    const limit = cluster.nodes[0].server.keyspace.usedBytes + 400_000;
    const policies = ['lru', 'lfu', 'random'].flatMap((by) => [`allkeys-${by}`, `volatile-${by}`]);
    for (const policy of [...policies, 'volatile-ttl']) {
      expect(cluster.ask(0, `CONFIG SET maxmemory ${limit} maxmemory-policy ${policy}`)).toBe('OK');
      for (let i = 0; i < 50; i++)
        expect(cluster.ask(0, `SET ${policy}${i} ${VALUE} EX 999`)).toBe('OK');
      const keys = keysAt(0);
      expect(keys.length).toBeLessThan(50);
      expect(keysAt(1)).toEqual(keys);
    }
    const { length } = keysAt(1);
    cluster.ask(1, `CONFIG SET maxmemory ${limit - 150_000} maxmemory-policy allkeys-lru`);
    expect(keysAt(1)).toHaveLength(length);
    cluster.holdBack(2);
    cluster.kill(0);
    cluster.successorOf(0);
    expect(keysAt(1).length).toBeLessThan(length);
    expect(keysAt(1)).toEqual(keysAt(2));
  });

  it('answers no miss before the members have the eviction', () => {
    const cluster = newCache();
    cluster.isolate(0);
    cluster.ask(0, 'CONFIG SET maxmemory 1 maxmemory-samples 2147483647');
    const reads = ['GET b', 'DBSIZE', "EVAL return(redis.call('GET','b')) 1 b"];
    const replies = reads.map((read) => cluster.send(0, read));
    cluster.until(() => replies.flat().length === reads.length);
    expect(cluster.nodes[0].server.keyspace.evictedCount).toBe(1);
    expect(replies.flat()).toEqual([CLOSED, CLOSED, CLOSED]);
    expect(cluster.ask(cluster.successorOf(0)[0], 'GET b')).toBe('old');
  });

  it('evicts nothing while the shard is down', () => {
    const cluster = newCache();
    cluster.isolate(0);
    cluster.until(() => cluster.status(0).down === '1');
    cluster.ask(0, 'CONFIG SET maxmemory 1');
    expect(`${cluster.ask(0, 'SET b new')}`).toContain('CLUSTERDOWN');
    expect(cluster.nodes[0].server.keyspace.evictedCount).toBe(0);
  });
});

describe('a cache', () => {
  it.each([1, 3])('serves again, empty, when a whole shard of %i has restarted', (primaries) => {
    const cluster = newCache(primaries);
    expect(cluster.ask(0, 'SAVE')).toBe('OK');
    expect(`${cluster.ask(0, 'BGREWRITEAOF')}`).toContain("Can't execute");
    cluster.advance(100);
    cluster.kill(...cluster.shard);
    cluster.start(...cluster.shard);
    expectEmpty(cluster, 3);
  });

  it('keeps the ages of its keys through a failover', () => {
    const cluster = newCache(1, 2);
    cluster.advance(30_000);
    cluster.ask(0, 'SET {b}new 1');
    cluster.kill(0);
    const leader = cluster.settled(2);
    const [old, young] = ['b', '{b}new'].map((key) =>
      Number(cluster.ask(leader, `OBJECT IDLETIME ${key}`)),
    );
    expect(old - young).toBeGreaterThanOrEqual(30);
    expect(old).toBeLessThan(60);
  });

  it('refuses the folders of a store, which keeps its data', () => {
    const directives = { appendonly: 'yes', appendfsync: 'always', save: '' };
    const cluster = new DurableCluster({ primaries: 1, directives });
    cluster.ask(0, 'SET b kept');
    cluster.kill(0, 1, 2);
    for (const node of cluster.nodes) {
      let message = '';
      node.configure({ appendonly: 'no', 'slotmesh-disposable': 'yes' });
      node.start((error) => {
        message = `${error}`;
      });
      cluster.advance(100);
      expect(message).toContain('has an append-only file');
      node.configure({ ...directives, 'slotmesh-disposable': 'no' });
    }
    cluster.start(0, 1, 2);
    expect(cluster.ask(cluster.settled(3), 'GET b')).toBe('kept');
  });

  it('waits for a member that is cut off, and keeps its data', () => {
    const cluster = newCache();
    cluster.isolate(2);
    cluster.kill(0, 1);
    cluster.start(0, 1);
    expectDown(cluster, 0, 1);
    expect(cluster.status(0).stall_reason).toContain('This cache starts empty when');
    for (const node of [0, 1]) cluster.setCut(2, node, false);
    expect(cluster.ask(cluster.settled(3), 'GET b')).toBe('old');
  });

  it('does not wait for a member that an operator has removed', () => {
    const cluster = newCache();
    const removed = cluster.idOf(2);
    cluster.kill(0, 1, 2);
    cluster.start(0, 1);
    expectDown(cluster, 0, 1);
    const primary = cluster.ask(0, 'ROLE')[0] === 'master' ? 0 : 1;
    for (const node of [primary, 1 - primary]) cluster.ask(node, `CLUSTER FORGET ${removed}`);
    expectEmpty(cluster, 2);
  });

  it('serves no key of a stale node', () => {
    const cluster = newCache();
    outdatePrimary(cluster);
    cluster.start(1, 2);
    expectEmpty(cluster, 3);
  });

  it('serves no such key after an operator has accepted the loss there', () => {
    const cluster = newCache();
    outdatePrimary(cluster);
    expectDown(cluster, 0);
    expect(cluster.ask(0, 'CLUSTER DURABLE ACCEPT-LOSS')).toBe('OK');
    expectEmpty(cluster, 1);
  });

  it.each([0, 2])('does not wait for member %i when a blank node has replaced it', (node) => {
    const cluster = newCache();
    const path = cluster.nodes[node].server.path('cluster-config-file');
    cluster.kill(0, 1, 2);
    cluster.nodes[node].disk.files.delete(path);
    cluster.start(0, 1, 2);
    expectEmpty(cluster, 2);
  });

  it('stays down if the data of one member are not disposable', () => {
    const cluster = newCache();
    cluster.kill(0, 1, 2);
    cluster.nodes[2].configure({ 'slotmesh-disposable': 'no', 'maxmemory-policy': 'noeviction' });
    cluster.start(0, 1, 2);
    expectDown(cluster, 0, 1, 2);
  });

  it.each([
    ['appendonly', 'yes'],
    ['save', '60 1'],
    ['slotmesh-lost-writes-max-size', '1mb'],
  ])('refuses %s %s', (name, value) => {
    const cluster = newCache();
    expect(`${cluster.call(1, 'CONFIG', 'SET', name, value)}`).toContain('keeps no data files');
    cluster.kill(1);
    cluster.nodes[1].configure({ [name]: value });
    let message = '';
    cluster.nodes[1].start((error) => {
      message = `${error}`;
    });
    cluster.advance(10);
    expect(message).toContain(`a cache keeps no data files: set ${name}`);
  });
});
