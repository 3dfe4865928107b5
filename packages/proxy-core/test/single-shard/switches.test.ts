// The mode begins and ends under a running proxy.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { addEmptyPrimary, moveSlotOf } from '../support/operator.ts';
import { last, oneShard, replies, switchMode } from '../support/single-shard.ts';

const CROSS_SLOT = expect.stringMatching(/^-CROSSSLOT /);
const HAS_PREFIX = expect.stringContaining('keys with the prefix __db1__:');
const MANUAL = new URL('../../../../docs/proxy.md', import.meta.url);

it.each([
  [['MSETNX a 1 b 2'], 1],
  [['SWAPDB 0 1'], 'OK'],
  [['BLPOP a b 0.01'], null],
  [
    ['MULTI', 'SET a 1', 'SET b 2', 'EXEC'],
    ['OK', 'OK'],
  ],
  [
    ['MULTI', 'SET a 1', 'FLUSHDB', 'EXEC'],
    ['OK', 'OK'],
  ],
  [['WATCH a b', 'MULTI', 'SET c 1', 'EXEC'], ['OK']],
])('%j works right after the mode has begun', (lines, reply) => {
  const scene = oneShard('OFF');
  const client = scene.connect();
  expect(last(client, 'RENAME a b')).toEqual(CROSS_SLOT);
  switchMode(scene, 'ON');
  expect(last(client, ...lines)).toEqual(reply);
});

it('refuses commands across slots after the mode has ended, and then splits them again', () => {
  const scene = oneShard('ON');
  const client = scene.connect();
  client.call('MSET', 'a', '1', 'b', '2');
  switchMode(scene, 'OFF');
  expect(last(client, 'MSET a 3 b 4')).toEqual(CROSS_SLOT);
  scene.cluster.advance(20);
  expect(replies(client, 'MGET a b', 'RENAME a b')).toEqual([['1', '2'], CROSS_SLOT]);
});

it('executes nothing of a transaction or a watch from before the end', () => {
  const scene = oneShard('ON');
  const [flusher, watcher] = [scene.connect(), scene.connect()];
  replies(flusher, 'SET a 1', 'MULTI', 'FLUSHDB');
  replies(watcher, 'WATCH a b');
  switchMode(scene, 'OFF');
  scene.cluster.advance(1100);
  expect(last(flusher, 'EXEC')).toMatch(/^-EXECABORT .* mode was switched/);
  expect(last(watcher, 'MULTI', 'DEL a', 'EXEC')).toBeNull();
  for (const client of [flusher, watcher]) {
    expect(last(client, 'MULTI', 'GET a', 'EXEC')).toEqual(['1']);
  }
});

it.each([false, true])(
  'keeps the real databases when the cluster grows; cross-slot: %s',
  (crossSlot) => {
    const scene = oneShard('ON', { crossSlot });
    const [client, waiter] = [scene.connect(), scene.connect()];
    replies(client, 'SELECT 3', 'MSET a 1 b 2');
    waiter.send('BLPOP', 'list', '0');
    scene.cluster.advance(100);
    switchMode(scene, 'OFF');
    const target = addEmptyPrimary(scene);
    moveSlotOf(scene, 'list', target);
    expect(scene.ownerOf('list')).toBe(target);
    const later = scene.connect(scene.cluster.startProxy({ settings: { crossSlot } }));
    expect(last(later, 'SELECT 3', 'MGET a b')).toEqual(['1', '2']);
    expect(last(client, 'MGET a b')).toEqual(['1', '2']);
    replies(later, 'SELECT 0', 'RPUSH list x');
    expect(waiter.next()).toEqual(['list', 'x']);
  },
);

it('refuses to hide or flush the keys of emulated databases, until the script of the manual has moved them', () => {
  const scene = oneShard('OFF', { crossSlot: true });
  const [cache, other] = [scene.connect(), scene.connect()];
  replies(cache, 'SET a zero', 'SELECT 1', 'SET a one EX 1000');
  switchMode(scene, 'ON');
  scene.cluster.advance(1100);
  const plain = scene.connect(scene.cluster.startProxy());
  expect(replies(cache, 'GET a', 'PING')).toEqual([HAS_PREFIX, 'PONG']);
  expect(replies(plain, 'SELECT 1', 'SET a 2')).toEqual(['OK', HAS_PREFIX]);
  expect(replies(other, 'FLUSHDB', 'SWAPDB 0 1', 'GET a')).toEqual([
    HAS_PREFIX,
    HAS_PREFIX,
    'zero',
  ]);
  expect(last(other, 'MULTI', 'FLUSHDB', 'EXEC')).toMatch(/^-EXECABORT /);
  const flush = "return redis.call('flushdb')";
  const library = `#!lua name=lib\nredis.register_function('flush', function() ${flush} end)`;
  expect(other.call('EVAL', flush, '0')).toMatchObject({ message: HAS_PREFIX });
  expect(other.call('SCRIPT', 'LOAD', flush)).toMatchObject({ message: HAS_PREFIX });
  expect(other.call('FUNCTION', 'LOAD', 'REPLACE', library)).toMatchObject({ message: HAS_PREFIX });

  const settings = { crossSlot: true, keepPrefixes: true };
  const keeping = scene.connect(scene.cluster.startProxy({ settings }));
  expect(last(keeping, 'SELECT 1', 'GET a')).toBe('one');

  const script = /EVAL "(for _, key[^"]+)" 0/.exec(readFileSync(MANUAL, 'utf8'))?.[1] ?? '';
  expect(other.call('EVAL', script, '0')).toBeNull();
  scene.cluster.advance(1100);
  for (const client of [cache, plain]) expect(last(client, 'GET a')).toBe('one');
  expect(cache.call('TTL', 'a')).toBeGreaterThan(900);
  expect(last(other, 'KEYS *')).toEqual(['a']);
  expect(other.call('EVAL', flush, '0')).toBe('OK');
});

it('notices a prefixed key that it has stored after the switch, before its next poll', () => {
  const scene = oneShard('OFF', { crossSlot: true });
  const client = scene.connect();
  replies(client, 'SELECT 1', 'GET a');
  switchMode(scene, 'ON');
  expect(last(client, 'SET a 1')).toBe('OK');
  scene.cluster.advance(1100);
  expect(last(client, 'GET a')).toEqual(HAS_PREFIX);
});

it('serves slot by slot, and says why, if its user may not ask for the mode', () => {
  const scene = oneShard('ON');
  scene.cluster.call(0, 'ACL', 'SETUSER', 'default', '-info');
  scene.cluster.advance(5000);
  expect(replies(scene.connect(), 'MSET a 1 b 2', 'RENAME a b')).toEqual(['OK', CROSS_SLOT]);
  expect(scene.lines.filter((line) => line.includes('cannot ask whether'))).toHaveLength(1);
});
