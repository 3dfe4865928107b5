// A primary that has lost the other nodes, and that clients still reach, makes them ask another node.

import { describe, expect, it } from 'vitest';
import { DurableCluster } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

const CUT_OFF_MS = 5000;
const DOWN = expect.stringMatching(/^-CLUSTERDOWN/);
const handshake = (name: string, version: string): string[] => [
  `CLIENT SETINFO LIB-VER ${version}`,
  `CLIENT SETINFO LIB-NAME ${name}`,
];

function talk(cluster: DurableCluster, ...commands: string[]): Talk {
  const client = new Talk(cluster, 0);
  client.send(...commands);
  client.hear(20);
  return client;
}

/** The nodes that the primary names for its own slots. */
function namedBy(cluster: DurableCluster): string[] {
  const [[, , ...nodes]] = cluster.ask(0, 'CLUSTER SLOTS') as [number, number, ...string[][]][];
  return nodes.map((node) => node[2]).sort();
}

describe.each([
  ['with durable writes', { primaries: 1 }],
  [
    'with a minimum of replicas',
    { primaries: 1, directives: { 'min-replicas-to-write': '1', 'min-replicas-max-lag': '1' } },
  ],
  ['without durable writes', { replicas: 1, isOn: false }],
])('a primary that is cut off, %s', (_, options) => {
  const cluster = new DurableCluster(options);
  const operator = talk(cluster, 'PING');
  const leaving = [
    talk(cluster, 'SUBSCRIBE news'),
    talk(cluster, 'SSUBSCRIBE b'),
    talk(cluster, 'HELLO 3', 'CLIENT TRACKING ON', 'GET b'),
    talk(cluster, ...handshake('node-redis', '6.3.1')),
  ];
  const blocked = talk(cluster, 'BLPOP {b}list 0');
  const wereOpen = [...leaving, blocked].every(({ isClosed }) => !isClosed);
  cluster.isolate(0);
  cluster.advance(CUT_OFF_MS);

  it('lets the clients go that would stay, and keeps the others', () => {
    expect(wereOpen).toBe(true);
    expect(leaving.map(({ isClosed }) => isClosed)).toEqual([true, true, true, true]);
    expect(blocked.isClosed || String(blocked.hear(0)).includes('CLUSTERDOWN')).toBe(true);
    const returned = talk(cluster, 'SUBSCRIBE news');
    cluster.advance(1200);
    expect([returned.isClosed, operator.isClosed]).toEqual([true, false]);
  });

  it('names its replicas', () => {
    expect(namedBy(cluster)).toEqual(cluster.shard.map((node) => cluster.idOf(node)).sort());
  });

  it('refuses the slots to a client that asks again after a refusal, and to redis-py', () => {
    const slots = expect.any(Array);
    operator.send('CLUSTER SLOTS', 'CLUSTER SLOTS');
    expect(operator.hear(20)).toEqual([slots, slots]);
    expect(cluster.ask(0, 'SET b 1')).toEqual(DOWN);
    operator.send('CLUSTER SLOTS', 'CLUSTER SLOTS');
    expect(operator.hear(20)).toEqual([DOWN, slots]);
    const python = talk(cluster, ...handshake('redis-py', '5.2.1'));
    python.send('CLUSTER SLOTS');
    expect(python.hear(20)).toEqual([expect.stringMatching(/^-CLUSTERDOWN .*CLUSTERDOWN/)]);
  });

  it('fails the handshake of the one library that asks again only then', () => {
    const isTurnedAway = (name: string, version: string): boolean =>
      talk(cluster, ...handshake(name, version)).isClosed;
    expect(isTurnedAway('node-redis(framework)', '6.3.1')).toBe(true);
    expect(isTurnedAway('node-redis', '5.12.1')).toBe(false);
    expect(isTurnedAway('ioredis', '6.0.0')).toBe(false);
  });

  it('keeps its clients again when it is back', () => {
    cluster.mendCuts();
    cluster.agree();
    const client = talk(cluster, ...handshake('node-redis', '6.3.1'), 'SUBSCRIBE news');
    cluster.advance(1200);
    expect(client.isClosed).toBe(false);
  });
});

describe('other nodes that may name a former primary', () => {
  function slotsForRedisPy(cluster: DurableCluster): unknown {
    const python = talk(cluster, ...handshake('redis-py', '7.4.0'));
    python.send('CLUSTER SLOTS');
    return python.hear(20)[0];
  }

  it('a replica in a minority sends its clients away', () => {
    const cluster = new DurableCluster({ replicas: 1 });
    cluster.ask(3, 'CLUSTER FAILOVER');
    cluster.until(() => cluster.leader === 3 && cluster.status(0).role === 'member');
    expect(slotsForRedisPy(cluster)).toEqual(expect.any(Array));
    cluster.isolate(0);
    cluster.advance(CUT_OFF_MS);
    expect(slotsForRedisPy(cluster)).toEqual(DOWN);
    expect(talk(cluster, ...handshake('node-redis', '6.3.1')).isClosed).toBe(true);
  });

  it('a primary that serves names all nodes of a lost shard, and to redis-py each as the first', () => {
    const cluster = new DurableCluster({ directives: { 'cluster-require-full-coverage': 'no' } });
    const lost = cluster.shard.map((node) => cluster.idOf(node));
    cluster.isolate(...cluster.shard);
    cluster.advance(CUT_OFF_MS);
    const namedTo = (library: string): string[] => {
      const replies = cluster.send(1, ...handshake(library, '7.4.0'), 'CLUSTER SLOTS');
      cluster.advance(20);
      const [[, , ...nodes]] = replies[2] as [number, number, ...string[][]][];
      return nodes.map((node) => node[2]);
    };
    expect(namedTo('ioredis').sort()).toEqual(lost.toSorted());
    expect(lost.map(() => namedTo('ioredis')[0])).toEqual(lost.map(() => lost[0]));
    expect(lost.map(() => namedTo('redis-py')[0]).sort()).toEqual(lost.toSorted());
  });

  it('a node that is cut off before it has led names the last leader', () => {
    const cluster = new DurableCluster({ primaries: 1 });
    cluster.isolate(1);
    expect(cluster.ask(1, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
    cluster.advance(CUT_OFF_MS);
    const [[, , first]] = cluster.ask(1, 'CLUSTER SLOTS') as [number, number, string[]][];
    expect([first[2], cluster.ask(0, 'SET b 1')]).toEqual([cluster.idOf(0), 'OK']);
  });

  it('a primary whose start hangs sends its clients away', () => {
    const cluster = new DurableCluster({ primaries: 1 });
    cluster.kill(0);
    cluster.slowDisk(0, 'nodes.conf');
    cluster.start(0);
    const subscriber = talk(cluster, 'SUBSCRIBE news');
    expect(subscriber.isClosed).toBe(false);
    cluster.advance(CUT_OFF_MS);
    expect(subscriber.isClosed).toBe(true);
  });
});

describe('a primary keeps its clients', () => {
  it('and hides a failed replica while it serves', () => {
    const cluster = new DurableCluster({ primaries: 1 });
    const subscriber = talk(cluster, 'SUBSCRIBE news');
    cluster.kill(2);
    cluster.advance(CUT_OFF_MS);
    expect(subscriber.isClosed).toBe(false);
    expect(namedBy(cluster)).toEqual([cluster.idOf(0), cluster.idOf(1)].sort());
  });

  it.each([
    ['if it would hear of a successor from its replica', [0, 3], {}],
    ['with cluster-allow-reads-when-down', [0], { 'cluster-allow-reads-when-down': 'yes' }],
  ])('%s', (_, nodes, directives) => {
    const cluster = new DurableCluster({ replicas: 1, isOn: false, directives });
    const subscriber = talk(cluster, 'SUBSCRIBE news');
    cluster.isolate(...nodes);
    cluster.advance(CUT_OFF_MS);
    expect(String(cluster.ask(0, 'SET b 1'))).toContain('CLUSTERDOWN');
    expect(subscriber.isClosed).toBe(false);
  });
});

it('a forgotten replica takes no writes beside the owner after its promotion', () => {
  const cluster = new DurableCluster({ replicas: 1, isOn: false });
  for (const node of [0, 1, 2, 4, 5]) cluster.ask(node, `CLUSTER FORGET ${cluster.idOf(3)}`);
  expect(cluster.ask(3, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
  cluster.advance(10_000);
  expect(String(cluster.ask(3, 'SET b 1'))).toContain('CLUSTERDOWN');
  expect(cluster.ask(0, 'SET b 1')).toBe('OK');
});
