// What a connection has set up lasts through failovers, and a passing fault is only a pause.

import { sha1Hex } from '@slotmesh/acl';
import { describe, expect, it } from 'vitest';
import { ScriptCache } from '../../src/nodes/sent-scripts.ts';
import { utf8Bytes, utf8Text } from '../../src/runtime/bytes.ts';
import { addEmptyPrimary, moveSlotOf, SlotMove, shown } from '../support/operator.ts';
import { last, oneShard, promote, replies } from '../support/single-shard.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const PUSH = "return(redis.call('RPUSH',KEYS[1],'x'))";
const digestOf = (text: string): string => sha1Hex(utf8Bytes(text));
const BY_TEXT = `EVAL ${PUSH} 1 a`;
const BY_DIGEST = `EVALSHA ${digestOf(PUSH)} 1 a`;

function onNodes({ cluster }: VirtualProxy, line: string): void {
  for (const i of cluster.nodes.keys()) cluster.call(i, ...line.split(' '));
}

function infoOf({ cluster }: VirtualProxy, node: number, field: string): number {
  const info = utf8Text(cluster.call(node, 'INFO', 'everything') as Uint8Array);
  return Number(new RegExp(`${field}(\\d+)`).exec(info)?.[1]);
}

describe('a script of EVAL', () => {
  it.each([
    ['a pipeline', [BY_DIGEST, BY_DIGEST, 'RPUSH a y'], 4],
    ['a transaction', ['MULTI', BY_DIGEST, 'RPUSH a y', BY_DIGEST, 'EXEC'], [2, 3, 4]],
    ['a watched transaction', ['WATCH a', 'MULTI', BY_DIGEST, 'EXEC'], [2]],
    ['another database', ['SELECT 3', BY_DIGEST], 1],
  ])('runs in %s after a failover, without the right to SCRIPT', (_, lines, expected) => {
    const scene = oneShard('ON', { passLogin: true });
    onNodes(scene, 'ACL SETUSER app on >word ~* +@all -script');
    const client = scene.connect();
    expect(last(client, 'AUTH app word', 'MULTI', BY_TEXT, 'EXEC')).toEqual([1]);
    promote(scene, 1);
    expect(last(client, ...lines)).toEqual(expected);
  });

  it.each([false, true])(
    'reaches other shards and follows its slot; cross-slot %s',
    (crossSlot) => {
      const scene = new VirtualProxy({ crossSlot }, { replicas: 0 });
      const client = scene.connect();
      expect(replies(client, `EVAL ${PUSH} 1 c`, BY_DIGEST)).toEqual([1, 1]);
      const move = new SlotMove(scene, 'a').moveKeys();
      expect(replies(client, BY_DIGEST, BY_DIGEST)).toEqual([2, 3]);
      move.close();
      expect(last(client, BY_DIGEST)).toBe(4);
    },
  );

  it('is sent to a node once, and ends with SCRIPT FLUSH', () => {
    const scene = oneShard('ON');
    const client = scene.connect();
    last(client, BY_TEXT);
    promote(scene, 1);
    for (const length of [2, 3, 4]) expect(last(client, BY_DIGEST)).toBe(length);
    expect(infoOf(scene, 1, 'cmdstat_eval:calls=')).toBe(1);
    for (const flush of [['SCRIPT FLUSH'], ['MULTI', 'SCRIPT FLUSH', 'EXEC']]) {
      expect(String(last(client, BY_TEXT, ...flush, 'MULTI', BY_DIGEST, 'EXEC'))).toContain(
        'NOSCRIPT',
      );
    }
  });

  it('does not break EVALSHA if the nodes refuse EVAL', () => {
    const scene = oneShard('ON');
    scene.cluster.call(0, 'SCRIPT', 'LOAD', PUSH);
    onNodes(scene, 'ACL SETUSER default -eval');
    const client = scene.connect();
    expect(last(client, BY_TEXT)).toMatch(/^-NOPERM/);
    expect(last(client, BY_DIGEST)).toBe(1);
  });

  it.each([
    [5000, 8],
    [33, 512 * 1024],
  ])('stays while it is used among %i others of %i bytes', (count, size) => {
    const cache = new ScriptCache();
    for (const text of ['used', 'idle']) cache.add('', utf8Bytes(text));
    for (let i = 0; i < count; i++) {
      cache.add('', utf8Bytes(`${i}`.padEnd(size)));
      expect(cache.find('', digestOf('used'))).toBeDefined();
    }
    expect(cache.find('', digestOf('idle'))).toBeUndefined();
  });
});

it('a script of SCRIPT LOAD reaches a new primary, without the right to EVAL', () => {
  const scene = new VirtualProxy();
  const target = addEmptyPrimary(scene);
  onNodes(scene, 'ACL SETUSER default -eval');
  const client = scene.connect();
  client.call('SCRIPT', 'LOAD', PUSH);
  moveSlotOf(scene, 'a', target);
  expect(last(client, 'MULTI', BY_DIGEST, 'EXEC')).toEqual([1]);
});

describe('a login', () => {
  it.each(['kill', 'pause'] as const)('waits for the successor after a %s, and lasts', (fault) => {
    const scene = oneShard('ON', { passLogin: true });
    onNodes(scene, 'ACL SETUSER app on >word ~* &* +@all');
    const [old, subscriber, fresh, wrong, selecting] = [0, 1, 2, 3, 4].map(() => scene.connect());
    replies(old, 'AUTH app word', 'SELECT 2', 'SET a 1');
    replies(subscriber, 'AUTH app word', 'SUBSCRIBE news');
    replies(selecting, 'AUTH app word');
    scene.cluster.advance(100);
    scene.cluster.nodes[0][fault]();
    fresh.send('AUTH', 'app', 'word');
    wrong.send('AUTH', 'app', 'other');
    selecting.send('SELECT', '5');
    scene.cluster.advance(6000);
    promote(scene, 1, 'TAKEOVER');
    expect([fresh.next(), selecting.next()]).toEqual(['OK', 'OK']);
    expect(shown(wrong.next())).toMatch(/^-WRONGPASS/);
    scene.cluster.advance(3000);
    expect(replies(old, 'GET a', 'PUBLISH news x')).toEqual(['1', 1]);
    expect(subscriber.next()).toEqual(['message', 'news', 'x']);
    expect(String(old.call('SLOWLOG', 'GET'))).not.toMatch(/word|other/);
    expect(scene.lines.join()).not.toContain('has left');
  });

  it('opens no connection, and is refused as soon as it is revoked', () => {
    const scene = oneShard('ON', { passLogin: true });
    const logIn = () => last(scene.connect(), 'AUTH app word');
    for (const change of ['SETUSER app resetpass >new', 'SETUSER app off', 'DELUSER app']) {
      onNodes(scene, 'ACL SETUSER app on >word +@all');
      expect(logIn()).toBe('OK');
      const before = infoOf(scene, 0, 'total_connections_received:');
      for (let i = 0; i < 30; i++) expect(logIn()).toBe('OK');
      expect(infoOf(scene, 0, 'total_connections_received:') - before).toBeLessThan(5);
      onNodes(scene, `ACL ${change}`);
      expect(logIn()).toMatch(/^-WRONGPASS/);
    }
  });
});

describe('NOREPLICAS', () => {
  function refusing() {
    const scene = oneShard('ON', { retrySeconds: 3 });
    const client = scene.connect();
    client.call('RPUSH', 'jobs', 'job');
    onNodes(scene, 'CONFIG SET min-replicas-to-write 3');
    return { scene, client };
  }

  it.each([
    [
      ['INCR a', 'GET a', 'INCR a', 'GET a'],
      [1, '1', 2, '2'],
    ],
    [
      ['MULTI', 'INCR a', 'EXEC', 'GET a'],
      ['OK', 'QUEUED', [1], '1'],
    ],
    [['BLPOP jobs 0'], [['jobs', 'job']]],
  ])('is waited out: %j', (lines, expected) => {
    const { scene, client } = refusing();
    for (const line of lines) client.send(...line.split(' '));
    scene.cluster.advance(1000);
    onNodes(scene, 'CONFIG SET min-replicas-to-write 0');
    expect(lines.map(() => client.next())).toEqual(expected);
  });

  it('reaches the client if it lasts, after one wait for a whole pipeline', () => {
    const { scene, client } = refusing();
    const pairs = 30;
    const lines = Array.from({ length: pairs }, () => ['INCR a', 'GET a']).flat();
    for (const line of lines) client.send(...line.split(' '));
    scene.cluster.advance(5000);
    expect(client.received.map(shown)).toEqual(
      lines.map((line) => (line === 'GET a' ? null : expect.stringMatching(/^-NOREPLICAS/))),
    );
  });

  it.each(['+multi', '-multi'])('repeats no script that returns it, with %s', (rule) => {
    const scene = oneShard('ON');
    onNodes(scene, `ACL SETUSER default ${rule}`);
    const client = scene.connect();
    const script = "redis.call('INCR', KEYS[1]) return {err = 'NOREPLICAS x'}";
    for (let i = 0; i < 2; i++)
      expect(shown(client.call('EVAL', script, '1', 'a'))).toBe('-NOREPLICAS x');
    expect(client.call('GET', 'a')).toBe('2');
  });
});

it('repeats the read of a collection after a silent primary', () => {
  const scene = oneShard('ON');
  const client = scene.connect();
  client.call('SADD', 'a', 'x');
  scene.cluster.advance(100);
  scene.cluster.nodes[0].pause();
  client.send('SMEMBERS', 'a');
  promote(scene, 1, 'TAKEOVER');
  expect(client.next()).toEqual(['x']);
});

describe('a proxy that stops', () => {
  it('answers exactly the commands of a busy client that have run', () => {
    const scene = new VirtualProxy({}, { primaries: 1, replicas: 0, delayMs: 5 });
    const client = scene.connect();
    client.call('GET', 'a');
    for (let i = 0; i < 7000; i++) {
      if (i === 50) scene.proxy.stop();
      if (!client.isClosed) client.send('INCR', 'a');
      scene.cluster.advance(1);
    }
    expect(client.received.length).toBeLessThanOrEqual(50);
    expect(scene.cluster.call(0, 'INCRBY', 'a', '0')).toBe(client.received.at(-1));
    expect(scene.proxy.process).toBeNull();
  });

  it('answers commands whose node is silent, and begins no held one', () => {
    const scene = oneShard('ON');
    const client = scene.connect();
    client.call('DEL', 'a');
    scene.cluster.nodes[0].pause();
    for (const line of ['INCR a', 'GET a', 'FLUSHALL']) client.send(...line.split(' '));
    scene.cluster.advance(10);
    scene.proxy.stop();
    scene.cluster.advance(7000);
    expect(client.received.map(shown)).toEqual([
      expect.stringContaining('may have been executed'),
      '-TRYAGAIN the proxy is shutting down',
    ]);
    expect(scene.proxy.process).toBeNull();
  });
});

it('logs that a node has left when it is forgotten, and not when it fails', () => {
  const scene = new VirtualProxy();
  const { cluster, lines } = scene;
  scene.connect().call('MSET', 'a', '1', 'b', '1', 'c', '1');
  const id = cluster.call(5, 'CLUSTER', 'MYID') as Uint8Array;
  const left = () => lines.filter((line) => line.includes('has left'));
  cluster.advance(5000);
  cluster.nodes[5].kill();
  cluster.advance(15_000);
  expect(left()).toEqual([]);
  for (let i = 0; i < 5; i++) cluster.call(i, 'CLUSTER', 'FORGET', id);
  cluster.advance(15_000);
  expect(left()).toEqual([expect.stringContaining(cluster.nodes[5].address)]);
});
