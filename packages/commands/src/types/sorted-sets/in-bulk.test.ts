// RESTORE and ZREM have a way of their own for many members. It must give what one command per member gives.

import { dumpPayload } from '@slotmesh/rdb';
import { expect, test } from 'vitest';
import { TestNode } from '../../../test/support/test-node.ts';

/** Scores repeat, and every hundredth member has `longBytes`. */
function withMembers(count: number, longBytes: number) {
  const client = new TestNode().connect();
  const names = Array.from({ length: count }, (_, i) =>
    `${i}`.padEnd(i % 100 ? 0 : longBytes, 'x'),
  );
  client.run('ZADD', 'z', ...names.flatMap((name, i) => [`${((i * 37) % 101) / 4}`, name]));
  const contentOf = (key: string) => [
    client.run('ZRANGE', key, '0', '-1', 'WITHSCORES'),
    client.run('ZMSCORE', key, ...names),
    client.run('OBJECT', 'ENCODING', key),
  ];
  return { client, names, contentOf };
}

test.each([
  [3, 100],
  [129, 0],
  [8192, 0],
  [8300, 2000],
  [500, 200_000],
])('RESTORE of %i members, some of %i bytes', (count, longBytes) => {
  const { client, contentOf } = withMembers(count, longBytes);
  const dump = client.run('DUMP', 'z');
  const payload = Buffer.from(dump.slice(dump.indexOf('\n') + 1, -2), 'latin1');
  expect(client.run('RESTORE', 'copy', '0', payload)).toBe('+OK\r\n');
  expect(contentOf('copy')).toEqual(contentOf('z'));
});

test('a duplicate member fails its RESTORE, and leaves nothing for the next one', () => {
  const client = new TestNode().connect();
  const restore = (...names: string[]) => {
    const members = names.map((name) => Buffer.from(name));
    const payload = dumpPayload({ type: 'zset', members, scores: names.map(() => 1) });
    return client.run('RESTORE', 'z', '0', payload);
  };
  expect(restore('a', 'b', 'a')).toContain('Bad data format');
  expect(restore('b')).toBe('+OK\r\n');
  expect(client.run('ZRANGE', 'z', '0', '-1')).toBe('*1\r\n$1\r\nb\r\n');
});

test.each([0, 1, 6, 10])('ZREM of %i tenths of the members, among other names', (tenths) => {
  const { client, names, contentOf } = withMembers(2000, 2000);
  const before = contentOf('z');
  const removed = names.filter((_, i) => i % 10 < tenths);
  for (const key of ['model', 'copy']) client.run('COPY', 'z', key);
  for (const name of removed) client.run('ZREM', 'model', name);
  client.run('ZUNION', '1', 'z');
  const missing = names.map((name) => `no ${name}`);
  expect(client.run('ZREM', 'z', ...missing, ...removed, ...removed)).toBe(
    `:${removed.length}\r\n`,
  );
  expect(contentOf('z')).toEqual(contentOf('model'));
  expect(contentOf('copy')).toEqual(before);
});
