// Collections that are written by one command or two, with every number of elements. Small collections are kept in one piece, larger ones in
// blocks, and each boundary depends on the elements as well.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { compareWithRedis } from './support/compare-with-redis.ts';
import type { TestCommand } from './support/transcript.ts';

const KEY = 'key';
const COUNTS: readonly number[] = Array.from({ length: 150 }, (_, i) => {
  return i < 100 ? i + 1 : 100 + 13 * (i - 99);
});

/** How the elements of a collection are written, and how all of them are read in an order that both servers have. */
interface Kind {
  write(elements: readonly string[]): TestCommand;
  read(elements: readonly string[]): TestCommand;
}

const KINDS: Readonly<Record<string, Kind>> = {
  'a list, at the end': {
    write: (elements) => ['RPUSH', KEY, ...elements],
    read: () => ['LRANGE', KEY, '0', '-1'],
  },
  'a list, at the front': {
    write: (elements) => ['LPUSH', KEY, ...elements],
    read: () => ['LRANGE', KEY, '0', '-1'],
  },
  'a set': {
    write: (elements) => ['SADD', KEY, ...elements],
    read: () => ['SORT', KEY, 'ALPHA'],
  },
  'a hash': {
    write: (elements) => ['HSET', KEY, ...elements.flatMap((one) => [one, one])],
    read: (elements) => ['HMGET', KEY, ...elements],
  },
  'a sorted set': {
    write: (elements) => ['ZADD', KEY, ...elements.flatMap((one, i) => [String(i % 50), one])],
    read: () => ['ZRANGE', KEY, '0', '-1', 'WITHSCORES'],
  },
  'an entry of a stream': {
    write: (elements) => ['XADD', KEY, '1-*', ...elements.flatMap((one) => [one, one])],
    read: () => ['XRANGE', KEY, '-', '+'],
  },
};

const ELEMENTS: Readonly<Record<string, (i: number) => string>> = {
  'small numbers': (i) => String(i),
  'short texts': (i) => `element:${i}`,
  'longer texts': (i) => `${i}${'x'.repeat(60)}`,
};

describeOnReference('collections of every size', (server) => {
  for (const [kind, { write, read }] of Object.entries(KINDS)) {
    test.each(Object.entries(ELEMENTS))(`${kind}: %s`, async (_, element) => {
      const commands = COUNTS.flatMap((count) => {
        const elements = Array.from({ length: count }, (_, i) => element(i));
        const [first, second] = [elements.slice(0, count >> 2), elements.slice(count >> 2)];
        const look: TestCommand[] = [['OBJECT', 'ENCODING', KEY], read(elements), ['DEL', KEY]];
        return [
          write(elements),
          ...look,
          write(second),
          ...(count < 4 ? [] : [write(first)]),
          ...look,
        ];
      });
      expect(await compareWithRedis(server.port, commands, 2)).toBe('');
    });
  }
});
