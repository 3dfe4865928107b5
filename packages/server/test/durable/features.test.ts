// Durable writes with the features that the simulator's judge of that mode does not use.

import { describe, expect, it } from 'vitest';
import { DurableCluster, P, R1 } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

const LIBRARY = `#!lua name=lib
redis.register_function('get', function(keys) return redis.call('GET', keys[1]) end)
redis.register_function{function_name='peek', flags={'no-writes'}, callback=function(keys) return redis.call('GET', keys[1]) end}`;

/** What a client has sent before the write, the write of another client, and what the first one sends afterwards. */
// biome-ignore format: one case a line
const OBSERVERS = [
  ['WATCH', ['WATCH b', 'MULTI'], 'SET b 1', ['EXEC']],
  ['tracking', ['HELLO 3', 'CLIENT TRACKING ON', 'GET b'], 'SET b 1', []],
  ['tracking of all keys', ['HELLO 3', 'CLIENT TRACKING ON BCAST'], 'SET b 1', []],
  ['MONITOR', ['MONITOR'], 'SET b 1', []],
  ['a blocked XREAD', ['XREAD BLOCK 0 STREAMS b $'], 'XADD b * f v', []],
  ['a blocked XREADGROUP', ['XGROUP CREATE b g $ MKSTREAM', 'XREADGROUP GROUP g c BLOCK 0 STREAMS b >'], 'XADD b * f v', []],
  ['a blocked BLMOVE', ['BLMOVE b {b}2 LEFT LEFT 0'], 'RPUSH b x', []],
  ['a shard channel', ['SSUBSCRIBE b'], ['EVAL', "redis.call('SET', KEYS[1], 1) redis.call('SPUBLISH', KEYS[1], 'set')", '1', 'b'], []],
  ['FCALL', [], 'SET b 1', ['FCALL get 1 b']],
  ['FCALL_RO', [], 'SET b 1', ['FCALL_RO peek 1 b']],
  ['another database', ['SELECT 1'], 'COPY {b}old b DB 1', ['EXISTS b']],
  ...['KEYS *', 'RANDOMKEY', 'OBJECT ENCODING b', 'MEMORY USAGE b', 'DUMP b', 'SORT_RO b', 'CLUSTER COUNTKEYSINSLOT 3300', 'CLUSTER GETKEYSINSLOT 3300 9']
    .map((read) => [read, [], 'RPUSH b 1', [read]]),
];

describe('with durable writes', () => {
  it.each(OBSERVERS)('%s shows a write only when it is safe', (_name, before, write, after) => {
    const cluster = new DurableCluster({ replicas: 1, directives: { 'cluster-databases': '2' } });
    cluster.call(P, 'FUNCTION', 'LOAD', LIBRARY);
    cluster.ask(P, 'SET {b}old 1');
    const [observer, writer] = [new Talk(cluster, P), new Talk(cluster, P)];
    observer.send(...before);
    observer.hear(20);
    cluster.nodes[R1].pause();
    writer.send(write);
    cluster.advance(10);
    observer.send(...after);
    expect([observer.hear(300), writer.hear(0)]).toEqual([[], []]);
    cluster.nodes[R1].resume();
    expect(observer.hear(20)).not.toEqual([]);
    expect(writer.hear(0)).toHaveLength(1);
  });

  it('what a consumer was given is pending at the successor', () => {
    const cluster = new DurableCluster();
    cluster.ask(P, 'XGROUP CREATE b g $ MKSTREAM');
    const replies = cluster.send(P, 'XREADGROUP GROUP g c BLOCK 0 STREAMS b >');
    cluster.advance(10);
    cluster.send(P, 'XADD b 1-1 f v');
    while (replies.length === 0) cluster.time.step();
    cluster.isolate(P);
    cluster.kill(P);
    expect(cluster.ask(cluster.settled(2), 'XPENDING b g')).toEqual([
      1,
      '1-1',
      '1-1',
      [['c', '1']],
    ]);
  });

  it.each([
    ['a key', 'SET b 1 PX 100', 'EXISTS b'],
    ['a field', 'HSETEX b PX 100 FIELDS 1 f v', 'HEXISTS b f'],
  ])(
    '%s that was reported as expired stays so at a successor with a slower clock',
    (_, set, ask) => {
      const cluster = new DurableCluster({ replicas: 1 });
      cluster.ask(P, 'DEBUG SET-ACTIVE-EXPIRE 0');
      cluster.nodes[P].leap(60_000);
      cluster.settled(2);
      cluster.ask(P, set);
      cluster.advance(200);
      expect(cluster.ask(P, ask)).toBe(0);
      cluster.kill(P);
      expect(cluster.ask(cluster.settled(1), ask)).toBe(0);
    },
  );
});
