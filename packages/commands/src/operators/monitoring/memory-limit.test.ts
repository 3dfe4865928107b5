// What `maxmemory` counts, and compaction, with values of every type.

import { describe, expect, test } from 'vitest';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';
import { DatasetLoader } from '../../dataset/loader.ts';
import { DatasetWriter } from '../../dataset/writer.ts';
import { DATA_TYPES } from '../../types/index.ts';

const FAR = '9999999999';
const text = (length: number, name: string | number = ''): string => `${name}`.padEnd(length, '.');
const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

/** Each adds part `i`, about 4 KB, to a key. */
const WRITERS: Record<string, (key: string, i: number) => string[][]> = {
  hash: (key, i) => [['HSET', key, ...times(10, (k) => [`${i}:${k}`, text(400, key)]).flat()]],
  'hash with large values': (key, i) => [['HSET', key, `${i}`, text(4000, key)]],
  'hash with fields that expire': (key, i) => [
    ['HSET', key, text(700, i), text(2000, key)],
    ['HEXPIREAT', key, FAR, 'FIELDS', '1', text(700, i)],
  ],
  list: (key, i) => [['RPUSH', key, ...times(10, () => text(400, key + i))]],
  set: (key, i) => [['SADD', key, ...times(10, (k) => text(400, `${i}:${k}`))]],
  'sorted set': (key, i) => [['ZADD', key, `${i}`, text(2000, i)]],
  stream: (key, i) => [
    ['XADD', key, `${i + 1}-0`, 'field', text(3000, key)],
    ...(i === 0 ? [['XGROUP', 'CREATE', key, 'group', '0']] : []),
    ['XREADGROUP', 'GROUP', 'group', text(400, i), 'STREAMS', key, '>'],
  ],
};
const TYPES = Object.keys(WRITERS);

function start() {
  const node = new TestNode({ debug: 'yes' });
  const client = node.connect();
  const { keyspace } = node;
  const info = (field: string): number =>
    Number(new RegExp(`\n${field}:(\\d+)`).exec(client.run('INFO', 'memory'))?.[1]);
  const limit = (policy: string, roomBytes: number): void => {
    const bytes = `${info('used_memory') + roomBytes}`;
    expect(client.run('CONFIG', 'SET', 'maxmemory', bytes, 'maxmemory-policy', policy)).toBe(
      '+OK\r\n',
    );
  };
  /** Returns the number of calls. */
  const settle = (): number => {
    while (keyspace.reclaim(1000) > 0);
    let calls = 1;
    while (keyspace.compact(100) > 0) calls++;
    return calls;
  };
  const save = () => new DatasetWriter(DATA_TYPES, keyspace.databases, keyspace.collections);
  return { client, keyspace, info, limit, settle, save };
}

/** Writes the keys in turns, so that their blocks are mixed. */
function fill(client: TestClient, type: string, keys: readonly string[], parts: number): void {
  for (let i = 0; i < parts; i++) {
    for (const command of keys.flatMap((key) => WRITERS[type](key, i))) {
      const reply = client.run(...command);
      if (reply.startsWith('-')) throw new Error(reply);
    }
  }
}

/** The digest of the data that a save writes. */
function finish(writer: DatasetWriter): string {
  const { client, keyspace } = start();
  const loader = new DatasetLoader(DATA_TYPES, keyspace.databases, keyspace.collections, {
    nowMs: 0,
  });
  for (let hasMore = true; hasMore; ) {
    hasMore = writer.step(100);
    while (writer.length > 0) loader.push(writer.take());
  }
  loader.end();
  return client.run('DEBUG', 'DIGEST');
}

describe.each(TYPES)('a cache with values of type %s', (type) => {
  const keys = times(20, (i) => `key:${i}`);

  test.each([false, true])('evicts only what a write needs (during a save: %s)', (isSaving) => {
    const { client, keyspace, info, limit, settle, save } = start();
    fill(client, type, keys, 30);
    const digest = client.run('DEBUG', 'DIGEST');
    const keyBytes = Number(client.run('MEMORY', 'USAGE', keys[0]).slice(1));
    limit('allkeys-lru', 0);
    const writer = isSaving ? save() : null;
    for (let bytes = 0; bytes < 2 * keyBytes; bytes += 10_000) {
      expect(client.run('SET', `page:${bytes}`, text(10_000))).toBe('+OK\r\n');
    }
    expect(Number(client.run('EXISTS', ...keys).slice(1))).toBeGreaterThanOrEqual(16);
    expect(keyspace.evictedCount).toBeGreaterThan(0);
    settle();
    expect(info('mem_snapshots') > keyBytes / 2).toBe(isSaving);
    expect(info('mem_not_counted_for_evict')).toBeGreaterThanOrEqual(info('mem_snapshots'));
    if (writer !== null) expect(finish(writer)).toBe(digest);
    settle();
    expect(info('mem_snapshots')).toBe(0);
  });

  test('counts what its keys refer to, whatever commands do with them', () => {
    const { client, keyspace, settle } = start();
    const { blocks } = keyspace.collections;
    fill(client, type, ['a', 'b', 'c', text(3000, 'long')], 30);
    const { countedBytes = 0 } = keyspace;
    expect(countedBytes).toBe(keyspace.usedBytes);
    client.run('COPY', 'a', 'copy');
    expect(keyspace.countedBytes).toBeGreaterThan(countedBytes + 60_000);
    client.run('RENAME', 'a', 'b');
    client.run('RENAME', text(3000, 'long'), 'a');
    client.run('MOVE', 'c', '1');
    client.run('SET', 'copy', 'string');
    client.run('DEBUG', 'RELOAD');
    settle();
    expect(keyspace.countedBytes).toBe(keyspace.usedBytes);
    client.run('FLUSHALL');
    settle();
    expect([blocks.keyedBytes, blocks.valueBytes, blocks.arena.usedBytes]).toEqual([0, 0, 0]);
  });

  test('closes the gaps of deleted keys in small steps, while a save and a copy share blocks', () => {
    const { client, keyspace, settle, save } = start();
    const { arena } = keyspace.collections.blocks;
    fill(client, type, keys.slice(0, 10), 200);
    client.run('DEL', ...keys.slice(2));
    client.run('COPY', keys[0], 'copy');
    const digest = client.run('DEBUG', 'DIGEST');
    const { openSegments, heldBytes } = arena;
    const writer = save();
    fill(client, 'list', ['new'], 1);
    writer.step(1000);
    writer.step(1);
    let calls = settle();
    expect(finish(writer)).toBe(digest);
    client.run('DEL', 'new');
    for (let i = 0; i < 20; i++) calls += settle();
    expect(calls).toBeGreaterThan(25);
    expect(arena.openSegments).toBeLessThan(openSegments * 0.6);
    expect(arena.heldBytes).toBeLessThan(heldBytes * 0.7);
    expect(client.run('DEBUG', 'DIGEST')).toBe(digest);
    client.run('FLUSHALL');
    settle();
    expect(arena.usedBytes).toBe(0);
  });
});

test.each(['hash', 'string'])(
  'noeviction accepts writes while a save holds flushed values of type %s',
  (type) => {
    const { client, info, limit, settle, save } = start();
    const write = (): void => {
      if (type === 'hash') fill(client, type, ['a', 'b'], 100);
      else
        for (let i = 0; i < 100; i++) expect(client.run('SET', `${i}`, text(8000))).toBe('+OK\r\n');
    };
    write();
    limit('noeviction', 50_000);
    const writer = save();
    client.run('FLUSHALL');
    write();
    settle();
    expect(info('mem_snapshots')).toBeGreaterThan(700_000);
    expect(info('mem_snapshots_limit')).toBeGreaterThanOrEqual(64 * 2 ** 20);
    writer.close();
    settle();
    expect(info('mem_snapshots')).toBe(0);
  },
);

test('compaction moves the timers of hashes, and their fields still expire', () => {
  const { client, keyspace, settle } = start();
  const { arena } = keyspace.collections.blocks;
  const keys = times(12_000, (i) => text(400, i));
  for (const [i, key] of keys.entries()) {
    client.run('HSET', key, 'field', 'value');
    client.run('HEXPIREAT', key, `${Number(FAR) - i}`, 'FIELDS', '1', 'field');
  }
  for (const [i, key] of keys.entries()) if (i % 200 >= 20) client.run('DEL', key);
  const { openSegments } = arena;
  settle();
  expect(arena.openSegments).toBeLessThan(openSegments / 2);
  const due: string[] = [];
  keyspace.onFieldsDue = (_database, _slot, key) => due.push(Buffer.from(key).toString()) && 1;
  keyspace.expireCycle(Number(FAR) * 2000, keys.length);
  expect(due).toEqual(keys.filter((_, i) => i % 200 < 20).reverse());
});

test.each(['SET', 'RPUSH'])('compaction closes the gaps between large values of %s', (command) => {
  const { client, keyspace, settle } = start();
  for (let i = 0; i < 100; i++) client.run(command, `${i}`, text(200_000, i));
  for (let i = 0; i < 100; i++) if (i % 10 !== 0) client.run('DEL', `${i}`);
  client.run('MOVE', '50', '1');
  const digest = client.run('DEBUG', 'DIGEST');
  const { slabs } = keyspace.collections.blocks.arena;
  while (keyspace.reclaim(1000) > 0);
  expect(slabs.gapBytes).toBeGreaterThan(15_000_000);
  expect(settle()).toBeGreaterThan(5);
  expect(slabs.gapBytes).toBeLessThan(1000);
  expect(client.run('DEBUG', 'DIGEST')).toBe(digest);
});

test('eviction of small keys keeps pace with writes of large values', () => {
  const { client, keyspace, limit } = start();
  for (let i = 0; i < 20_000; i++) client.run('SET', `${i}`, text(80));
  limit('allkeys-random', 0);
  for (let i = 0; i < 10; i++) client.run('SET', `large:${i}`, text(100_000));
  client.run('PING');
  expect(keyspace.countedBytes).toBeLessThanOrEqual(keyspace.memoryLimit.maxMemoryBytes);
});
