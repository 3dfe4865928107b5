import { expect, test } from 'vitest';
import { startsEmpty } from '../src/recommended-runs/one-server/outages.ts';

const recordOf = (lineage, term, ids) => ({
  lineage,
  term,
  members: [...ids].map((dataId) => ({ dataId })),
});

test.each([
  ['a member leads', recordOf('x', 3, 'ab'), false],
  ['no member is left', recordOf('x', 3, 'c'), true],
  ['the slot has moved', recordOf('y', 3, 'c'), false],
])('whether a cache has started empty if %s', (_, record, isEmpty) => {
  expect(startsEmpty(recordOf('x', 2, 'ab'), record)).toBe(isEmpty);
});
