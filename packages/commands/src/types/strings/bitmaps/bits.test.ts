// Bits of ranges, compared with the plainest way to count, find and combine them, at every alignment and in both kinds of
// memory that values lie in.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { combineBits, countBitRange, findBit, invertBits } from './bits.ts';

/** Longer than what is copied at a time. */
const LONG = 40_000;

/** A value somewhere in memory, with other bytes around it. */
const value = fc
  .record({
    bytes: fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 100 }),
      // A row of equal bytes with a few others in it: what BITPOS has to skip.
      fc
        .record({
          length: fc.integer({ min: 1, max: LONG }),
          fill: fc.constantFrom(0, 0xff),
          others: fc.array(fc.tuple(fc.nat(LONG), fc.nat(255)), { maxLength: 3 }),
        })
        .map(({ length, fill, others }) => {
          const bytes = new Uint8Array(length).fill(fill);
          for (const [at, byte] of others) if (at < length) bytes[at] = byte;
          return bytes;
        }),
    ),
    start: fc.nat(9),
    shared: fc.boolean(),
  })
  .map(({ bytes, start, shared }) => {
    const size = start + bytes.length + 9;
    const memory = new Uint8Array(shared ? new SharedArrayBuffer(size) : new ArrayBuffer(size));
    memory.fill(0x5a);
    memory.set(bytes, start);
    return { bytes, memory, start };
  });

const bitAt = (bytes: Uint8Array, at: number): number => (bytes[at >> 3] >> (7 - (at & 7))) & 1;

test('a range of bits is counted, and its first 0 and 1 found', () => {
  fc.assert(
    fc.property(value, fc.nat(), fc.nat(), ({ bytes, memory, start }, a, b) => {
      const bits = bytes.length * 8;
      const first = Math.min(a % bits, b % bits);
      const last = Math.max(a % bits, b % bits);
      let count = 0;
      const found = [-1, -1];
      for (let at = last; at >= first; at--) {
        const bit = bitAt(bytes, at);
        count += bit;
        found[bit] = at;
      }
      expect(countBitRange(memory, start, first, last)).toBe(count);
      expect(findBit(memory, start, first, last, 0)).toBe(found[0]);
      expect(findBit(memory, start, first, last, 1)).toBe(found[1]);
    }),
    { numRuns: 60 },
  );
});

test('values are combined and inverted', () => {
  fc.assert(
    fc.property(value, value, (one, other) => {
      const length = Math.min(one.bytes.length, other.bytes.length);
      const expected = {
        AND: (a: number, b: number) => a & b,
        OR: (a: number, b: number) => a | b,
        XOR: (a: number, b: number) => a ^ b,
      };
      for (const operation of ['AND', 'OR', 'XOR'] as const) {
        const target = one.bytes.slice();
        combineBits(operation, target, other.memory, other.start, length);
        const right = one.bytes.map((byte, i) =>
          i < length ? expected[operation](byte, other.bytes[i]) : byte,
        );
        expect(Buffer.compare(target, right)).toBe(0);
      }
      const inverted = one.bytes.slice();
      invertBits(inverted);
      expect(
        Buffer.compare(
          inverted,
          one.bytes.map((byte) => ~byte),
        ),
      ).toBe(0);
    }),
    { numRuns: 30 },
  );
});
