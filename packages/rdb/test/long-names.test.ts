import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { findDuplicate } from '../src/decoding/find-duplicate.ts';

it('finds a duplicate among long members without comparing all pairs', () => {
  const members = [0, 1, 2, 3, 1].map((last) => new Uint8Array(17_000).fill(last, -1));
  const work = mapWorkOf(() => expect(findDuplicate(members)).toBe(4));
  expect(work.slowSearches).toBe(0);
});
