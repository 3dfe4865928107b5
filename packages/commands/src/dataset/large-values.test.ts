// Snapshots of large values: the work of a step, what a write costs meanwhile, and what is loaded again.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithRedis, startRedis } from '../../../../scripts/testing/real-redis.ts';
import { randomOf } from '../../../rdb/test/support/bytes.ts';
import { RedisClient } from '../../../rdb/test/support/redis.ts';
import { type TestClient, TestNode } from '../../test/support/test-node.ts';
import { latin1Of } from '../bytes/bytes.ts';
import { DATA_TYPES } from '../types/index.ts';
import { DatasetCommands } from './dataset-commands.ts';
import { DatasetLoader } from './loader.ts';
import { DatasetWriter } from './writer.ts';

const KIB = 1024;
const random = randomOf(7);
const LONG = Array.from({ length: 300 }, () => `${random(1e9)}`.padEnd(KIB, '-')).join('');
const numbers = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i}`);

/** `L` stands for a long string. */
function nodeWith(lines: readonly string[]): { node: TestNode; client: TestClient } {
  const node = new TestNode({ debug: 'yes' });
  const client = node.connect();
  for (const line of lines) run(client, line);
  return { node, client };
}

function run(client: TestClient, line: string): void {
  const words = line.split(' ').map((word) => (word === 'L' ? LONG : word));
  expect(client.run(...words).slice(0, 80), line).not.toMatch(/^-/);
}

/** The digest, and what it leaves out. */
function stateOf(client: TestClient): string[] {
  const stream = client.run('XINFO', 'STREAM', 'k', 'FULL', 'COUNT', '0');
  return [
    client.run('DEBUG', 'DIGEST'),
    client.run('HPEXPIRETIME', 'k', 'FIELDS', '1', LONG),
    stream.replaceAll(/((?:-time|radix-tree-\w+)\r\n):-?\d+/g, '$1'),
  ];
}

function open({ keyspace }: TestNode, compression = false): DatasetWriter {
  const memory = keyspace.snapshotMemory;
  return new DatasetWriter(DATA_TYPES, keyspace.databases, keyspace.collections, {
    compression,
    memory,
  });
}

/** Returns the file, and the most bytes that one step has written. */
function finish(writer: DatasetWriter, between = (): unknown => null): [Buffer, number] {
  const parts: Uint8Array[] = [];
  let stepBytesMax = 0;
  for (let hasMore = true; hasMore; between()) {
    const before = writer.writtenBytes;
    hasMore = writer.step(32);
    stepBytesMax = Math.max(stepBytesMax, writer.writtenBytes - before);
    while (writer.length > 0) parts.push(writer.take());
  }
  writer.close();
  return [Buffer.concat(parts), stepBytesMax];
}

function loaded(file: Uint8Array): TestClient {
  const { node, client } = nodeWith([]);
  const { databases, collections } = node.keyspace;
  const options = { bySlot: false, nowMs: node.nowMs, keepsExpired: true };
  const loader = new DatasetLoader(DATA_TYPES, databases, collections, options);
  for (let at = 0; at < file.length; at += 8 * KIB) loader.push(file.subarray(at, at + 8 * KIB));
  loader.end();
  return client;
}

const MEDIUM = 'm'.repeat(20 * KIB);
const SHAPES: readonly (readonly [string, string[]])[] = [
  ['a string', ['SET k L PXAT 4102444800123']],
  ['a key', ['SET L v']],
  ['the key of a collection', ['RPUSH L a b']],
  ['medium strings', numbers(30).map((i) => `SET ${i} ${MEDIUM}`)],
  ['medium elements', numbers(30).map((i) => `HSET k ${i} ${MEDIUM}`)],
  ['elements of a list', ['RPUSH k L a b L L c']],
  ['a member of a set', ['SADD k a L b']],
  ['a member of a sorted set', ['ZADD k 1 a 2 L 3 b']],
  ['a field and a value', ['HSET k a L L L b c']],
  ['a field that expires', ['HSET k a b L L', 'HPEXPIREAT k 4102444800123 FIELDS 1 L']],
  [
    'an entry, a group and a consumer',
    ['XADD k 1-1 f L', 'XGROUP CREATE k L 0', 'XREADGROUP GROUP L L STREAMS k >'],
  ],
  ['many groups', numbers(3000).map((i) => `XGROUP CREATE k ${i.padEnd(60, 'g')} 0 MKSTREAM`)],
  [
    'many consumers',
    [
      'XGROUP CREATE k g 0 MKSTREAM',
      ...numbers(3000).map((i) => `XGROUP CREATECONSUMER k g ${i.padEnd(60, 'c')}`),
    ],
  ],
];

describe.each(SHAPES)('with %s', (_name, lines) => {
  test('no step of an RDB file is large, and the file loads', () => {
    const { node, client } = nodeWith(lines);
    const state = stateOf(client);
    const [compressed] = finish(open(node, true));
    const writer = open(node);
    run(client, 'FLUSHALL');
    const [file, stepBytesMax] = finish(writer, () => node.keyspace.reclaim(100));
    expect(stepBytesMax).toBeLessThan(100 * KIB);
    expect(compressed.length).toBeLessThan(file.length / 2);
    for (const one of [file, compressed]) expect(stateOf(loaded(one))).toEqual(state);
    while (node.keyspace.reclaim(1000) > 0);
    expect(node.keyspace.collections.blocks.arena.usedBytes).toBe(0);
  });

  test.each([true, false])('commands rebuild the data; in parts: %s', (takesParts) => {
    const { node, client } = nodeWith(lines);
    const { client: copy } = nodeWith([]);
    const commands = new DatasetCommands(
      DATA_TYPES,
      node.keyspace.databases,
      node.keyspace.collections,
    );
    let [bytes, stepBytesMax] = [0, 0];
    const commandPart = (_database: number, part: Uint8Array): void => {
      bytes += part.length;
      copy.feed(part.slice());
      expect(copy.take()).not.toMatch(/^-/);
    };
    for (let hasMore = true; hasMore; bytes = 0) {
      hasMore = commands.step(32, {
        command(_database, args) {
          bytes += args.ends[args.count - 1];
          copy.run(...Array.from({ length: args.count }, (_, i) => latin1Of(args, i)));
        },
        ...(takesParts && { commandPart }),
      });
      stepBytesMax = Math.max(stepBytesMax, bytes);
    }
    if (takesParts) expect(stepBytesMax).toBeLessThan(100 * KIB);
    expect(stateOf(copy)).toEqual(stateOf(client));
  });
});

describe.each([
  ['SETBIT k 1500000 1', 32],
  ['BITFIELD k SET u16 262140 7 SET u8 2000000 7', 96],
  ['SETRANGE k 250000 changed', 32],
  ['APPEND k more', 300],
  ['SET k other', 300],
  ['DEL k', 300],
  ['RENAME k other,SETRANGE other 250000 changed', 32],
  ['MOVE k 1,SELECT 1,SETBIT k 1500000 1,SELECT 0', 32],
  ['PEXPIRE k 5000', 0],
])('%s on a large string', (lines, heldKib) => {
  test.each([0, 3])('after %i steps encodes nothing, and the file has the old value', (steps) => {
    const { node, client } = nodeWith(['SET k L']);
    const state = stateOf(client);
    const writer = open(node);
    for (let i = 0; i < steps; i++) writer.step(32);
    const { writtenBytes } = writer;
    for (const line of lines.split(',')) run(client, line);
    expect(writer.writtenBytes).toBe(writtenBytes);
    // The queue of kept entries has a chunk of 64 KiB.
    expect(Math.floor((writer.heldBytes - writer.length) / KIB)).toBe(64 + heldKib);
    expect(node.keyspace.snapshotMemory.holderBytes).toBe(writer.heldBytes);
    expect(stateOf(loaded(finish(writer)[0]))).toEqual(state);
    expect([writer.heldBytes, node.keyspace.snapshotMemory.holders.size]).toEqual([0, 0]);
  });
});

test('small entries that change while a large one is written wait for it', () => {
  const small = numbers(2000).map((i) => `SET ${i} ${i.padEnd(50, '.')} PXAT 9007199254740993`);
  const { node, client } = nodeWith(['SET k L', 'HSET h a b', ...small]);
  const state = stateOf(client);
  const writer = open(node);
  run(client, 'DEL k');
  writer.step(32);
  const { writtenBytes } = writer;
  run(client, `DEL h ${numbers(2000).join(' ')}`);
  expect(writer.writtenBytes).toBe(writtenBytes);
  const copy = loaded(finish(writer)[0]);
  expect(stateOf(copy)).toEqual(state);
  expect(copy.run('PEXPIRETIME', '7')).toBe(':9007199254740993\r\n');
});

test('the memory for a huge element is prepared while the element arrives', () => {
  const value = 'v'.repeat(9 * KIB * KIB);
  const [file] = finish(open(nodeWith([`HSET k f ${value}`]).node, true));
  const { node, client } = nodeWith([]);
  const { databases, collections } = node.keyspace;
  const prepare = vi.spyOn(collections.blocks.arena.slabs, 'prepare');
  const options = { bySlot: false, nowMs: 0, keepsExpired: true };
  const loader = new DatasetLoader(DATA_TYPES, databases, collections, options);
  for (let at = 0; at < file.length; at += 8 * KIB) loader.push(file.subarray(at, at + 8 * KIB));
  expect(Math.max(...prepare.mock.calls.map(([, ready]) => ready))).toBeGreaterThan(8 * KIB * KIB);
  expect(prepare).toHaveBeenLastCalledWith(0, 0);
  expect(client.run('HGET', 'k', 'f') === `$${value.length}\r\n${value}\r\n`).toBe(true);
});

test('a stream that is given up among its groups leaves no memory behind', () => {
  const { node: source } = nodeWith(SHAPES.at(-1)![1]);
  const [file] = finish(open(source));
  const { databases, collections } = new TestNode().keyspace;
  const options = { bySlot: false, nowMs: 0, keepsExpired: true };
  const loader = new DatasetLoader(DATA_TYPES, databases, collections, options);
  loader.push(file.subarray(0, file.length / 2));
  expect(collections.blocks.arena.usedBytes).toBeGreaterThan(100 * KIB);
  loader.abort();
  while (collections.blocks.reclaim(1000) > 0);
  expect(collections.blocks.arena.usedBytes).toBe(0);
});

describeWithRedis('redis-server', () => {
  test('loads strings and elements of a list that were written in slices', async () => {
    const { node } = nodeWith(['SET string L', 'RPUSH list a L b']);
    const directory = testFolder();
    writeFileSync(join(directory, 'dump.rdb'), finish(open(node, true))[0]);
    const server = await startRedis(['--dir', directory]);
    const real = await RedisClient.open(server.port);
    const replies = [await real.text('GET', 'string'), await real.text('LRANGE', 'list', 0, -1)];
    real.close();
    await server.stop();
    expect(replies).toEqual([LONG, ['a', LONG, 'b']]);
  });
});
