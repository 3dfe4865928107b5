// A pipeline that mixes commands with and without keys takes few rounds, and keeps its order while the primary changes.

import { createHash } from 'node:crypto';
import { ReplyError } from '@slotmesh/resp';
import { describe, expect, it } from 'vitest';
import { heard } from '../support/durable-messages.ts';
import { durableShard, holdReplies } from '../support/durable-shard.ts';
import { shown } from '../support/operator.ts';
import { oneShard } from '../support/single-shard.ts';
import type { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

const DELAY_MS = 10;
const PAIRS = 10;
const PUBLISHING = "return(redis.call('PUBLISH','news','x'))";
const COUNTING = "return(redis.call('DBSIZE'))";
const MESSAGES = ['PUBLISH news x', `EVAL ${PUBLISHING} 0`, 'MULTI, PUBLISH news x, EXEC'];
const READS = ['TIME', `EVAL_RO ${COUNTING} 0`, 'MULTI, TIME, EXEC'];
const SCANS = ['DBSIZE', 'KEYS *', 'RANDOMKEY', 'SCAN 0'];

/** Sends commands that are separated by commas, and returns their number. */
function send(client: VirtualClient, lines: string): number {
  for (const line of lines.split(', ')) client.send(...line.split(' '));
  return lines.split(', ').length;
}

/** How many times as long as the lines alone it takes to send them ten times in one pipeline. */
function slowdown(scene: VirtualProxy, lines: string): number {
  const { cluster } = scene;
  const client = scene.connect();
  const timeOf = (repeats: number): number => {
    const sinceMs = cluster.time.nowMs;
    const count = send(client, Array(repeats).fill(lines).join(', '));
    for (let i = 0; i < count; i++) expect(client.next()).not.toBeInstanceOf(ReplyError);
    return cluster.time.nowMs - sinceMs;
  };
  // These open the links.
  client.call('SET', 'a', '0');
  timeOf(1);
  cluster.advance(100);
  timeOf(1);
  cluster.setDelay(0, DELAY_MS);
  const onceMs = timeOf(1);
  return timeOf(PAIRS) / onceMs;
}

describe('a pipeline stays a pipeline', () => {
  it.each([...MESSAGES, ...READS, ...SCANS, 'PING', 'GET a'])('with writes and %s', (line) => {
    expect(slowdown(durableShard(), `SET a 1, ${line}`)).toBeLessThan(2);
  });

  it.each(['SET a 1', ...MESSAGES, ...READS, ...SCANS])('with reads and %s', (line) => {
    expect(slowdown(durableShard(), `GET a, ${line}`)).toBeLessThan(2);
  });

  it('with writes and a script that publishes, by its digest', () => {
    const scene = durableShard();
    const digest = scene.connect().call('SCRIPT', 'LOAD', PUBLISHING);
    expect(slowdown(scene, `SET a 1, EVALSHA ${digest} 0`)).toBeLessThan(2);
  });

  it.each(READS)('with writes and %s, also without durable writes', (line) => {
    expect(slowdown(oneShard('ON'), `SET a 1, ${line}`)).toBeLessThan(2);
  });

  it('with messages alone, also without durable writes', () => {
    expect(slowdown(oneShard('ON'), 'PUBLISH news x')).toBeLessThan(2);
  });
});

it('TIME does not wait for the reads before it', () => {
  const scene = durableShard();
  const client = scene.connect();
  client.call('SET', 'a', '1');
  client.call('GET', 'a');
  scene.cluster.setDelay(0, DELAY_MS);
  send(client, 'GET a, TIME');
  client.next();
  scene.cluster.advance(DELAY_MS);
  expect(client.received).toHaveLength(1);
});

const SCENES: Record<string, () => VirtualProxy> = {
  'with durable writes': () => durableShard(),
  'without durable writes': () => oneShard('ON'),
  'after durable writes were turned off': () => {
    const scene = durableShard();
    scene.connect().call('SET', 'key0', '0');
    expect(scene.cluster.call(0, 'CLUSTER', 'DURABLE', 'OFF')).toBe('OK');
    scene.cluster.advance(3000);
    return scene;
  },
};

describe.each(Object.entries(SCENES))('a manual failover %s', (_name, start) => {
  /** Writes a new key and sends `lines`, again and again. Returns the last reply to `lines` of each time. */
  function throughFailover(scene: VirtualProxy, lines: string, onStep?: () => void): unknown[] {
    const { cluster } = scene;
    const client = scene.connect();
    client.call('SET', 'key0', '0');
    cluster.setDelay(0, 3);
    let count = 0;
    for (let step = 0; step < 1500; step++) {
      if (step === 20) cluster.call(1, 'CLUSTER', 'FAILOVER');
      if (step < 100) count = send(client, `SET key${step + 1} 1, ${lines}`);
      cluster.advance(2);
      onStep?.();
    }
    const replies = Array.from({ length: 100 * count }, () => client.next());
    expect(replies.filter((reply) => reply instanceof ReplyError)).toEqual([]);
    expect(scene.ownerOf('key0')).toBe(1);
    return replies.filter((_, i) => i % count === count - 1);
  }

  it.each(MESSAGES)('lets no message overtake its write: %s', (lines) => {
    const scene = start();
    const [subscriber, reader] = [scene.connect(), scene.connect()];
    subscriber.call('SUBSCRIBE', 'news');
    let asked = 0;
    throughFailover(scene, lines, () => {
      while (asked < heard(subscriber).length) reader.send('EXISTS', `key${++asked}`);
    });
    expect(asked).toBeGreaterThan(90);
    expect(Array.from({ length: asked }, () => reader.next())).toEqual(Array(asked).fill(1));
  });

  it.each([
    ['DBSIZE', ['DBSIZE']],
    ['a read-only script', [`EVAL_RO ${COUNTING} 0`]],
    ['a script that declares no-writes', [`EVAL #!lua\tflags=no-writes\n${COUNTING} 0`]],
  ])('lets %s see the earlier writes', (_what, [lines]) => {
    const counts = Array.from({ length: 100 }, (_, i) => i + 2);
    expect(throughFailover(start(), lines)).toEqual(counts);
  });
});

it('an EVALSHA does not get the script of a later EVAL, while both wait for their link', () => {
  const client = durableShard().connect();
  const script = "return(redis.call('INCR','n'))";
  const digest = createHash('sha1').update(script).digest('hex');
  send(client, `EVALSHA ${digest} 0, EVAL ${script} 0, EVALSHA ${digest} 0`);
  const replies = [0, 1, 2].map(() => shown(client.next()));
  expect(replies).toEqual([expect.stringMatching(/^-NOSCRIPT/), 1, 2]);
});

it.each(['FAILOVER', 'crash'])('a scan between writes finds all keys through a %s', (fault) => {
  const scene = durableShard();
  const { cluster } = scene;
  const client = scene.connect();
  const keys = Array.from({ length: 200 }, (_, i) => `key${i}`);
  client.call('MSET', ...keys.flatMap((key) => [key, '1']));
  const found = new Set<string>();
  let [cursor, steps] = ['0', 0];
  do {
    const isFault = ++steps === 5;
    if (isFault && fault === 'FAILOVER') cluster.call(1, 'CLUSTER', 'FAILOVER');
    const member = isFault && fault === 'crash' ? holdReplies(scene) : null;
    send(client, `INCR count, SCAN ${cursor} MATCH key*, DBSIZE, INCR count`);
    cluster.advance(50);
    if (member !== null) {
      cluster.nodes[0].kill();
      member.resume();
    }
    const [before, [next, names], size, after] = [0, 1, 2, 3].map(() => shown(client.next()));
    expect([before, size, after]).toEqual([2 * steps - 1, 201, 2 * steps]);
    for (const name of names) found.add(name);
    cursor = next;
  } while (cursor !== '0');
  expect(scene.ownerOf('count')).not.toBe(0);
  expect(found).toEqual(new Set(keys));
});

it.each([0, 1, 2])(
  'a message waits until the write before it is on the disk of node %i',
  (node) => {
    const scene = durableShard();
    const { cluster } = scene;
    const [client, subscriber] = [scene.connect(), scene.connect()];
    subscriber.call('SUBSCRIBE', 'news');
    client.call('SET', 'a', '0');
    cluster.nodes[node].disk.intercept = (_, proceed) => cluster.time.after(200, () => proceed());
    send(client, 'SET a 1, PUBLISH news x');
    cluster.advance(150);
    expect(heard(subscriber)).toEqual([]);
    cluster.advance(2000);
    expect(heard(subscriber)).toEqual(['x']);
  },
);
