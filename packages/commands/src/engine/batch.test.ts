import { CommandDecoder, encodeCommands } from '@slotmesh/resp';
import { expect, test } from 'vitest';
import { TestNode } from '../../test/support/test-node.ts';
import { CommandBatch } from './batch.ts';

/** The sizes of the batches in which the commands are read. */
function batchSizes(commands: readonly string[][]): readonly number[] {
  const decoder = new CommandDecoder();
  decoder.push(encodeCommands(commands));
  const batch = new CommandBatch();
  const sizes: number[] = [];
  while (batch.read(decoder, false)) sizes.push(batch.size);
  return sizes;
}

test('short commands are read together, and few long ones', () => {
  const short = Array.from({ length: 20 }, () => ['SET', 'key', 'value']);
  const long = Array.from({ length: 5 }, () => ['SET', 'key', 'v'.repeat(1500)]);
  expect(batchSizes(short)).toEqual([16, 4]);
  expect(batchSizes(long)).toEqual([2, 2, 1]);
});

test('a command without its key is not given the key of an earlier command', () => {
  const node = new TestNode();
  const client = node.connect();
  // Only a large database reads keys ahead.
  for (let i = 0; i < 100; i++) client.run('SET', `key:${i}`, 'v'.repeat(50_000));
  const decoder = new CommandDecoder();
  const read = (commands: readonly string[][]): void => {
    decoder.push(encodeCommands(commands));
    while (node.processor.readBatch(client.session, decoder, false));
  };
  read(Array.from({ length: 40 }, () => ['GET', 'k'.repeat(100)]));
  expect(() => read([['SORT']])).not.toThrow();
});
