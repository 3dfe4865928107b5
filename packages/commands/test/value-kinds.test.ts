// Commands of strings and keys on keys that hold something else.

import type { DetachedValue } from '@slotmesh/keyspace';
import { describe, expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { lines } from './support/corpus.ts';
import { type TestClient, TestNode } from './support/test-node.ts';
import { differences, ourReplies, realReplies, type TestCommand } from './support/transcript.ts';

const SETUP: readonly TestCommand[] = [
  ['FLUSHALL'],
  ['SADD', 'set', 'one', 'two', 'three'],
  ['HSET', 'hash', 'field', 'value'],
  ['RPUSH', 'list', 'one', 'two', '3'],
  ['ZADD', 'zset', '1', 'one', '2.5', 'two'],
  ['XADD', 'stream', '5-1', 'field', 'value'],
  ['SET', 'str', 'abc'],
];

/** Elements that no type keeps in one piece. */
const MANY: readonly string[] = Array.from({ length: 4000 }, (_, i) => `${i}`);
const LARGE_SETUP: readonly TestCommand[] = [
  ['SADD', 'large-set', ...MANY],
  ['HSET', 'large-hash', ...MANY],
  ['RPUSH', 'large-list', ...MANY],
  ['ZADD', 'large-zset', ...MANY],
  ...MANY.slice(1, 300).map((i) => ['XADD', 'large-stream', i, 'field', i]),
];
const SMALL_KEYS: readonly string[] = ['set', 'hash', 'list', 'zset', 'stream'];
const LARGE_KEYS: readonly string[] = SMALL_KEYS.map((key) => `large-${key}`);
const KEYS: readonly string[] = [...SMALL_KEYS, ...LARGE_KEYS];

function nodeWithKinds(): TestNode {
  const node = new TestNode();
  node.nowMs = Date.now();
  const client = node.connect();
  for (const command of [...SETUP, ...LARGE_SETUP]) client.run(...command);
  return node;
}

const STRING_COMMANDS = `
  GET K; MGET K str missing; GETRANGE K x y; GETRANGE K 0 1; SUBSTR K 0 1; STRLEN K; APPEND K a
  SETRANGE K -1 a; SETRANGE K 0 a; SETRANGE K 0 ""; SETRANGE K 999999999999 a
  INCR K; DECR K; INCRBY K x; INCRBY K 1; INCRBYFLOAT K x; INCRBYFLOAT K 1
  SET K v GET; SET K v NX GET; SET K v XX GET KEEPTTL; SET K v NX; GETSET K v; GETDEL K
  GETEX K; GETEX K EX 0; GETEX K EX 10 foo; GETEX K PERSIST; SETNX K v; MSETNX K v q w
  SETBIT K x 1; SETBIT K 0 5; SETBIT K 0 1; GETBIT K x; GETBIT K 0
  BITCOUNT K; BITCOUNT K x y; BITCOUNT K 1; BITPOS K x; BITPOS K 2; BITPOS K 1 x; BITPOS K 1
  BITOP AND d str K; BITOP OR d K str; BITOP NOT d K; BITOP NOT d K str; EXISTS d
  BITFIELD K GET u8 0; BITFIELD K SET u8 0 1; BITFIELD K GET x 0; BITFIELD_RO K GET u8 0
  LCS K str; LCS str K IDX LEN; LCS str K FOO; TYPE K`;

const KEY_COMMANDS = `
  TYPE K; EXISTS K; TTL K; OBJECT ENCODING K; OBJECT REFCOUNT K; OBJECT FREQ K; TOUCH K; EXPIRE K 100
  TTL K; COPY K copy; TYPE copy; TTL copy; OBJECT ENCODING copy; PERSIST copy; COPY K str; COPY K str REPLACE
  TYPE str; RENAME K other; TYPE K; TYPE other; OBJECT ENCODING other; TTL other; RENAMENX other str
  RENAMENX other K; TYPE K; MOVE K 1; TYPE K; SELECT 1; TYPE K; TTL K; SCAN 0 TYPE string; SELECT 0
  UNLINK copy; EXISTS copy; DEL str; DBSIZE; SET K now; GET K; SET K again; TYPE K; FLUSHALL; DBSIZE`;

function commandsOn(key: string, text: string): TestCommand[] {
  return lines(text.replaceAll(/\bK\b/g, key).replaceAll(/; |;$/gm, '\n'));
}

describeOnReference('commands on keys that hold no string', (server) => {
  for (const key of KEYS) {
    for (const [name, text] of Object.entries({ STRING_COMMANDS, KEY_COMMANDS })) {
      test(`${name.toLowerCase().replace('_', ' ')} on a ${key}`, async () => {
        const commands = commandsOn(key, text);
        expect(commands.length).toBeGreaterThan(30);
        const theirs = await realReplies(server.port, [...SETUP, ...LARGE_SETUP, ...commands]);
        const ours = ourReplies(nodeWithKinds(), commands);
        expect(differences(commands, ours, theirs.slice(-commands.length)).join('\n')).toBe('');
      });
    }
  }
});

describe('a key that holds no string', () => {
  test('is not changed by a command that is refused', () => {
    for (const key of KEYS) {
      const node = nodeWithKinds();
      const client = node.connect();
      const { changeCount } = node.keyspace;
      for (const command of commandsOn(key, STRING_COMMANDS)) {
        const reply = client.run(...command);
        if (reply.startsWith('-WRONGTYPE')) expect(node.keyspace.changeCount).toBe(changeCount);
      }
      expect(client.run('TYPE', key)).toBe(`+${key.replace('large-', '')}\r\n`);
    }
  });

  test('costs what its parts cost, and is found by SCAN', () => {
    const node = nodeWithKinds();
    const client = node.connect();
    const usage = Number(client.run('MEMORY', 'USAGE', 'set').slice(1));
    expect(usage).toBeGreaterThan(3 * 5);
    expect(client.run('SCAN', '0', 'TYPE', 'hash')).toContain('hash');
    expect(client.run('SCAN', '0', 'TYPE', 'zset')).toContain('*2');
    client.run('DEL', 'zset', 'large-zset');
    expect(client.run('SCAN', '0', 'TYPE', 'zset')).toContain('*0');
  });
});

describe('memory of large collections', () => {
  const usageOf = (client: TestClient, key: string): number =>
    Number(client.run('MEMORY', 'USAGE', key, 'SAMPLES', '0').slice(1));

  test('is told by MEMORY USAGE, also of copies and of what RESTORE and RELOAD have made', () => {
    const node = new TestNode({ debug: 'yes' });
    const client = node.connect();
    for (const command of LARGE_SETUP) client.run(...command);
    const { arena } = node.keyspace.collections.blocks;
    for (const reload of [false, true]) {
      if (reload) expect(client.run('DEBUG', 'RELOAD')).toBe('+OK\r\n');
      while (node.keyspace.reclaim(1000) > 0);
      const usages = LARGE_KEYS.map((key) => usageOf(client, key));
      const sum = usages.reduce((total, usage) => total + usage, 0);
      expect(sum).toBeGreaterThan(arena.usedBytes);
      expect(sum).toBeLessThan(arena.usedBytes + 5 * 200);
      for (const [i, key] of LARGE_KEYS.entries()) {
        client.run('COPY', key, 'copy');
        expect(usageOf(client, 'copy')).toBeGreaterThan(usages[i] - 50);
        client.run('DEL', 'copy');
      }
    }
  });

  test('is free again when keys are evicted', () => {
    const node = new TestNode();
    const client = node.connect();
    for (const command of LARGE_SETUP) client.run(...command);
    client.run('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-random', 'maxmemory', '1');
    client.run('SET', 'a', '1');
    expect(client.run('DBSIZE')).toBe(':0\r\n');
    while (node.keyspace.reclaim(1000) > 0);
    expect(node.keyspace.collections.blocks.arena.usedBytes).toBe(0);
  });
});

test('a value that finds no room under its new name keeps its old one', () => {
  const node = new TestNode();
  const client = node.connect();
  const large = 'x'.repeat(100_000);
  client.run('SET', 'a', large, 'EX', '100');
  const [database] = node.keyspace.databases;
  const { attach } = database;
  let isFull = true;
  database.attach = (slot, bytes, start, end, value: DetachedValue) => {
    if (isFull) {
      isFull = false;
      throw new RangeError('full');
    }
    attach.call(database, slot, bytes, start, end, value);
  };
  expect(() => client.run('RENAME', 'a', 'b')).toThrow("'rename' has failed");
  expect(client.run('GET', 'a')).toBe(`$100000\r\n${large}\r\n`);
  expect(client.run('TTL', 'a')).toBe(':100\r\n');
  expect(client.run('EXISTS', 'b')).toBe(':0\r\n');
});
