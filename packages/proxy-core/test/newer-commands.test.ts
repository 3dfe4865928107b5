// Numbered databases, availability zones, and the commands that came with Valkey.

import { expect, it } from 'vitest';
import { VirtualClient, VirtualProxy } from './support/virtual-proxy.ts';

const say = (client: VirtualClient, line: string) => client.call(...line.split(' '));

it('keeps the clients of different databases apart, also over a failover', () => {
  const stage = new VirtualProxy({}, { directives: { 'cluster-databases': '4' } });
  const [first, second] = [stage.connect(), stage.connect()];
  expect(String(say(second, 'SELECT 4'))).toContain('out of range');
  for (const line of ['SET a 0', 'SELECT 2', 'MSET a 2 b 2', 'RPUSH c job'])
    second.send(...line.split(' '));
  expect([0, 1, 2, 3].map(() => second.next())).toEqual(['OK', 'OK', 'OK', 1]);
  expect([say(first, 'DBSIZE'), say(second, 'DBSIZE')]).toEqual([1, 3]);
  expect(say(first, 'INFO keyspace')).toMatch(/db0:keys=1,.*\r\ndb2:keys=3,/);
  expect(say(second, 'BLPOP c 0')).toEqual(['c', 'job']);
  expect(say(second, 'MOVE b 0')).toBe(1);
  say(second, 'MULTI');
  expect(String(say(second, 'SELECT 0'))).toContain('not available in a transaction');
  say(second, 'DISCARD');

  stage.cluster.advance(100);
  stage.cluster.nodes[stage.ownerOf('a')].kill();
  expect([say(first, 'GET a'), say(second, 'GET a')]).toEqual(['0', '2']);
  expect([say(second, 'FLUSHDB'), say(second, 'KEYS *')]).toEqual(['OK', []]);
  expect([say(second, 'RESET'), say(second, 'MGET a b')]).toEqual(['RESET', ['0', '2']]);
});

it('reads from the replica of its own zone while that one answers', () => {
  const { cluster, ...stage } = new VirtualProxy({}, { primaries: 1, replicas: 2 });
  say(new VirtualClient(cluster, stage.proxy), 'SET a 1');
  for (const i of [0, 1, 2]) cluster.call(i, 'CONFIG', 'SET', 'availability-zone', `zone-${i}`);
  cluster.advance(5000);
  const settings = { reads: 'preferReplica', availabilityZone: 'zone-2' } as const;
  const client = new VirtualClient(cluster, cluster.startProxy({ settings }));
  cluster.advance(100);
  for (let i = 0; i < 10; i++) say(client, 'GET a');
  const hits = (i: number) =>
    new TextDecoder().decode(cluster.call(i, 'INFO', 'stats') as Uint8Array);
  expect(hits(2)).toContain('keyspace_hits:10\r');
  expect((say(client, 'HELLO') as string[]).slice(-2)).toEqual(['availability_zone', 'zone-2']);
  cluster.nodes[2].kill();
  for (let i = 0; i < 10; i++) expect(say(client, 'GET a')).toBe('1');
  expect(hits(1)).toMatch(/keyspace_hits:(9|10)\r/);
});

it('chooses clients by the filters of Valkey', () => {
  const stage = new VirtualProxy({}, { replicas: 0 });
  const [one, other] = [stage.connect(), stage.connect()];
  for (const line of ['CLIENT SETNAME worker', 'CLIENT CAPA redirect']) say(other, line);
  const ids = (filter: string) => String(say(one, `CLIENT LIST ${filter}`)).match(/(?<=^id=)\d+/gm);
  for (const filter of ['NAME worker', 'CAPA r', 'NOT-ID 1 7', 'SKIPME yes', 'ID 1 2 NOT-NAME ']) {
    expect([filter, ids(filter)]).toEqual([filter, ['2']]);
  }
  expect([ids('ID 1 ID 2'), ids('NOT-ID 1 NOT-ID 2')]).toEqual([['1', '2'], null]);
  stage.cluster.advance(3000);
  expect([ids('IDLE 2'), ids('MAXAGE 2'), ids('DB 1')]).toEqual([['2'], ['1', '2'], null]);
  for (const filter of ['ID x', 'ID NAME worker', 'NOT-IDLE 1', 'NAME worker DB']) {
    expect(String(say(one, `CLIENT KILL ${filter}`))).toContain('syntax error');
  }
  expect(say(one, 'CLIENT KILL TYPE normal NOT-LIB-NAME x')).toBe(1);
});

it('answers COMMANDLOG for the whole cluster', () => {
  const directives = { 'commandlog-request-larger-than': '100' };
  const client = new VirtualProxy({ slowLogMs: 0 }, { replicas: 0, directives }).connect();
  for (const key of ['a', 'b', 'c']) client.call('SET', key, 'x'.repeat(200));
  expect(say(client, 'COMMANDLOG GET 2 slow')).toEqual(say(client, 'SLOWLOG GET 2'));
  expect(say(client, 'COMMANDLOG LEN large-request')).toBe(3);
  expect(say(client, 'COMMANDLOG GET 2 large-request')).toHaveLength(2);
});
