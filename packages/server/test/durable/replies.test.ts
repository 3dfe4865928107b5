// Which replies of a primary with durable writes wait, and how their wait ends.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { describe, expect, it } from 'vitest';
import { ALWAYS, CLOSED, DurableCluster, P, R1, R2 } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

describe('a primary with durable writes', () => {
  it('holds every reply about data until all members have answered, and no other', () => {
    const cluster = new DurableCluster();
    cluster.ask(P, 'SET b 1');
    cluster.nodes[R2].pause();
    const commands = ['GET b', 'SETNX b 2', 'LPUSH b x', 'DBSIZE', 'SCAN 0', 'EVAL return(1) 0'];
    const held = commands.map((command) => cluster.send(P, command));
    const behind = cluster.send(P, 'INCR b', 'PING');
    const free = cluster.send(P, 'PING', 'CLUSTER KEYSLOT b', 'GET a');
    cluster.advance(500);
    expect([held.flat(), behind, free.length]).toEqual([[], [], 3]);
    expect(cluster.status(P)).toMatchObject({ stall: 'member', waiting_replies: '7' });
    cluster.nodes[R2].resume();
    cluster.advance(10);
    expect([held.flat().length, behind]).toEqual([commands.length, [2, 'PONG']]);
    expect(cluster.status(P)).toMatchObject({ member_count: '3', waiting_replies: '0' });
  });

  it('holds blocked clients, notifications and published messages behind the write', () => {
    const cluster = new DurableCluster({ directives: { 'notify-keyspace-events': 'KA' } });
    const [blocked, local, remote] = [P, P, 1].map((node) => new Talk(cluster, node));
    blocked.send('BLPOP b 0');
    local.send('SUBSCRIBE __keyspace@0__:b');
    remote.send('SUBSCRIBE news');
    cluster.advance(20);
    const heard = () => [blocked, local, remote].map((talk) => talk.hear(0).length);
    heard();
    cluster.nodes[R1].pause();
    cluster.send(P, 'RPUSH b x', 'PUBLISH news pushed');
    cluster.advance(500);
    expect(heard()).toEqual([0, 0, 0]);
    cluster.nodes[R1].resume();
    cluster.advance(10);
    expect(heard()).toEqual([1, 3, 1]);
  });

  it('stalls once for a dead replica, and takes it back', () => {
    const cluster = new DurableCluster();
    cluster.kill(R1);
    const replies = cluster.send(P, 'SET b 1');
    expect(cluster.until(() => replies.length === 1)).toBeLessThan(1700);
    const next = cluster.send(P, 'INCR b');
    expect(cluster.until(() => next.length === 1)).toBeLessThan(20);
    expect(cluster.status(P)).toMatchObject({ member_count: '2', members_dropped: '1' });
    cluster.start(R1);
    expect(cluster.settled(3)).toBe(P);
  });

  it('closes the connections that wait when it is cut off, and then says why it is down', () => {
    const cluster = new DurableCluster();
    cluster.ask(P, 'SET b old');
    cluster.isolate(P);
    const replies = [cluster.send(P, 'GET b'), cluster.send(P, 'SET b lost', 'PING')];
    cluster.until(() => replies.flat().length === 3, 4000);
    expect(replies).toEqual([[CLOSED], [CLOSED, CLOSED]]);
    expect(String(cluster.ask(P, 'DBSIZE'))).toMatch(/CLUSTERDOWN .*(keepers|majority)/);
    expect(cluster.status(P)).toMatchObject({ down: '1', closed_connections: '2' });
    expect(cluster.ask(cluster.settled(2), 'GET b')).toBe('old');
    cluster.mendCuts();
    expect(cluster.ask(cluster.settled(3), 'GET b')).toBe('old');
  });

  it('answers no stale read after a pause in which it was replaced', () => {
    const cluster = new DurableCluster();
    cluster.ask(P, 'SET b old');
    const reader = new Talk(cluster, P);
    cluster.advance(10);
    cluster.nodes[P].pause();
    cluster.ask(cluster.settled(2), 'SET b new');
    cluster.isolate(P);
    reader.send('GET b');
    cluster.nodes[P].resume();
    expect(reader.hear(10_000)).not.toContain('old');
  });

  it('stops reading from a client whose held replies are large', () => {
    const cluster = new DurableCluster();
    cluster.call(P, 'SET', 'b', 'x'.repeat(1024 * 1024));
    cluster.nodes[R1].pause();
    const talk = new Talk(cluster, P);
    for (let i = 0; i < 20; i++) {
      talk.send('GET b');
      cluster.advance(10);
    }
    const sizes = [...cluster.nodes[P].server.processor.clients].map(
      (one) => one.transport.outputBytes,
    );
    expect(Math.max(...sizes)).toBeLessThan(6 * 1024 * 1024);
    cluster.nodes[R1].resume();
    expect(talk.hear(100)).toHaveLength(20);
  });

  it('makes a read wait while it cannot delete an expired key', () => {
    const cluster = new DurableCluster();
    cluster.ask(P, 'SET b 1 PX 100');
    cluster.ask(P, 'CLIENT PAUSE 1000 WRITE');
    cluster.advance(200);
    const replies = cluster.send(P, 'GET b');
    cluster.until(() => replies.length === 1);
    expect([replies, cluster.ask(R1, 'DBSIZE'), cluster.ask(R2, 'DBSIZE')]).toEqual([[null], 0, 0]);
  });

  it('closes no connection in a manual failover under load', () => {
    const cluster = new DurableCluster();
    const replies: unknown[][] = [];
    cluster.send(R1, 'CLUSTER FAILOVER');
    for (let i = 0; i < 500; i++) {
      replies.push(cluster.send(P, 'INCR b', 'DBSIZE'));
      cluster.advance(1);
    }
    expect(cluster.settled(3)).toBe(R1);
    cluster.advance(10);
    const counted = replies.filter(([reply]) => typeof reply === 'number');
    expect(replies.filter((pair) => pair.length < 2 || pair.includes(CLOSED))).toEqual([]);
    expect(cluster.ask(R1, 'GET b')).toBe(String(counted.length));
    expect(cluster.status(R1).members_dropped).toBe('0');
  });

  it('gives up its replies if nodes.conf cannot follow a change of appendfsync', () => {
    const cluster = new DurableCluster({ directives: ALWAYS });
    const { disk } = cluster.nodes[P];
    disk.intercept = ({ path }, proceed) => path.includes('nodes.conf') || proceed();
    cluster.ask(P, 'CONFIG SET appendfsync everysec');
    const replies = cluster.send(P, 'SET b 1');
    cluster.until(() => replies.length === 1, 4000);
    expect([replies, cluster.status(P).stall]).toEqual([[CLOSED], 'disk']);
  });

  it('holds the reply of a script that was paused, although a mark falls into its transaction', () => {
    const cluster = new DurableCluster();
    const slow = "for i = 1, 300 do redis.call('PING') redis.log(redis.LOG_WARNING, 'work') end";
    const script = `redis.call('INCR', KEYS[1]) ${slow} return redis.call('INCR', KEYS[1])`;
    const [earlier, talk] = [new Talk(cluster, P), new Talk(cluster, P)];
    cluster.advance(10);
    cluster.nodes[R1].pause();
    earlier.send('SET b 0');
    talk.send(['EVAL', script, '1', 'b']);
    expect([earlier.hear(300), talk.hear(0)]).toEqual([[], []]);
    cluster.nodes[R1].resume();
    expect([earlier.hear(100), talk.hear(0)]).toEqual([['OK'], [2]]);
    expect(cluster.status(P).members_dropped).toBe('0');
  });

  it('announces no write of a slow script during which it has turned out to be no member', () => {
    const cluster = new DurableCluster({ directives: { 'busy-reply-threshold': '10' } });
    const slow = "for i = 1, 500 do redis.call('PING') redis.log(redis.LOG_WARNING, 'work') end";
    const script = `redis.call('SET', KEYS[1], 1) ${slow} return redis.call('PUBLISH', 'news', 'set')`;
    const [local, remote, talk] = [P, 1, P].map((node) => new Talk(cluster, node));
    for (const subscriber of [local, remote]) {
      subscriber.send('SUBSCRIBE news');
      subscriber.hear(10);
    }
    talk.send(['EVAL', script, '1', 'b']);
    while (!cluster.nodes[P].server.processor.isBusy) cluster.time.step();
    // An operator accepts a loss at a replica, and the primary receives the new record at once.
    const [own, other] = [P, R1].map((node) => cluster.nodes[node].server.cluster.durable);
    other.machine.begin('0123456789abcdef');
    const message = {
      kind: 'tell',
      chosen: other.machine.registers.get('0123456789abcdef').chosen,
    };
    own.machine.step(0, { kind: 'message', from: '', message }, []);
    own.settle();
    expect(cluster.status(P).role).toBe('outsider');
    expect([local.hear(1000), remote.hear(0), talk.hear(0)].flat(2)).not.toContain('set');
  });

  it('finishes a slow script whose slot gossip gives to another node meanwhile', () => {
    const cluster = new DurableCluster({ directives: { 'busy-reply-threshold': '10' } });
    const slow = "for i = 1, 500 do redis.call('PING') redis.log(redis.LOG_WARNING, 'work') end";
    const increment = "redis.call('INCR', KEYS[1])";
    const talk = new Talk(cluster, P);
    talk.send(['EVAL', `${increment} ${slow} return ${increment}`, '1', 'b']);
    const { server } = cluster.nodes[P];
    while (!server.processor.isBusy) cluster.time.step();
    const { topology } = server.cluster;
    topology.assignSlots(SlotSet.of(keySlot('b')), topology.ownerOf(keySlot('a')));
    expect(talk.hear(5000)).toEqual([2]);
    expect(cluster.ask(P, 'INCR b')).toBe(3);
  });

  it('lets a write wait for the replicas of a new primary, where NOREPLICAS would fail its client', () => {
    const cluster = new DurableCluster({ directives: { 'min-replicas-to-write': '1' } });
    const [, ...replicas] = cluster.shard;
    for (const node of replicas) cluster.ask(node, 'CONFIG SET masterauth wrong');
    cluster.kill(P);
    const successor = () => replicas.find((node) => cluster.status(node).role === 'leader');
    cluster.until(() => successor() !== undefined);
    const replies = cluster.send(successor()!, 'SET b 1');
    cluster.advance(200);
    expect(replies).toEqual([]);
    for (const node of replicas) cluster.nodes[node].server.config.set([['masterauth', '']]);
    cluster.until(() => replies.length === 1);
    expect(replies).toEqual(['OK']);
  });

  it('waits for min-replicas-to-write, for reads too', () => {
    const cluster = new DurableCluster({
      replicas: 1,
      directives: { 'min-replicas-to-write': '1' },
    });
    cluster.kill(R1);
    const replies = cluster.send(P, 'GET b');
    cluster.until(() => replies.length === 1);
    expect(replies).toEqual([CLOSED]);
    expect(cluster.status(P)).toMatchObject({ stall: 'min-replicas', member_count: '2' });
    cluster.start(R1);
    expect(cluster.ask(cluster.settled(2), 'SET b 1')).toBe('OK');
  });
});
