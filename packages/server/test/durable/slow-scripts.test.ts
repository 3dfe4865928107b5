// Scripts that run for longer than the node timeout of the presets, in a shard with durable writes.

import { describe, expect, it } from 'vitest';
import { ALWAYS, COMPUTE_MS, DurableCluster, P } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

const BUSY = expect.stringMatching(/^-BUSY /);
const OVERDUE = expect.stringMatching(/^-ERR The script has run for too long/);
const STORE = { ...ALWAYS, 'min-replicas-to-write': '1' };
const INCREMENT = "redis.call('INCR', KEYS[1])";

const slow = (ms: number): string =>
  `for i = 1, ${ms / COMPUTE_MS} do redis.call('LRANGE', '{b}none', 0, 1) redis.log(redis.LOG_WARNING, 'compute') end`;
const ENDLESS = slow(1e12);
const twice = (between: string): string => `${INCREMENT} ${between} return ${INCREMENT}`;
const evalOf = (script: string, name = 'EVAL'): string[] => [name, script, '1', 'b'];

function start(directives: Record<string, string> = STORE, primaries = 1): DurableCluster {
  return new DurableCluster({
    primaries,
    directives: { 'cluster-node-timeout': '3000', ...directives },
  });
}

function talks(cluster: DurableCluster, count: number, node = P): Talk[] {
  const all = Array.from({ length: count }, () => new Talk(cluster, node));
  cluster.advance(10);
  return all;
}

function expectUndisturbed(cluster: DurableCluster): void {
  cluster.advance(1000);
  expect(cluster.status(P)).toMatchObject({ role: 'leader', term: '1', members_dropped: '0' });
}

describe.each([
  ['a store', STORE, 1],
  ['a cache with the read lease', { 'slotmesh-read-lease': 'yes' }, 1],
  ['three shards', STORE, 3],
  ['a node that never answers BUSY', { 'busy-reply-threshold': '0' }, 1],
])('%s', (_, directives, primaries) => {
  it('finishes a transaction whose script takes almost 10 s, and runs its writes once', () => {
    const cluster = start(directives, primaries);
    const [talk] = talks(cluster, 1);
    talk.send('MULTI', evalOf(twice(slow(9900))), 'INCR b', 'EXEC');
    expect(talk.hear(11_000)).toEqual(['OK', 'QUEUED', 'QUEUED', [2, 3]]);
    expectUndisturbed(cluster);
    cluster.kill(P);
    expect(cluster.ask(cluster.successorOf(P)[0], 'GET b')).toBe('3');
  });

  it('replaces the primary of an endless script, which gets an error and leaves no write', () => {
    const cluster = start(directives, primaries);
    const [talk] = talks(cluster, 1);
    talk.send('SET b 5');
    expect(talk.hear(100)).toEqual(['OK']);
    talk.send('MULTI', 'INCR b', evalOf(twice(ENDLESS)), 'INCR b', 'EXEC', 'GET b');
    expect(talk.hear(10_000)).toHaveLength(4);
    expect(cluster.status(P).role).toBe('leader');
    expect(talk.hear(1500)).toEqual([OVERDUE, expect.stringMatching(/^-MOVED /)]);
    const successor = cluster.settled(3);
    expect(successor).not.toBe(P);
    expect(cluster.ask(successor, 'GET b')).toBe('5');
    talk.send('READONLY', 'GET b');
    expect(talk.hear(100)).toEqual(['OK', '5']);
  });
});

it('finishes a function and a script that only read', () => {
  const cluster = start();
  const [talk] = talks(cluster, 1);
  const callback = `function() ${slow(6000)} return 7 end`;
  const library = `#!lua name=slow\nredis.register_function{function_name='f', callback=${callback}, flags={'no-writes'}}`;
  talk.send(['FUNCTION', 'LOAD', library], 'FCALL_RO f 1 b');
  talk.send(evalOf(`${slow(6000)} return 8`, 'EVAL_RO'));
  expect(talk.hear(14_000)).toEqual(['slow', 7, 8]);
  expectUndisturbed(cluster);
});

it('keeps other clients waiting until the threshold, and answers BUSY then, also on a new connection', () => {
  const cluster = start();
  const [talk, other] = talks(cluster, 2);
  talk.send(evalOf(twice(slow(7000))));
  cluster.advance(1000);
  other.send('GET b');
  expect(other.hear(3900)).toEqual([]);
  expect(cluster.nodes[P].server.notReadyReason).toBeNull();
  expect(other.hear(300)).toEqual([BUSY]);
  const [late] = talks(cluster, 1);
  late.send('PING');
  expect(late.hear(300)).toEqual([BUSY]);
  expect(talk.hear(3000)).toEqual([2]);
});

it('runs the command of a client that has waited after the whole script', () => {
  const cluster = start();
  const [talk, other] = talks(cluster, 2);
  talk.send(evalOf(twice(slow(4000))));
  cluster.advance(1000);
  other.send('MULTI', 'INCR b', 'EXEC');
  expect([other.hear(4000), talk.hear(0)]).toEqual([['OK', 'QUEUED', [3]], [2]]);
});

it('answers each script of a pipeline before the next one ends, and serves other clients between them', () => {
  const cluster = start();
  const [talk, other] = talks(cluster, 2);
  const script = evalOf(twice(slow(4000)));
  talk.send(script, script, script, script);
  cluster.advance(1000);
  other.send('INCR b');
  expect(talk.hear(5000)).toEqual([2]);
  expect([talk.hear(4000), other.hear(0)]).toEqual([[5], [3]]);
  expect(talk.hear(8000)).toEqual([7, 9]);
  expectUndisturbed(cluster);
});

it('stays on the bus while a transaction runs many scripts that are each short', () => {
  const cluster = start();
  const [talk] = talks(cluster, 1);
  const scripts = Array.from({ length: 30 }, () => evalOf(twice(slow(300))));
  talk.send('MULTI', ...scripts, 'EXEC');
  expect(talk.hear(11_000).at(-1)).toEqual(scripts.map((_, i) => 2 * i + 2));
  expectUndisturbed(cluster);
});

it('replaces a primary that freezes in a script after the node timeout', () => {
  const cluster = start();
  talks(cluster, 1)[0].send(evalOf(twice(ENDLESS)));
  cluster.advance(1000);
  cluster.nodes[P].resume = () => undefined;
  cluster.nodes[P].pause();
  expect(cluster.successorOf(P)[1]).toBeLessThan(5000);
});

it('leaves an endless script to SCRIPT KILL if the threshold is below the node timeout', () => {
  const cluster = start({ 'busy-reply-threshold': '1000' });
  const [talk, other] = talks(cluster, 2);
  talk.send(evalOf(ENDLESS));
  expect(talk.hear(15_000)).toEqual([]);
  other.send('SCRIPT KILL');
  expect(talk.hear(200)).toEqual([expect.stringMatching(/^-ERR Script killed/)]);
  expectUndisturbed(cluster);
});

it('finishes a script before a manual failover', () => {
  const cluster = start();
  const [talk] = talks(cluster, 1);
  talk.send(evalOf(`${slow(2000)} return ${INCREMENT}`));
  cluster.advance(1000);
  cluster.ask(1, 'CLUSTER FAILOVER');
  expect(talk.hear(3000)).toEqual([1]);
  expect([cluster.leader, cluster.ask(1, 'GET b')]).toEqual([1, '1']);
});

it('finishes a script before a shutdown', () => {
  const cluster = start({});
  const [talk] = talks(cluster, 1, 1);
  talk.send('READONLY', evalOf(`${slow(2000)} return 7`, 'EVAL_RO'));
  cluster.advance(1000);
  const { server } = cluster.nodes[1];
  server.stop({ save: 'default', now: false, force: false }, () => undefined);
  expect([talk.hear(3000), server.state]).toEqual([['OK', 7], 'over']);
});

describe('a script at a replica', () => {
  it('costs it its membership until the end, and nothing else', () => {
    const cluster = start();
    const [talk] = talks(cluster, 1, 1);
    talk.send('READONLY', evalOf(`${slow(8000)} return 7`, 'EVAL_RO'));
    cluster.advance(100);
    const replies = cluster.send(P, 'SET b 1');
    cluster.advance(6000);
    expect([replies, cluster.status(P).member_count]).toEqual([['OK'], '2']);
    expect(cluster.ask(P, 'CLUSTER NODES')).not.toContain('fail');
    expect([talk.hear(3000), cluster.settled(3)]).toEqual([['OK', 7], P]);
  });

  it('causes no failover, although the other replica runs one too', () => {
    const cluster = start();
    for (const node of [1, 2])
      talks(cluster, 1, node)[0].send('READONLY', evalOf(slow(8000), 'EVAL_RO'));
    cluster.advance(100);
    cluster.send(P, 'SET b 1');
    cluster.advance(12_000);
    expect([cluster.settled(3), cluster.status(P).term]).toEqual([P, '1']);
  });

  it('sees no write of a stream that the replica was catching up with', () => {
    const cluster = start({});
    const [talk] = talks(cluster, 1, 1);
    talk.send('READONLY');
    const { processor } = cluster.nodes[1].server;
    const apply = processor.executeUnitFromPrimary.bind(processor);
    const read = "redis.call('GET', KEYS[1])";
    const script = `local a = ${read} ${slow(1000)} return a == ${read}`;
    let count = 0;
    processor.executeUnitFromPrimary = (...args) => {
      cluster.nodes[1].leap(1);
      if (++count === 1) talk.send(evalOf(script, 'EVAL_RO'));
      // The stream takes many turns, so the script begins between two of its slices.
      if (count % 32 === 0) cluster.stall(1);
      apply(...args);
    };
    cluster.send(P, ...Array.from({ length: 1000 }, () => 'INCR b'));
    expect(talk.hear(5000)).toEqual(['OK', 1]);
    talk.send('GET b');
    expect(talk.hear(100)).toEqual(['1000']);
  });

  it.each([1, 2])('leaves the succession to the other member (node %i)', (busy) => {
    const cluster = start({});
    talks(cluster, 1, busy)[0].send('READONLY', evalOf(ENDLESS, 'EVAL_RO'));
    cluster.advance(600);
    cluster.kill(P);
    cluster.until(() => cluster.leader !== undefined);
    expect(cluster.leader).toBe(3 - busy);
  });
});
