// What a source sends of the keys in its slots, given to a target by hand.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { beforeEach, describe, expect, test } from 'vitest';
import { SOURCE_ID, serving } from '../../test/support/migrating-node.ts';
import type { TestClient, TestNode } from '../../test/support/test-node.ts';
import { TestReplication } from '../../test/support/test-replication.ts';
import type { SlotReader } from './slot-reader.ts';

const SLOT = keySlot('key');
const BATCH_BYTES = 64 * 1024;
const ELEMENTS = 20_000;
const numbers = Array.from({ length: ELEMENTS }, (_, i) => `${i}`);

let source: TestNode;
let target: TestNode;
let client: TestClient;
let link: TestClient;
let reader: SlotReader;
let batches: number;

beforeEach(() => {
  source = serving('self');
  target = serving('source');
  client = source.connect();
  link = target.connect();
  reader = source.processor.readSlots(SlotSet.of(SLOT));
  batches = 0;
  const words = ['SOURCE', SOURCE_ID, 'NAME', 'a', 'FORMAT', 'KEYS', 'SLOTSRANGE'];
  const range = [`${SLOT}`, `${SLOT}`];
  expect(link.run('CLUSTER', 'SYNCSLOTS', 'ESTABLISH', ...words, ...range)).toBe('+OK\r\n');
});

/** Moves the next batch, and returns its length. 0: there is none. */
function move(bytesMax = BATCH_BYTES): number {
  const batch = reader.next(bytesMax);
  if (batch === null) return 0;
  expect(link.run('CLUSTER', 'SYNCSLOTS', 'KEYS', `${++batches}`, batch)).toBe('+OK\r\n');
  return batch.length;
}

function moveAll(): void {
  while (move() > 0);
}

/** The target shows the key only by commands that ask no slot. */
function expectSame(key = 'key'): void {
  const digest = client.run('DEBUG', 'DIGEST-VALUE', key);
  expect(digest).not.toContain('0'.repeat(40));
  expect(link.run('DEBUG', 'DIGEST-VALUE', key)).toBe(digest);
}

describe('a medium collection', () => {
  const SMALL_BATCH_BYTES = 8 * 1024;
  const words = numbers.slice(0, 1000).map((number) => `1${number}.00000000001`);

  test.each(['HSET', 'SADD', 'ZADD', 'RPUSH'])('of %s is divided if it exceeds a batch', (name) => {
    client.run(name, 'key', ...words);
    client.run('PEXPIREAT', 'key', '4102444800000');
    while (move(SMALL_BATCH_BYTES) > 0);
    expect(batches).toBeGreaterThan(3);
    expect([reader.keysLeft, reader.keysSent, reader.isCopied]).toEqual([0, 1, true]);
    expectSame();
  });

  test('is sent whole if it fits', () => {
    client.run('RPUSH', 'key', ...words);
    moveAll();
    expect(batches).toBe(1);
    expectSame();
  });

  test.each([
    'RPUSH key x',
    'LSET key -1 x',
    'SET key x',
    'DEL key',
    'RENAME key {key}large',
    'LMOVE {key}large key LEFT LEFT',
  ])('may be changed between its parts by %s', (command) => {
    client.run('RPUSH', 'key', ...words);
    client.run('RPUSH', '{key}large', ...numbers);
    move(SMALL_BATCH_BYTES);
    expect(client.run(...command.split(' '))).not.toMatch(/^-/);
    while (move(SMALL_BATCH_BYTES) > 0);
    const digests = ['DEBUG', 'DIGEST-VALUE', 'key', '{key}large'];
    expect(link.run(...digests)).toBe(client.run(...digests));
  });
});

describe('a large collection', () => {
  test.each([
    ['HSET', numbers],
    ['SADD', numbers.map((number) => `member ${number}`)],
    ['ZADD', numbers],
    ['RPUSH', numbers],
  ])('that was created by %s is sent in small batches', (name, words) => {
    client.run(name, 'key', ...words);
    client.run('PEXPIREAT', 'key', '4102444800000');
    const lengths: number[] = [];
    for (let length = move(); length > 0; length = move()) {
      lengths.push(length);
      expect(reader.keysLeft).toBeGreaterThanOrEqual(0);
    }
    expect(lengths.length).toBeGreaterThan(10);
    expect(Math.max(...lengths)).toBeLessThan(BATCH_BYTES / 2);
    expect([reader.keysLeft, reader.keysSent, reader.isCopied]).toEqual([0, 1, true]);
    expectSame();
  });

  test('that is a stream may be read by consumers while it is sent in small batches', () => {
    for (const number of numbers) client.run('XADD', 'key', `${number}-1`, 'number', number);
    client.run('XGROUP', 'CREATE', 'key', 'group', '0');
    const read = ['XREADGROUP', 'GROUP', 'group', 'me', 'COUNT', '100', 'STREAMS', 'key', '>'];
    client.run(...read);
    const lengths = [move(), move()];
    client.run(...read);
    client.run('XDEL', 'key', '3-1', `${ELEMENTS - 1}-1`);
    client.run('XACK', 'key', 'group', '7-1', '150-1');
    for (let length = move(); length > 0; length = move()) lengths.push(length);
    expect(lengths.length).toBeGreaterThan(10);
    expect(Math.max(...lengths)).toBeLessThan(BATCH_BYTES / 2);
    expectSame();
  });

  test.each([
    ['HSET', (long) => ['a', '1', 'long', long, long, 'x']],
    ['SADD', (long) => ['a', long]],
    ['ZADD', (long) => ['1', 'a', '2', long]],
    ['RPUSH', (long) => ['a', long, long.slice(0, 200_000), 'b']],
    ['XADD', (long) => ['1-1', 'field', long]],
  ])('that got a long element by %s is read a megabyte at a time', (name, words) => {
    client.run(name, 'key', ...words('0123456'.repeat(600_000)));
    const lengths: number[] = [];
    for (let length = move(); length > 0; length = move()) {
      if (lengths.push(length) === 2) client.run('PEXPIREAT', 'key', '4102444800000');
    }
    expect(lengths.findIndex((length) => length > 4_000_000)).toBeGreaterThanOrEqual(4);
    expect([reader.keysLeft, reader.isCopied]).toEqual([0, true]);
    expectSame();
  });

  test('counts as left, and as not copied, until all of it was sent', () => {
    client.run('RPUSH', 'key', ...numbers);
    move();
    move();
    expect([reader.keysLeft, reader.keysSent, reader.isCopied]).toEqual([1, 0, false]);
  });

  test('is sent once, and a change of it afterwards is one command', () => {
    client.run('RPUSH', 'key', ...numbers);
    moveAll();
    client.run('LPOP', 'key');
    expect(reader.isCopied).toBe(true);
    expect(move()).toBeLessThan(50);
    expect(move()).toBe(0);
    expectSame();
  });

  test('may change while it is sent', () => {
    client.run('RPUSH', 'key', ...numbers);
    move();
    client.run('LSET', 'key', '-1', 'changed');
    client.run('LTRIM', 'key', '10', '-1');
    moveAll();
    expectSame();
  });

  test('is not sent again if its elements move to other keys', () => {
    client.run('SADD', 'key', ...numbers);
    client.run('SADD', '{key}1', '1');
    client.run('SET', '{key}2', 'a string');
    moveAll();
    client.run('DEL', '{key}2');
    for (const i of ['1', '2', '3']) client.run('SMOVE', 'key', `{key}${i}`, i);
    expect(move()).toBeLessThan(1000);
    expect(move()).toBe(0);
    for (const key of ['key', '{key}1', '{key}2', '{key}3']) expectSame(key);
  });

  test('is sent again only once if it gets elements of another key again and again', () => {
    client.run('RPUSH', 'key', ...numbers);
    client.run('RPUSH', '{key}2', 'a', 'b');
    moveAll();
    client.run('LMOVE', '{key}2', 'key', 'LEFT', 'RIGHT');
    moveAll();
    for (let i = 0; i < 10; i++) {
      client.run('LMOVE', 'key', '{key}2', 'LEFT', 'RIGHT');
      client.run('LMOVE', '{key}2', 'key', 'LEFT', 'RIGHT');
    }
    expect(move()).toBeLessThan(1500);
    expect(move()).toBe(0);
    expectSame();
    expectSame('{key}2');
  });
});

describe('the target', () => {
  test.each(['before', 'after'])(
    'gets expired keys that were written %s the first copy, and then their deletion',
    (when) => {
      if (when === 'after') moveAll();
      // These fill several batches, so some are postponed.
      for (let i = 0; i < 100; i++) client.run('SET', `{key}${i}`, 'v'.repeat(5000), 'PX', '100');
      client.run('SET', '{key}large', 'v'.repeat(2_000_000), 'PX', '100');
      client.run('HSETEX', '{key}field', 'PX', '100', 'FIELDS', '1', 'name', 'value');
      const counts = () =>
        [source, target].map((one) => one.keyspace.databases[0].countInSlot(SLOT));
      source.nowMs += 5000;
      target.nowMs += 5000;
      moveAll();
      target.keyspace.expireCycle(target.nowMs, 1000);
      expect(counts()).toEqual([102, 102]);
      source.keyspace.expireCycle(source.nowMs, 1000);
      moveAll();
      expect(counts()).toEqual([0, 0]);
    },
  );

  test('keeps what has expired until the source deletes it', () => {
    client.run('HSET', 'key', ...numbers);
    client.run('PEXPIREAT', 'key', `${source.nowMs + 1000}`);
    client.run('HPEXPIREAT', 'key', `${source.nowMs + 1000}`, 'FIELDS', '1', '0');
    // The clock of the target is ahead.
    target.nowMs += 5000;
    moveAll();
    target.keyspace.expireCycle(target.nowMs, 100);
    client.run('PERSIST', 'key');
    client.run('HPERSIST', 'key', 'FIELDS', '1', '0');
    moveAll();
    target.keyspace.expireCycle(target.nowMs, 100);
    expectSame();
  });

  test('does not evict a key that is arriving', () => {
    client.run('HSET', 'key', ...numbers);
    move();
    move();
    target.config.set('maxmemory', '1');
    target.config.set('maxmemory-policy', 'allkeys-random');
    target.processor.readSettings();
    target.processor.evictKeys();
    target.config.set('maxmemory', '0');
    target.processor.readSettings();
    moveAll();
    expectSame();
  });

  test('publishes no events of hidden keys', () => {
    target.config.set('notify-keyspace-events', 'KEA');
    target.processor.readSettings();
    const listener = target.connect();
    listener.run('PSUBSCRIBE', '*');
    client.run('HSET', 'key', ...numbers);
    moveAll();
    expect(listener.take()).toBe('');
  });

  test('leaves out a batch that it has had, and refuses one that comes too early', () => {
    client.run('RPUSH', 'key', ...numbers);
    const batch = reader.next(BATCH_BYTES)!.slice();
    const send = (number: string): string =>
      link.run('CLUSTER', 'SYNCSLOTS', 'KEYS', number, batch);
    expect([send('1'), send('1')]).toEqual(['+OK\r\n', '+OK\r\n']);
    batches = 1;
    moveAll();
    expectSame();
    expect(send(`${batches + 2}`)).toMatch(/^-ERR a batch is missing/);
  });
});

test('a source without replicas holds back nothing for replicas that come later', () => {
  const replication = new TestReplication();
  source = serving('self', replication);
  client = source.connect();
  reader = source.processor.readSlots(SlotSet.of(SLOT));
  client.run('HSET', 'key', ...numbers);
  while (reader.next(BATCH_BYTES) !== null);
  for (const words of [['MULTI'], ['HSET', 'key', 'a', 'b'], ['FLUSHALL'], ['EXEC']]) {
    client.run(...words);
  }
  replication.take();
  replication.feed.isActive = true;
  client.run('SET', 'key', 'value');
  expect(replication.take()).toEqual(['0 SET key value']);
});
