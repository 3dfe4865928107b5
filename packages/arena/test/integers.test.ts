import fc from 'fast-check';
import { expect, test } from 'vitest';
import { integerLength, parseInteger, writeInteger } from '../src/index.ts';

const powers = Array.from({ length: 20 }, (_, i) => 10n ** BigInt(i));
const edges = [...powers, 2n ** 31n, 9_007_199_000_000_000n, 2n ** 53n, 2n ** 63n]
  .flatMap((edge) => [edge - 1n, edge, edge + 1n])
  .flatMap((edge) => [edge, -edge]);

function check(exact: bigint): void {
  const text = new TextEncoder().encode(` ${exact} `);
  const value = Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
  const fits = BigInt.asIntN(64, exact) === exact;
  expect(parseInteger(text, 1, text.length - 1)).toBe(fits ? value : null);
  const written = new Uint8Array(text.length).fill(text[0]);
  writeInteger(written, 1, integerLength(value), value);
  expect(written).toEqual(text);
}

test('integers are read and written exactly', () => {
  for (const edge of edges) check(edge);
  fc.assert(fc.property(fc.bigInt(-(2n ** 54n), 2n ** 54n), check));
});
