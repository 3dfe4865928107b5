// How a node with a Sentinel port treats the clients of its data: as a standalone server, unless they know the cluster.

import { MemoryClient } from '@slotmesh/memory-host';
import { describe, expect, it } from 'vitest';
import { DurableCluster } from '../support/durable-cluster.ts';
import { plain } from '../support/moving.ts';
import { SentinelShard } from '../support/sentinel-shard.ts';

const READONLY = "-READONLY You can't write against a read only replica.";
const CLUSTER_CLIENTS = [
  ...['CLUSTER SLOTS', 'READONLY', 'READWRITE', 'ASKING', 'CLIENT CAPA redirect'],
  'CLIENT SETNAME slotmesh-cluster-web',
];

function repliesOf(shard: SentinelShard, node: number, ...commands: string[]): unknown[] {
  const client = shard.client(node);
  client.send(...commands);
  return client.hear(20);
}

describe('a replica with a Sentinel port', () => {
  it('serves reads and refuses writes, also in scripts and transactions', () => {
    const shard = new SentinelShard();
    shard.ask(0, 'MSET a 1 b 2');
    const [read, write] = ["redis.call('GET','b')", "redis.call('SET','b',3)"];
    expect(
      repliesOf(
        shard,
        1,
        ...['MGET a b', 'SET a 2', 'FLUSHALL', 'BLPOP l 0'],
        ...[`EVAL return(${read}) 1 a`, `EVAL return(${read}) 0`],
        ...[`EVAL ${write} 1 a`, `EVAL ${write} 0`],
        ...['WATCH a', 'MULTI', 'GET a', `EVAL return(${read}) 1 b`, 'EXEC'],
        ...['MULTI', 'SET a 2', 'EXEC'],
      ),
    ).toEqual([
      ...[['1', '2'], READONLY, READONLY, READONLY, '2', '2'],
      ...Array(2).fill(expect.stringContaining(`${READONLY} script: `)),
      ...['OK', 'OK', 'QUEUED', 'QUEUED', ['1', '2']],
      ...['OK', READONLY, expect.stringMatching(/^-EXECABORT /)],
    ]);
  });

  it('wakes a reader, and serves while the primary is gone', () => {
    const shard = new SentinelShard();
    const reader = shard.client(1, 'XREAD BLOCK 0 STREAMS s $');
    shard.ask(0, 'XADD s 1-1 f v');
    expect(reader.hear(20)).toEqual([[['s', [['1-1', ['f', 'v']]]]]]);
    shard.kill(0, 2);
    shard.advance(10_000);
    expect(repliesOf(shard, 1, 'XLEN s', 'DEL s')).toEqual([1, READONLY]);
  });

  it('redirects the clients that know the cluster', () => {
    const shard = new SentinelShard();
    for (const first of CLUSTER_CLIENTS) {
      expect(repliesOf(shard, 1, first, 'SET a 1')[1], first).toMatch(/^-MOVED /);
    }
  });

  it('disconnects redis-py when it writes again, which only its cluster client does', () => {
    const shard = new SentinelShard();
    const client = shard.client(1, 'CLIENT SETINFO LIB-NAME redis-py');
    client.send('SET a 1', 'GET a');
    expect(client.hear(20)).toEqual([READONLY, null]);
    client.send('SET a 1');
    expect([client.hear(20), client.isClosed]).toEqual([[], true]);
  });

  it.each([
    ['node-redis', '-MOVED '],
    ['ioredis', '-READONLY '],
  ])('answers %s with %swhen it still writes after a second', (library, last) => {
    const shard = new SentinelShard();
    const client = shard.client(1, `CLIENT SETINFO LIB-NAME ${library}`);
    client.send('SET a 1', 'SET a 1', 'SET a 1');
    expect(client.hear(1100)).toEqual([READONLY, READONLY, READONLY]);
    client.send('SET a 1', 'SET a 1');
    expect(client.hear(20)).toEqual([READONLY, expect.stringContaining(last)]);
  });

  it('redirects everybody without the directive', () => {
    const cluster = new DurableCluster({ primaries: 1 });
    cluster.ask(0, 'CLUSTER SINGLE-SHARD ON');
    cluster.advance(200);
    expect(cluster.ask(1, 'GET a')).toMatch(/^-MOVED /);
  });
});

describe('a primary with a Sentinel port', () => {
  it('disconnects its clients when it is demoted, except those that know the cluster', () => {
    const shard = new SentinelShard();
    const leaving = ['GET a', 'BLPOP l 0', 'SUBSCRIBE c', 'MULTI'].map((one) =>
      shard.client(0, one),
    );
    const staying = CLUSTER_CLIENTS.map((one) => shard.client(0, one));
    const blocked = shard.client(0, 'CLUSTER MYID', 'BLPOP l 0');
    shard.promote(1);
    expect(leaving.map((one) => [one.isClosed, one.hear(0)])).toEqual(Array(4).fill([true, []]));
    expect(staying.filter(({ isClosed }) => isClosed)).toEqual([]);
    expect(blocked.hear(0)).toEqual([expect.stringMatching(/^-MOVED /)]);
  });

  it.each(['cut off', 'paused'])('answers no stale read after it was %s', (fault) => {
    const shard = new SentinelShard();
    const [idle, reader] = [0, 0].map((node) => shard.client(node, 'SET a old'));
    if (fault === 'paused') shard.nodes[0].pause();
    else shard.isolate(0);
    const [successor] = shard.successorOf(0);
    expect(shard.ask(successor, 'SET a new')).toBe('OK');
    reader.send('GET a');
    shard.advance(10);
    if (fault === 'paused') shard.nodes[0].resume();
    expect(reader.hear(5000).filter((reply) => !/^-CLUSTERDOWN /.test(String(reply)))).toEqual([]);
    expect([idle.isClosed, reader.isClosed]).toEqual([true, true]);
  });

  it('closes a connection after CLUSTERDOWN, so that its client asks a Sentinel', () => {
    const shard = new SentinelShard();
    shard.isolate(0);
    shard.advance(6000);
    const [client, operator] = [shard.client(0), shard.client(0, 'CLUSTER INFO', 'GET a')];
    client.send('PING', 'SET a 1', 'PING');
    expect(client.hear(3000)).toEqual(['PONG', expect.stringMatching(/^-CLUSTERDOWN /)]);
    expect([client.isClosed, operator.isClosed]).toEqual([true, false]);
  });

  it('lets the proxy follow manual failovers without an error or a stale read', () => {
    const shard = new SentinelShard();
    const proxy = shard.startProxy();
    shard.advance(100);
    const client = new MemoryClient((handler) =>
      shard.open({ host: proxy.address, port: proxy.port }, handler),
    );
    const replies: unknown[] = [];
    const send = (...words: string[]): void =>
      client.send(words, (one) => replies.push(plain(one)));
    send('BLPOP', 'l', '1');
    send('INCR', 'a');
    shard.until(() => replies.length === 2);
    for (const node of [1, 2]) {
      shard.promote(node);
      shard.ask(node, 'INCR a');
      send('INCR', 'a');
      shard.advance(1000);
    }
    expect(replies).toEqual([null, 1, 3, 5]);
  });
});
