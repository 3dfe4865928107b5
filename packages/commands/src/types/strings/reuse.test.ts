import { HeldValue } from '@slotmesh/keyspace';
import { expect, test } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

const OLD = 'a'.repeat(120_000);

function withLargeValue() {
  const node = new TestNode();
  const client = node.connect();
  const [database] = node.keyspace.databases;
  const memory = () => {
    client.run('STRLEN', 'k');
    return database.foundBytes;
  };
  client.run('SET', 'k', OLD);
  return { node, client, database, memory };
}

test.each([
  ['SET', 'k', 'b'.repeat(110_000)],
  ['BITOP', 'NOT', 'k', 'k'],
])('%s reuses the memory of a large value, and a snapshot keeps the old one', (...command) => {
  const { node, client, database, memory } = withLargeValue();
  const before = memory();
  const held: HeldValue[] = [];
  const snapshot = database.snapshot(null, ({ valueBytes, valueEnd }) => {
    held.push(new HeldValue(valueBytes, valueEnd, { heldBytes: 0 }));
  });
  node.nowMs += 60_000;
  client.run(...command);
  while (snapshot.step(10));
  expect(client.run('OBJECT', 'IDLETIME', 'k')).toBe(':0\r\n');
  expect(memory() === before).toBe(true);
  expect(client.run('GET', 'k')).not.toContain('a');
  expect(held.map((value) => Buffer.from(value.part(0, value.length)).toString())).toEqual([OLD]);
});

test('a much shorter value gives the memory up', () => {
  const { client, memory } = withLargeValue();
  client.run('SET', 'k', 'b'.repeat(90_000));
  expect(memory().length).toBe(90_000);
});

/** The first megabytes of large values are not in a slab. */
function withValueInSlab() {
  const all = withLargeValue();
  for (let i = 0; i < 20; i++) all.client.run('SET', `other:${i}`, OLD);
  all.client.run('RENAME', 'other:19', 'k');
  const place = all.memory();
  const isInOldPlace = () =>
    all.memory().buffer === place.buffer && all.memory().byteOffset === place.byteOffset;
  return { ...all, isInOldPlace };
}

test.each([
  ['SET', ['k', 'b'.repeat(110_000)], 'b'.repeat(110_000)],
  ['SETRANGE', ['k', '110000', 'b'], `${'\0'.repeat(110_000)}b`],
  ['SETBIT', ['k', '880000', '0'], '\0'.repeat(110_001)],
])('%s takes the place of a deleted value, and shows nothing of it', (name, args, value) => {
  const { client, isInOldPlace } = withValueInSlab();
  client.run('DEL', 'k');
  client.run(name, ...args);
  expect(isInOldPlace()).toBe(true);
  expect(client.run('GET', 'k') === `$${value.length}\r\n${value}\r\n`).toBe(true);
});

test.each([
  ['DEL', 'k'],
  ['APPEND', 'k', 'a'],
  ['SET', 'k', 'short'],
  ['RENAME', 'other:0', 'k'],
  ['FLUSHALL'],
])('after %s, no value takes a place that a snapshot holds', (...command) => {
  const { client, memory } = withValueInSlab();
  const held = new HeldValue(memory(), OLD.length, { heldBytes: 0 });
  client.run(...command);
  for (let i = 0; i < 30; i++) client.run('SET', `new:${i}`, 'b'.repeat(OLD.length));
  expect(Buffer.from(held.part(0, held.length)).toString() === OLD).toBe(true);
});
