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
