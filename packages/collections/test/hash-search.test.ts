import fc from 'fast-check';
import { expect, it } from 'vitest';
import { searchHash, searchKey } from '../src/tree/hash-search.ts';

it('finds the first hash that is not less, however wrong the estimate is', () => {
  const hash = fc.oneof(fc.integer({ min: -20, max: 20 }), fc.integer());
  const estimate = fc.double({ min: -1, max: 2, noNaN: true });
  fc.assert(
    fc.property(fc.array(hash, { size: 'medium' }), hash, estimate, (hashes, wanted, place) => {
      hashes.sort((a, b) => a - b);
      const words = Int32Array.of(0, ...hashes.flatMap((one) => [one, ~one]));
      const found = searchHash(words, 1, 2, hashes.length, wanted, place);
      expect(found).toBe(hashes.filter((one) => one < wanted).length);
    }),
    { numRuns: 1000 },
  );
});

it('finds the first key of several words that is not less', () => {
  const word = fc.constantFrom(-(2 ** 31), 0, 1, 2 ** 31 - 1);
  const key = fc.tuple(word, word, word);
  const compare = (a: number[], b: number[]) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
  fc.assert(
    fc.property(fc.array(key, { size: 'medium' }), key, (keys, wanted) => {
      const words = Int32Array.from(keys.sort(compare).flatMap((one) => [7, ...one]));
      const found = searchKey(words, 1, 4, keys.length, Int32Array.from(wanted));
      expect(found).toBe(keys.filter((one) => compare(one, wanted) < 0).length);
    }),
    { numRuns: 300 },
  );
});
