import fc from 'fast-check';
import { expect, test } from 'vitest';
import { DOUBLE_BYTES_MAX, formatDouble, writeDouble } from '../src/format-double.ts';

test('a double has the same text as bytes and as a string', () => {
  const decimal = fc
    .tuple(
      fc.oneof(fc.integer({ min: -999, max: 999 }), fc.integer(), fc.maxSafeInteger()),
      fc.nat(9),
    )
    .map(([digits, decimals]) => digits / 10 ** decimals);
  const bytes = Buffer.alloc(1 + DOUBLE_BYTES_MAX);
  fc.assert(
    fc.property(fc.oneof(decimal, fc.double()), (value) => {
      expect(bytes.toString('latin1', 1, writeDouble(bytes, 1, value))).toBe(formatDouble(value));
    }),
    { numRuns: 3000, examples: [[0], [-0], [1e-6], [999_999_999.999_999]] },
  );
});
