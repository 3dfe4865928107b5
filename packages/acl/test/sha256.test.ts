import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { sha256 } from '../src/sha256.ts';

const expected = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');
const actual = (bytes: Uint8Array) => Buffer.from(sha256(bytes)).toString('hex');

it('equals that of Node.js for every length around the borders of blocks', () => {
  // The length of the message takes the last 8 bytes of the last block, and a bit follows the message.
  for (let length = 0; length <= 3 * 64 + 1; length++) {
    const bytes = Uint8Array.from({ length }, (_, i) => (i * 31 + length) & 255);
    expect([length, actual(bytes)]).toEqual([length, expected(bytes)]);
  }
});

it('equals that of Node.js for any bytes, also where they are part of a larger buffer', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 1000 }), fc.nat(10), (bytes, from) => {
      const part = bytes.subarray(from);
      expect(actual(part)).toBe(expected(part));
    }),
  );
});
