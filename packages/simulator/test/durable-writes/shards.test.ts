import { expect, test } from 'vitest';
import { lacksKeepers } from '../../src/durable-writes/shards.ts';

test.each([
  ['ab', 3, true],
  ['ab', 2, false],
  ['abc', 6, false],
])('two members with the keepers %s among %i nodes need another: %s', (ids, nodeCount, lacks) => {
  expect(lacksKeepers({ keepers: [...ids], members: [{}, {}] }, nodeCount)).toBe(lacks);
});
