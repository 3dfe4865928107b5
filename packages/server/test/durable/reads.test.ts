// What a read waits for in a durable shard, with and without the read lease.

import { describe, expect, it } from 'vitest';
import { ALWAYS, CLOSED, DurableCluster } from '../support/durable-cluster.ts';
import { Talk } from '../support/talk.ts';

const LEASE = { 'slotmesh-read-lease': 'yes' };
const READ_KEY = "return(redis.call('GET',KEYS[1]))";

/** One shard. Node 0 leads. */
function shard(directives = {}) {
  const options = { ...directives, 'slotmesh-single-shard': 'yes' };
  const cluster = new DurableCluster({ primaries: 1, directives: options });
  cluster.advance(1000);
  cluster.ask(0, 'MSET a old b old');
  return cluster;
}

/** The replies that each command, or list of commands, gets on its own connection within `ms`. */
function repliesWithin(cluster, ms, commands) {
  const replies = commands.map((one) => cluster.send(0, ...[one].flat()));
  cluster.advance(ms);
  return replies;
}

/** Reads until the leader has a lease. */
function takeLease(cluster) {
  const before = cluster.status(0).leased_replies;
  cluster.until(() => cluster.ask(0, 'GET a') && cluster.status(0).leased_replies !== before);
}

describe('a read in a store whose replica is slow to sync', () => {
  function withUnconfirmed(write, directives = {}) {
    const cluster = shard({ ...ALWAYS, ...directives });
    cluster.ask(0, 'HSET h f v');
    cluster.slowDisk(1, '.aof', 200);
    const [written] = repliesWithin(cluster, 10, [write]);
    expect(written).toEqual([]);
    return cluster;
  }

  it.each([{}, LEASE])('does not wait for a write of other keys: %j', (directives) => {
    const cluster = withUnconfirmed('SET b new', directives);
    const replies = repliesWithin(cluster, 20, [
      'GET a',
      'MGET a missing',
      'HGET h f',
      'WATCH a',
      `EVAL_RO ${READ_KEY} 1 a`,
      `EVAL ${READ_KEY} 2 a b`,
      ['MULTI', 'GET a', 'EXEC'],
    ]);
    expect(replies).toEqual([
      ['old'],
      [['old', null]],
      ['v'],
      ['OK'],
      ['old'],
      ['old'],
      ['OK', 'QUEUED', ['old']],
    ]);
  });

  it.each([{}, LEASE])('waits for a write that it may show: %j', (directives) => {
    const cluster = withUnconfirmed('SET b new', directives);
    const commands = [
      'GET b',
      'MGET a b',
      'DBSIZE',
      'SCAN 0',
      'SETNX a 1',
      "EVAL_RO return(redis.call('GET','b')) 1 a",
      "EVAL return(redis.call('SETNX','a',1)) 1 a",
    ];
    const replies = repliesWithin(cluster, 100, commands);
    expect(replies.flat()).toEqual([]);
    cluster.until(() => replies.flat().length === commands.length);
    expect(replies[0]).toEqual(['new']);
  });

  it.each(['FLUSHALL', 'SWAPDB 0 1', 'RENAME b a', 'PEXPIRE a 0'])('waits for %s', (write) => {
    const cluster = withUnconfirmed(write, { 'cluster-databases': '2' });
    expect(repliesWithin(cluster, 100, ['GET a'])).toEqual([[]]);
  });

  it('holds an EXEC that a write has aborted', () => {
    const cluster = shard({ ...ALWAYS, ...LEASE });
    const talk = new Talk(cluster, 0);
    talk.send('WATCH b');
    talk.send('MULTI');
    expect(talk.hear(20)).toHaveLength(2);
    cluster.slowDisk(1, '.aof', 200);
    repliesWithin(cluster, 10, ['SET b new']);
    talk.send('EXEC');
    expect(talk.hear(100)).toEqual([]);
    expect(talk.hear(1000)).toEqual([null]);
  });
});

describe('a read with the lease', () => {
  it('needs no replica until the lease ends, and a write does', () => {
    const cluster = shard(LEASE);
    takeLease(cluster);
    cluster.nodes[1].pause();
    const early = repliesWithin(cluster, 10, ['GET a', 'SET b new', 'PUBLISH news 1', 'GET a']);
    expect([early[0], early[1], early[3]]).toEqual([['old'], [], ['old']]);
    cluster.advance(90);
    const [late] = repliesWithin(cluster, 100, ['GET a']);
    expect(late).toEqual([]);
    cluster.until(() => late.length === 1, 1700);
    expect(cluster.status(0).member_count).toBe('2');
  });

  it.each([
    ['an expiry', ['SET a old PX 40'], 'GET a'],
    ['an eviction', ['CONFIG SET maxmemory-policy allkeys-random'], 'CONFIG SET maxmemory 1'],
  ])('waits for %s of its key', (_, before, cause) => {
    const cluster = shard({ ...LEASE, 'slotmesh-durable-eviction': 'yes' });
    for (const command of before) cluster.ask(0, command);
    cluster.advance(20);
    takeLease(cluster);
    cluster.nodes[1].pause();
    cluster.advance(30);
    repliesWithin(cluster, 5, [cause]);
    const [replies] = repliesWithin(cluster, 100, ['GET a']);
    expect(replies).toEqual([]);
    cluster.nodes[1].resume();
    cluster.advance(10);
    expect(replies).toEqual([null]);
  });

  it('follows CONFIG SET at the primary alone', () => {
    const cluster = shard();
    for (let i = 0; i < 3; i++) cluster.ask(0, 'GET a');
    expect(cluster.status(0).leased_replies).toBe('0');
    cluster.ask(0, 'CONFIG SET slotmesh-read-lease yes');
    takeLease(cluster);
    cluster.nodes[1].pause();
    cluster.ask(0, 'CONFIG SET slotmesh-read-lease no');
    expect(repliesWithin(cluster, 10, ['GET a'])).toEqual([[]]);
  });

  it('is not renewed by an idle shard', () => {
    const [idle, leased] = [shard(), shard(LEASE)];
    takeLease(leased);
    const bytes = [idle, leased].map((cluster) => {
      cluster.advance(100);
      const { replication } = cluster.nodes[0].server;
      const before = replication.offset;
      cluster.advance(60_000);
      return replication.offset - before;
    });
    // A lease would take 66 bytes of the stream 33 times a second.
    expect(Math.abs(bytes[1] - bytes[0])).toBeLessThan(100);
  });

  it.each([60_000, -60_000, 20])('ends when the wall clock alone moves by %i ms', (byMs) => {
    const cluster = shard(LEASE);
    takeLease(cluster);
    cluster.nodes[1].pause();
    cluster.nodes[0].moveClock(byMs);
    const [replies] = repliesWithin(cluster, 20, ['GET a']);
    expect(replies).toEqual([]);
    cluster.nodes[1].resume();
    takeLease(cluster);
    expect(replies).toEqual(['old']);
  });

  it('is refused after a pause in which the primary was replaced', () => {
    const cluster = shard(LEASE);
    const reader = new Talk(cluster, 0);
    takeLease(cluster);
    cluster.nodes[0].pause();
    cluster.ask(cluster.settled(2), 'SET a new');
    cluster.isolate(0);
    reader.send('GET a');
    cluster.nodes[0].resume();
    expect(reader.hear(10_000)).not.toContain('old');
  });

  describe('while a firewall lets the members take over', () => {
    /** Reads at node 0 every millisecond. Returns when it answered last, and when another node began to lead. */
    function race(cluster, fault = () => undefined) {
      const reader = new Talk(cluster, 0);
      for (let i = 0; i < 100; i++) {
        reader.send('GET a');
        reader.hear(1);
      }
      cluster.reject(0, cluster.shard.slice(1));
      fault();
      const leads = (node) =>
        cluster.nodes[node].isRunning && cluster.status(node).role === 'leader';
      const times = { answeredMs: 0, replacedMs: 0 };
      for (let ms = 1; ms < 10_000 && !cluster.shard.slice(1).some(leads); ms++) {
        if (ms < 200) reader.send('GET a');
        if (reader.hear(1).includes('old')) times.answeredMs = ms;
        times.replacedMs = ms;
      }
      return times;
    }

    it('ends before a successor leads, which takes at most one lease longer', () => {
      const [plain, leased] = [race(shard()), race(shard(LEASE))];
      expect(plain.replacedMs).toBeLessThan(leased.answeredMs);
      expect(leased.answeredMs).toBeLessThan(leased.replacedMs);
      expect(leased.replacedMs - plain.replacedMs).toBeLessThanOrEqual(100);
    });

    it('ends first also if the wall clocks of the members jump', () => {
      const cluster = shard(LEASE);
      const { answeredMs, replacedMs } = race(cluster, () => {
        for (const node of [1, 2]) cluster.nodes[node].moveClock(60_000);
      });
      expect(answeredMs).toBeLessThan(replacedMs);
    });
  });

  it('is outlasted by a node that restarts, because it may have granted one', () => {
    const cluster = shard(ALWAYS);
    cluster.kill(1);
    cluster.nodes[1].start();
    const { server } = cluster.nodes[1];
    const startMs = server.clocks.clusterNow();
    cluster.until(() => server.cluster !== null);
    expect(server.cluster.durable.machine.promisedUntilMs).toBeGreaterThanOrEqual(startMs + 100);
  });

  it('closes the connection of a read that no member confirms', () => {
    const cluster = shard(LEASE);
    takeLease(cluster);
    cluster.isolate(0);
    cluster.advance(100);
    const replies = cluster.send(0, 'GET a');
    cluster.until(() => replies.length === 1, 5000);
    expect(replies).toEqual([CLOSED]);
  });
});
