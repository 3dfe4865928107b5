// Nodes of another cluster get the addresses of members.

import type { MemoryCluster } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { shown } from './support/operator.ts';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

/** One key on each primary: that of `b` is node 0, and that of `a` is the hub. */
const KEYS = ['a', 'b', 'c'];

/** Restarts a node with a new id and no data. */
function wipe({ nodes }: MemoryCluster, index: number): void {
  nodes[index].kill();
  nodes[index].disk.files.clear();
  nodes[index].start();
}

/** Makes a new cluster of these machines, whose first node has all slots. The others redirect to it. */
function rebuild(cluster: MemoryCluster, indexes: number[]): void {
  for (const index of indexes) wipe(cluster, index);
  cluster.advance(1);
  formCluster(cluster, indexes);
}

function formCluster(cluster: MemoryCluster, [first, ...others]: number[]): void {
  expect(cluster.call(first, 'CLUSTER', 'ADDSLOTSRANGE', '0', '16383')).toBe('OK');
  for (const index of others) meet(cluster, index, first);
}

function meet(cluster: MemoryCluster, index: number, member: number): void {
  const { address, port } = cluster.nodes[member];
  expect(cluster.call(index, 'CLUSTER', 'MEET', address, String(port))).toBe('OK');
}

function addressOf({ nodes }: MemoryCluster, index: number) {
  return { host: nodes[index].address, port: nodes[index].port };
}

function start(options: ConstructorParameters<typeof VirtualProxy>[1] = {}) {
  const scene = new VirtualProxy({}, options);
  const client = scene.connect();
  const write = (value: string) => KEYS.map((key) => shown(client.call('SET', key, value)));
  const logged = (text: string) => scene.lines.filter((line) => line.includes(text));
  write('old');
  return { scene, cluster: scene.cluster, client, write, logged };
}

describe('a node of another cluster', () => {
  it('gets no write at the address of a dead primary', () => {
    const { cluster, client, write, logged } = start();
    rebuild(cluster, [0]);
    expect(write('new')).toEqual(['OK', 'OK', 'OK']);
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
    expect(client.call('MGET', ...KEYS)).toEqual(['new', 'new', 'new']);
    expect(logged('belongs to another cluster')).toEqual([
      expect.stringContaining(cluster.nodes[0].address),
    ]);
  });

  it.each([
    ['a restart', (cluster: MemoryCluster) => wipe(cluster, 0)],
    [
      'CLUSTER RESET',
      (cluster: MemoryCluster) => {
        cluster.call(0, 'FLUSHALL');
        cluster.call(0, 'CLUSTER', 'RESET', 'HARD');
      },
    ],
  ])('gets no write that has waited while it was in no cluster, after %s', (_name, leave) => {
    const { cluster, client } = start({ replicas: 0 });
    cluster.advance(3000);
    leave(cluster);
    cluster.advance(1);
    client.send('SET', 'b', 'new');
    cluster.advance(5);
    formCluster(cluster, [0]);
    expect(shown(client.next())).toMatch(/^-CLUSTERDOWN /);
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('is not taken for a member that returns to the address while it is checked', () => {
    const { cluster, client } = start({ replicas: 0, delayMs: 5 });
    const [node] = cluster.nodes;
    const restartWith = (files: Map<string, Uint8Array>) => {
      node.kill();
      node.disk.files.clear();
      for (const [path, bytes] of files) node.disk.files.set(path, bytes);
      node.start();
    };
    const member = new Map(node.disk.files);
    rebuild(cluster, [0]);
    cluster.advance(3000);
    const stranger = new Map(node.disk.files);
    for (let ms = 0; ms < 150; ms += 3) {
      client.send('GET', 'b');
      cluster.advance(ms);
      restartWith(member);
      client.next();
      restartWith(stranger);
      cluster.advance(10);
    }
    cluster.advance(3000);
    expect(shown(client.call('SET', 'b', 'new'))).toMatch(/^-CLUSTERDOWN /);
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('gets no command if it knows no address of its own primary', () => {
    const { cluster, client, scene } = start({ replicas: 1 });
    const text = (...words: string[]) => String(Buffer.from(cluster.call(0, ...words)));
    rebuild(cluster, [3, 0]);
    cluster.advance(3000);
    wipe(cluster, 3);
    cluster.advance(3000);
    expect(text('CLUSTER', 'NODES')).toContain('noaddr');
    const lineCount = scene.lines.length;
    expect(text('CONFIG', 'RESETSTAT')).toBe('OK');
    cluster.advance(3000);
    expect(shown(client.call('SET', 'b', 'new'))).toMatch(/^-CLUSTERDOWN /);
    expect(text('INFO', 'commandstats')).not.toContain('cmdstat_set:');
    expect(scene.lines.slice(lineCount).filter((line) => line.includes('answers again'))).toEqual(
      [],
    );
  });

  it('gets no write if it is too slow for the check', () => {
    const { cluster, client } = start({ replicas: 0 });
    rebuild(cluster, [0]);
    cluster.advance(2500);
    cluster.nodes[0].pause();
    const other = new VirtualClient(
      cluster,
      cluster.startProxy({ settings: { cluster: [addressOf(cluster, 1)] } }),
    );
    for (const one of [client, other]) one.send('SET', 'b', 'new');
    cluster.advance(7000);
    cluster.nodes[0].resume();
    for (const one of [client, other]) expect(shown(one.next())).toMatch(/^-CLUSTERDOWN /);
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('gets no write if it runs without cluster mode', () => {
    const { cluster, client } = start();
    cluster.nodes[0].configure({ 'cluster-enabled': 'no' });
    wipe(cluster, 0);
    cluster.advance(1);
    expect(client.call('SET', 'b', 'new')).toBe('OK');
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('gets no write if the name of a member leads to it now and then', () => {
    const { cluster, client } = start();
    const { network, nodes } = cluster;
    rebuild(cluster, [4]);
    cluster.advance(3000);
    const connect = network.connect.bind(network);
    let count = 0;
    network.connect = (owner, host, target, handler) => {
      const isMisled =
        target.host === nodes[0].address && target.port === nodes[0].port && count++ % 2 === 0;
      return connect(owner, host, isMisled ? addressOf(cluster, 4) : target, handler);
    };
    client.send('HELLO', '3');
    client.send('SET', 'b', 'new');
    cluster.advance(5000);
    expect(count).toBeGreaterThan(1);
    expect(cluster.call(4, 'DBSIZE')).toBe(0);
  });

  it('is not followed if it is a former replica that has kept its id', () => {
    const { cluster, client, logged } = start({ primaries: 1 });
    cluster.advance(4000);
    cluster.setCut(0, 1, true);
    expect(cluster.call(1, 'CLUSTER', 'RESET', 'SOFT')).toBe('OK');
    formCluster(cluster, [1]);
    for (let i = 0; i < 3; i++) cluster.call(1, 'CLUSTER', 'BUMPEPOCH');
    cluster.advance(20_000);
    expect(client.call('INCR', 'count')).toBe(1);
    expect(cluster.call(1, 'DBSIZE')).toBe(0);
    expect(logged('another cluster')).toHaveLength(1);
  });

  it('gets no subscription at the address of the hub', () => {
    const { scene, cluster, client } = start();
    const listener = scene.connect();
    listener.call('SUBSCRIBE', 'news');
    rebuild(cluster, [2]);
    cluster.advance(15_000);
    const stats = cluster.call(2, 'INFO', 'commandstats') as Uint8Array;
    expect(new TextDecoder().decode(stats)).not.toContain('subscribe');
    expect(client.call('PUBLISH', 'news', 'hello')).toBe(1);
    expect(listener.next()).toEqual(['message', 'news', 'hello']);
  });

  it('is not followed with most of the addresses, while a known node answers', () => {
    const { cluster, client, logged } = start({ replicas: 0 });
    rebuild(cluster, [0, 1]);
    for (let i = 0; i < 2; i++) {
      expect(shown(client.call('SET', 'b', 'new'))).toMatch(/^-CLUSTERDOWN /);
    }
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
    expect(logged('Following')).toEqual([]);
  });

  it('is not followed at the address of a primary whose failed replica has left the table', () => {
    const { scene, cluster, client, logged } = start({ primaries: 1 });
    // With a subscriber the proxy refreshes its table regularly.
    scene.connect().call('SUBSCRIBE', 'news');
    cluster.advance(15_000);
    cluster.nodes[1].kill();
    cluster.advance(15_000);
    expect(cluster.call(0, 'CLUSTER', 'SLOTS')).toEqual([[0, 16383, expect.anything()]]);
    rebuild(cluster, [0]);
    client.send('SET', 'b', 'new');
    cluster.advance(5000);
    expect(logged('Following')).toEqual([]);
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it('is not followed at the address of a primary whose replica was never in the table', () => {
    const scene = new VirtualProxy({}, { primaries: 1 }, (cluster) => {
      cluster.nodes[1].kill();
      cluster.advance(15_000);
      expect(cluster.call(0, 'CLUSTER', 'SLOTS')).toEqual([[0, 16383, expect.anything()]]);
    });
    const client = scene.connect();
    expect(client.call('SET', 'b', 'old')).toBe('OK');
    rebuild(scene.cluster, [0]);
    client.send('SET', 'b', 'new');
    scene.cluster.advance(5000);
    expect(scene.cluster.call(0, 'DBSIZE')).toBe(0);
  });

  it.each([
    ['for long, if it was seen beside the cluster', 5000, 30_000],
    ['for some seconds', 0, 5000],
  ])('is not followed when all members stall %s', (_name, besideMs, stallMs) => {
    const { cluster, client, logged } = start();
    const members = cluster.nodes.slice(1);
    rebuild(cluster, [0]);
    client.send('SET', 'b', 'new');
    cluster.advance(besideMs);
    for (const node of members) node.pause();
    client.send('GET', 'a');
    cluster.advance(stallMs);
    for (const node of members) node.resume();
    expect(client.next()).toBe('OK');
    expect(cluster.call(0, 'DBSIZE')).toBe(0);
    expect(logged('Following')).toEqual([]);
  });
});

describe('the proxy follows', () => {
  it.each([
    ['all its addresses', [0, 1, 2], 0, 5000],
    ['some of its addresses', [0, 1], 10_000, 15_000],
  ])('a cluster that is rebuilt at %s', (_name, indexes, minMs, maxMs) => {
    const { cluster, write, logged } = start({ replicas: 0 });
    for (const node of cluster.nodes) node.kill();
    rebuild(cluster, indexes);
    const startMs = cluster.time.nowMs;
    expect(write('new')).toEqual(['OK', 'OK', 'OK']);
    expect(cluster.call(0, 'DBSIZE')).toBe(3);
    expect(cluster.time.nowMs - startMs).toSatisfy((tookMs) => tookMs >= minMs && tookMs < maxMs);
    expect(logged('Following')).toHaveLength(1);
  });

  it('a cluster whose nodes are replaced one by one', () => {
    const { cluster, client, logged } = start({ primaries: 1 });
    for (const [index, other] of [
      [1, 0],
      [0, 1],
    ]) {
      wipe(cluster, index);
      cluster.advance(1);
      meet(cluster, index, other);
      cluster.advance(3000);
      const id = cluster.call(other, 'CLUSTER', 'MYID') as Uint8Array;
      expect(cluster.call(index, 'CLUSTER', 'REPLICATE', id)).toBe('OK');
      cluster.advance(10_000);
      cluster.call(index, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
      cluster.advance(3000);
      expect(client.call('GET', 'a')).toBe('old');
    }
    expect([...logged('another cluster'), ...logged('Following')]).toEqual([]);
  });
});

it.each([
  ['a command', [['SET', 'b', '2']], 'OK'],
  ['a script', [['EVAL', 'return redis.call("INCR", KEYS[1])', '1', 'b']], 1],
  ['a transaction', [['MULTI'], ['INCR', 'b'], ['EXEC']], [1]],
  ['a blocking command', [['BLPOP', 'b', '0.1']], null],
])('connects again when the name of one member has led %s to another', (_, commands, reply) => {
  const scene = new VirtualProxy({ retrySeconds: 1 }, { replicas: 0 });
  const { network, nodes } = scene.cluster;
  const client = scene.connect();
  expect(client.call('SET', 'a', '1')).toBe('OK');
  const connect = network.connect.bind(network);
  const misled = (arg) =>
    arg?.host === nodes[0].address ? { ...arg, host: nodes[1].address } : arg;
  network.connect = (...args) => connect(...args.map(misled));
  for (const command of commands) client.send(...command);
  scene.cluster.advance(50);
  network.connect = connect;
  // A blocked client is disconnected in place of the error.
  const blocks = commands[0][0] === 'BLPOP';
  if (blocks) expect(() => client.next()).toThrow('closed');
  else expect(commands.map(() => shown(client.next())).at(-1)).toMatch(/redirected too often/);
  const next = blocks ? scene.connect() : client;
  expect(commands.map((command) => next.call(...command)).at(-1)).toEqual(reply);
});

describe('a lone node with all slots among the seeds', () => {
  const settingsOf = (cluster: MemoryCluster) => ({
    cluster: [2, 0, 1].map((index) => addressOf(cluster, index)),
    retrySeconds: 2,
  });

  it('keeps a new proxy from choosing a cluster, until it is blank', () => {
    const { cluster } = start({ primaries: 1, replicas: 2 });
    rebuild(cluster, [2]);
    cluster.advance(3000);
    const client = new VirtualClient(
      cluster,
      cluster.startProxy({ settings: settingsOf(cluster) }),
    );
    expect(shown(client.call('GET', 'a'))).toContain('belong to different clusters');
    wipe(cluster, 2);
    cluster.advance(2000);
    expect(client.call('GET', 'a')).toBe('old');
  });

  it('is not followed while the others are down', () => {
    const { cluster } = start({ primaries: 1, replicas: 2 });
    const client = new VirtualClient(
      cluster,
      cluster.startProxy({ settings: settingsOf(cluster) }),
    );
    expect(client.call('GET', 'a')).toBe('old');
    for (const index of [0, 1]) cluster.nodes[index].kill();
    rebuild(cluster, [2]);
    cluster.advance(20_000);
    expect(shown(client.call('GET', 'a'))).toMatch(/^-/);
  });
});
