// The proxy finds the successor of a primary, whatever stays broken.

import { arg, defineExtension } from '@slotmesh/extension';
import { describe, expect, it } from 'vitest';
import { shown } from './support/operator.ts';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const text = (reply) => (reply instanceof Uint8Array ? new TextDecoder().decode(reply) : reply);
const isPrimary = (cluster, index) => text(cluster.call(index, 'ROLE')[0]) === 'master';

function cut(cluster, side: number[]) {
  for (const a of side) {
    for (const b of cluster.nodes.keys()) if (!side.includes(b)) cluster.setCut(a, b, true);
  }
}

/** Lets time pass until one of the nodes is a primary. */
function untilElected(cluster, candidates: number[]): number {
  for (let i = 0; i < 300; i++) {
    const elected = candidates.find((index) => isPrimary(cluster, index));
    if (elected !== undefined) return elected;
    cluster.advance(100);
  }
  throw new Error('no failover');
}

/** Key `b` is on node 0. The proxy has only that node as its seed. */
function start(options = {}, settings = {}) {
  const scene = new VirtualProxy({}, options);
  const { cluster } = scene;
  scene.proxy.kill();
  for (const index of cluster.nodes.keys()) {
    cluster.call(
      index,
      'ACL',
      'SETUSER',
      'few',
      'on',
      '>pw',
      '~*',
      '&*',
      '+@all',
      '-cluster|nodes',
    );
  }
  const seed = { host: cluster.nodes[0].address, port: cluster.nodes[0].port };
  const proxy = cluster.startProxy({ settings: { cluster: [seed], ...settings } });
  const connect = () => new VirtualClient(cluster, proxy);
  const client = connect();
  expect(client.call('SET', 'b', 'old')).toBe('OK');
  cluster.advance(4000);
  return { cluster, proxy, client, connect };
}

function startDurable(settings = {}) {
  const scene = start({ primaries: 1, replicas: 2 }, settings);
  expect(scene.cluster.call(0, 'CLUSTER', 'DURABLE', 'ON')).toBe('OK');
  scene.cluster.advance(5000);
  return scene;
}

describe('a client writes again', () => {
  it.each([
    ['all rights', {}],
    ['no right to CLUSTER NODES', { nodeUser: 'few', nodePassword: 'pw' }],
  ])('when the only primary is cut off and answers, with %s', (_name, settings) => {
    const { cluster, client } = startDurable(settings);
    cut(cluster, [0]);
    const successor = untilElected(cluster, [1, 2]);
    cluster.advance(10_000);
    expect(client.call('SET', 'b', 'new')).toBe('OK');
    expect(text(cluster.call(successor, 'GET', 'b'))).toBe('new');
    expect(cluster.call(1, 'ACL', 'LOG').length).toBeLessThanOrEqual(1);
  });

  it('when the proxy starts with the replaced primary as its only seed', () => {
    const { cluster, proxy, connect } = startDurable();
    proxy.kill();
    cut(cluster, [0]);
    untilElected(cluster, [1, 2]);
    cluster.advance(10_000);
    proxy.start();
    expect(connect().call('SET', 'b', 'new')).toBe('OK');
  });

  it('when the disk of the primary hangs', () => {
    const { cluster, client, connect } = start({
      directives: { appendonly: 'yes', appendfsync: 'always' },
    });
    cluster.nodes[0].disk.intercept = () => undefined;
    client.send('SET', 'b', 'lost');
    expect(cluster.call(3, 'CLUSTER', 'FAILOVER', 'TAKEOVER')).toBe('OK');
    cluster.advance(3000);
    expect(client.received.map(shown)).toEqual([expect.stringMatching(/^-ERR /)]);
    expect(connect().call('SET', 'b', 'new')).toBe('OK');
  });

  it('when most nodes are silent, long before its own timeout', () => {
    const { cluster, client } = start({
      primaries: 5,
      replicas: 2,
      directives: { 'cluster-require-full-coverage': 'no' },
    });
    const replica = cluster.nodes.findIndex(
      (_, i) => text(cluster.call(i, 'ROLE')[1]) === cluster.nodes[0].address,
    );
    cluster.call(replica, 'CONFIG', 'SET', 'cluster-allow-reads-when-down', 'yes');
    client.call('SET', '{06S}', 'old');
    cluster.advance(100);
    for (const [i, node] of cluster.nodes.entries()) if (i !== replica) node.pause();
    client.send('GET', '{06S}');
    expect(cluster.call(replica, 'CLUSTER', 'FAILOVER', 'TAKEOVER')).toBe('OK');
    cluster.advance(5000);
    expect(client.received).toEqual(['old']);
  });

  it('without an error for a write that came after the primary had stalled', () => {
    const { cluster, client, connect } = start();
    const later = connect();
    cluster.nodes[0].pause();
    client.send('INCR', '{b}n');
    cluster.advance(1600);
    later.send('INCR', '{b}n');
    untilElected(cluster, [3]);
    cluster.advance(1500);
    expect(client.received.map(shown)).toEqual([expect.stringMatching(/may have been executed/)]);
    expect(later.received).toEqual([1]);
  });

  it('in the order of its commands, when the primary resumes after a stall', () => {
    const { cluster, client } = start({ directives: { 'cluster-node-timeout': '15000' } });
    cluster.nodes[0].pause();
    for (let i = 0; i < 6; i++) {
      client.send(
        ...(i % 2 ? ['INCR', '{b}n'] : ['EVAL', "return redis.call('INCR', KEYS[1])", '1', '{b}n']),
      );
      cluster.advance(500);
    }
    cluster.nodes[0].resume();
    cluster.advance(1000);
    expect(client.received).toEqual([1, 2, 3, 4, 5, 6]);
  });
});

it('reads from the successor, although most nodes are stale and the old primary serves reads', () => {
  const directives = { 'cluster-allow-reads-when-down': 'yes' };
  const { cluster, client } = start({ replicas: 2, directives });
  const replicas = [...cluster.nodes.keys()].slice(3);
  const successor = replicas.find(
    (i) => text(cluster.call(i, 'ROLE')[1]) === cluster.nodes[0].address,
  );
  cut(cluster, [1, 2, successor]);
  cluster.call(successor, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
  cluster.advance(5000);
  expect(cluster.call(successor, 'SET', 'b', 'new')).toBe('OK');
  cluster.advance(5000);
  for (let i = 0; i < 40; i++) {
    expect(client.call('GET', 'b')).toBe('new');
    cluster.advance(1000);
  }
});

describe.each([
  ['silent', (cluster) => cluster.nodes[0].pause()],
  ['cut off', (cluster) => cut(cluster, [0])],
])('idle clients leave a primary that is %s', (_name, fail) => {
  it('subscribers', () => {
    const { cluster, connect } = startDurable();
    const [plain, sharded] = [connect(), connect()];
    plain.call('SUBSCRIBE', 'news');
    sharded.call('SSUBSCRIBE', 'b');
    fail(cluster);
    const successor = untilElected(cluster, [1, 2]);
    cluster.advance(4500);
    cluster.call(successor, 'PUBLISH', 'news', 'one');
    cluster.call(successor, 'SPUBLISH', 'b', 'two');
    expect([plain.next(), sharded.next()]).toEqual([
      ['message', 'news', 'one'],
      ['smessage', 'b', 'two'],
    ]);
  });

  it('blocked clients', () => {
    const { cluster, connect } = startDurable();
    const [reader, worker] = [connect(), connect()];
    reader.send('XREAD', 'BLOCK', '0', 'STREAMS', 'stream', '$');
    worker.send('BLPOP', 'jobs', '0');
    cluster.advance(100);
    fail(cluster);
    const successor = untilElected(cluster, [1, 2]);
    cluster.advance(1000);
    cluster.call(successor, 'XADD', 'stream', '1-0', 'n', '1');
    cluster.call(successor, 'RPUSH', 'jobs', 'job');
    cluster.advance(6000);
    expect(reader.received).toEqual([[['stream', [['1-0', ['n', '1']]]]]]);
    expect(worker.received).toHaveLength(1);
    // A pop is not repeated unless the node has refused it.
    const reply = shown(worker.next());
    const isInDoubt = /may have been executed/.test(String(reply));
    expect(isInDoubt ? worker.call('BLPOP', 'jobs', '0') : reply).toEqual(['jobs', 'job']);
  });
});

describe('a read that a primary had when it stopped', () => {
  const NOT_REPEATED = /^-ERR connection to the node lost.*may have stopped the node$/;
  const extension = {
    name: 'mine',
    commands: [
      { name: 'mine.read', args: { key: arg.key() }, run: () => 7 },
      { name: 'mine.procedure', args: { key: arg.key() }, runsCommands: true, run: () => 7 },
    ],
  };
  const READS = {
    GET: [['GET', 'b']],
    LCS: [['LCS', 'b', 'b']],
    script: [['EVAL_RO', 'return 1', '1', 'b']],
    transaction: [['MULTI'], ['GET', 'b'], ['LCS', 'b', 'b'], ['EXEC']],
    'quick transaction': [['MULTI'], ['GET', 'b'], ['EXEC']],
    HGETALL: [['HGETALL', '{b}hash']],
    'transaction with HGETALL': [['MULTI'], ['HGETALL', '{b}hash'], ['EXEC']],
    JSON: [['JSON.GET', '{b}json']],
    procedure: [['MINE.PROCEDURE', 'b']],
    extension: [['MINE.READ', 'b']],
    'extension in a transaction': [['MULTI'], ['MINE.READ', 'b'], ['EXEC']],
  };
  const SLOW = [
    'LCS',
    'script',
    'transaction',
    'procedure',
    'extension',
    'extension in a transaction',
  ];

  it.each([
    ['hangs', null, SLOW],
    ['hangs and is killed', 1000, SLOW],
    ['crashes', 1, ['procedure', 'extension', 'extension in a transaction']],
  ])('is not repeated if it can be the cause: the node %s', (_name, killedMs, expected) => {
    const { cluster, connect } = start({ extensions: [defineExtension(extension)] });
    cluster.nodes[0].pause();
    const clients = Object.entries(READS).map(([name, commands]) => {
      const client = connect();
      for (const command of commands) client.send(...command);
      return { name, client, count: commands.length };
    });
    cluster.advance(killedMs ?? 0);
    if (killedMs !== null) cluster.nodes[0].kill();
    untilElected(cluster, [3]);
    cluster.advance(3000);
    for (const { client, count } of clients) expect(client.received).toHaveLength(count);
    const failed = clients.filter(({ client }) => client.received.at(-1) instanceof Error);
    expect(failed.map(({ name }) => name)).toEqual(expected);
    for (const { client } of failed) expect(shown(client.received.at(-1))).toMatch(NOT_REPEATED);
  });
});
