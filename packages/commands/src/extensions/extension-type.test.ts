import { describe, expect, test } from 'vitest';
import { LENIENT_NOTES, NOTES } from '../../test/support/notes-extension.ts';
import { TestNode } from '../../test/support/test-node.ts';
import { DatasetLoader } from '../dataset/loader.ts';
import { DatasetWriter } from '../dataset/writer.ts';
import { commandsWith } from '../extended-commands.ts';

const commands = commandsWith([NOTES]);
const lenient = commandsWith([LENIENT_NOTES]);
const TEXT = Array.from({ length: 150_000 }, (_, i) => i).join();

/** A loader that has been offered a whole file with two such notes. */
function loading(text) {
  const [source, node] = [new TestNode({ commands: lenient }), new TestNode({ commands })];
  source.connect().run('NOTE.EDIT', 'a', '0', '0', text, 'b', '0', '0', text);
  const { keyspace } = source;
  const writer = new DatasetWriter(lenient.types, keyspace.databases, keyspace.collections);
  while (writer.step(100));
  const parts = [];
  while (writer.length > 0) parts.push(writer.take());
  const { databases, collections } = node.keyspace;
  const options = { bySlot: false, nowMs: 0, keepsExpired: false };
  const loader = new DatasetLoader(commands.types, databases, collections, options);
  loader.offer(Buffer.concat(parts));
  const usedBytes = () => {
    while (node.keyspace.reclaim(1000) > 0);
    return collections.blocks.arena.usedBytes;
  };
  return { loader, client: node.connect(), usedBytes };
}

describe('a large value of an extension in an RDB file', () => {
  test('is loaded in slices', () => {
    const { loader, client, usedBytes } = loading(TEXT);
    const sizes = [usedBytes()];
    for (; loader.isPaused; sizes.push(usedBytes())) loader.resume();
    loader.end();
    expect(Math.max(...sizes.map((size, i) => size - (sizes[i - 1] ?? 0)))).toBeLessThan(150_000);
    for (const key of ['a', 'b']) {
      expect(client.run('NOTE.GET', key) === `$${TEXT.length}\r\n${TEXT}\r\n`).toBe(true);
    }
  });

  test('is freed if the load is given up in its middle', () => {
    const { loader, usedBytes } = loading(TEXT);
    expect([loader.loadedCount, usedBytes() > 0]).toEqual([0, true]);
    loader.abort();
    expect([loader.isPaused, usedBytes()]).toEqual([false, 0]);
  });

  test('is refused by its key, and freed, if it turns out to be invalid', () => {
    const { loader, usedBytes } = loading(Buffer.from(`${TEXT}\xff`, 'latin1'));
    expect(() => {
      while (loader.isPaused) loader.resume();
    }).toThrow(/"[ab]"/);
    expect(usedBytes()).toBe(0);
  });
});
