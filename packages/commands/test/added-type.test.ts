// The example of docs/internals/adding-a-type.md: a type that only its registration tells the engine about.

import { readFileSync } from 'node:fs';
import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { dumpPayload, parseDumpPayload, type RdbModule } from '@slotmesh/rdb';
import { describe, expect, test } from 'vitest';
import { copyOf, latin1Bytes } from '../src/bytes/bytes.ts';
import { type DataType, DataTypes } from '../src/data/registry/data-type.ts';
import { moduleFormat } from '../src/data/registry/module-format.ts';
import { DatasetCheck } from '../src/dataset/check.ts';
import { DatasetCommands } from '../src/dataset/dataset-commands.ts';
import { DatasetLoader } from '../src/dataset/loader.ts';
import { DatasetWriter } from '../src/dataset/writer.ts';
import { servedCommands } from '../src/served-commands.ts';
import { COLLECTION_TYPES, DATA_TYPES } from '../src/types/index.ts';
import { STRING_TYPE } from '../src/types/strings/string-type.ts';
import { HIGHSCORE_TYPE } from './support/highscore-type.ts';
import { SOURCE_ID, serving } from './support/migrating-node.ts';
import { type TestClient, TestNode } from './support/test-node.ts';

const withType = (type: DataType) => new DataTypes(STRING_TYPE, [...COLLECTION_TYPES, type]);
const TYPES = withType(HIGHSCORE_TYPE);
const commands = servedCommands(TYPES);
const newNode = () => new TestNode({ commands, debug: 'yes' });
const payloadOf = (reply: string) => latin1Bytes(reply.slice(reply.indexOf('\n') + 1, -2));

function digestOf(client: TestClient, key = 'key'): string {
  const digest = client.run('DEBUG', 'DIGEST-VALUE', key);
  expect(digest).not.toContain('0'.repeat(40));
  return digest;
}

function filled(node: TestNode, player: string): TestClient {
  const client = node.connect();
  expect(client.run('HIGHSCORE.OFFER', 'key', '2.5', player)).toBe(':1\r\n');
  client.run('PEXPIREAT', 'key', '4102444800000');
  return client;
}

test('the page shows this very type', () => {
  const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
  const source = read('./support/highscore-type.ts').replaceAll('../../src/', '../../');
  expect(read('../../../docs/internals/adding-a-type.md')).toContain(source);
});

test('generic commands know the type', () => {
  const client = filled(newNode(), 'ada');
  client.run('SET', 'text', 'value');
  expect(client.run('TYPE', 'key')).toBe('+highscore\r\n');
  expect(client.run('OBJECT', 'ENCODING', 'key')).toBe('$3\r\nraw\r\n');
  expect(client.run('SCAN', '0', 'TYPE', 'HighScore')).toContain('*1\r\n$3\r\nkey\r\n');
  expect(client.run('GET', 'key')).toMatch(/^-WRONGTYPE/);
  client.run('COPY', 'key', 'copy');
  client.run('RENAME', 'copy', 'other');
  expect(digestOf(client, 'other')).toBe(digestOf(client));
  client.run('HIGHSCORE.OFFER', 'other', '3', 'bob');
  expect(digestOf(client, 'other')).not.toBe(digestOf(client));
  expect(client.run('HIGHSCORE.PLAYER', 'key')).toBe('$3\r\nada\r\n');
});

test('RESTORE refuses what the type refuses, later versions, and types that the server lacks', () => {
  const client = filled(newNode(), 'ada');
  const payload = payloadOf(client.run('DUMP', 'key'));
  const stored = parseDumpPayload(payload).value as RdbModule;
  expect(stored.name).toBe('highscore');
  const withoutParts = dumpPayload({ ...stored, start: stored.end - 1 });
  for (const bad of [withoutParts, dumpPayload({ ...stored, id: stored.id + 1n })]) {
    expect(client.run('RESTORE', 'bad', '0', bad)).toBe('-ERR Bad data format\r\n');
  }
  expect(client.run('DBSIZE')).toBe(':1\r\n');
  const plain = new TestNode().connect();
  expect(plain.run('RESTORE', 'key', '0', payload)).toBe(
    '-ERR Bad data format: this server lacks the type highscore\r\n',
  );
  expect(plain.run('HIGHSCORE.PLAYER', 'key')).toMatch(/^-ERR unknown command/);
});

test('a registration that cannot work is refused', () => {
  expect(() => withType({ ...HIGHSCORE_TYPE, name: 'set' })).toThrow('different kinds and names');
  expect(() => withType({ ...HIGHSCORE_TYPE, kind: 3 })).toThrow('different kinds and names');
  expect(() => servedCommands(withType({ ...HIGHSCORE_TYPE, rows: [] }))).toThrow('no row');
  expect(() => servedCommands(withType({ ...HIGHSCORE_TYPE, commands: {} }))).toThrow('no handler');
  const format = { version: 0, save: () => [], load: () => true };
  expect(() => moduleFormat('short', format)).toThrow('nine letters');
});

describe.each([
  ['a small value', 'ada'],
  ['a value that takes slices', 'ada '.repeat(75_000)],
])('%s', (_, player) => {
  test('survives DUMP and RESTORE', () => {
    const [from, to] = [filled(newNode(), player), newNode().connect()];
    to.run('RESTORE', 'key', '4102444800000', payloadOf(from.run('DUMP', 'key')), 'ABSTTL');
    expect(digestOf(to)).toBe(digestOf(from));
  });

  test('is saved as it was when the save began, and only a server with the type loads it', () => {
    const [source, target] = [newNode(), newNode()];
    const client = filled(source, player);
    const digest = digestOf(client);
    const writer = new DatasetWriter(TYPES, source.keyspace.databases, source.keyspace.collections);
    client.run('HIGHSCORE.OFFER', 'key', '3', 'bob');
    while (writer.step(1));
    const { databases, collections } = target.keyspace;
    const options = { bySlot: false, nowMs: 0, keepsExpired: false };
    const file = writer.take();
    const readers = (types: DataTypes) => [
      new DatasetCheck(types, 1),
      new DatasetLoader(types, databases, collections, options),
    ];
    for (const reader of readers(DATA_TYPES)) {
      expect(() => reader.push(file)).toThrow('the module at key "key"');
    }
    for (const reader of readers(TYPES)) {
      reader.push(file);
      reader.end();
    }
    expect(digestOf(target.connect())).toBe(digest);
  });

  test('is rebuilt by commands', () => {
    const [source, to] = [newNode(), newNode().connect()];
    const from = filled(source, player);
    const { databases, collections } = source.keyspace;
    const rewrite = new DatasetCommands(TYPES, databases, collections);
    const command = (_database, args) =>
      to.run(...Array.from({ length: args.count }, (_, i) => copyOf(args, i)));
    while (rewrite.step(1, { command }));
    expect(digestOf(to)).toBe(digestOf(from));
  });

  test('is moved atomically, with a change meanwhile', () => {
    const source = serving('self', undefined, commands);
    const [client, link] = [
      filled(source, player),
      serving('source', undefined, commands).connect(),
    ];
    const slot = keySlot('key');
    const words = `ESTABLISH SOURCE ${SOURCE_ID} NAME a FORMAT KEYS SLOTSRANGE ${slot} ${slot}`;
    expect(link.run('CLUSTER', 'SYNCSLOTS', ...words.split(' '))).toBe('+OK\r\n');
    const reader = source.processor.readSlots(SlotSet.of(slot));
    let batches = 0;
    for (const score of ['3', '4']) {
      for (let batch = reader.next(65_536); batch !== null; batch = reader.next(65_536)) {
        expect(link.run('CLUSTER', 'SYNCSLOTS', 'KEYS', `${++batches}`, batch)).toBe('+OK\r\n');
      }
      expect(digestOf(link)).toBe(digestOf(client));
      client.run('HIGHSCORE.OFFER', 'key', score, 'bob');
    }
  });
});
