import fc from 'fast-check';
import { expect, it } from 'vitest';
import { searchHash } from '../src/tree/hash-search.ts';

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
