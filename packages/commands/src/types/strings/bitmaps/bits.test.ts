// Bits of ranges, compared with the plainest way to count, find and combine them, at every alignment and in both kinds of
// memory that values lie in.

import { kernelsFor, withoutKernels } from '@slotmesh/kernels';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { countBitRange, findBit } from './bits.ts';
import { combineBitmaps, type Operation } from './combine.ts';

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

/** Checks the kernels, and the plain loops. */
function bothWays(check: () => void): void {
  expect(kernelsFor(2 ** 20)).not.toBeNull();
  check();
  withoutKernels(check);
}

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
      bothWays(() => {
        expect(countBitRange(memory, start, first, last)).toBe(count);
        expect(findBit(memory, start, first, last, 0)).toBe(found[0]);
        expect(findBit(memory, start, first, last, 1)).toBe(found[1]);
      });
    }),
    { numRuns: 60 },
  );
});

const OPERATIONS: Record<Operation, (a: number, b: number, c: number) => number> = {
  AND: (a, b, c) => a & b & c,
  OR: (a, b, c) => a | b | c,
  XOR: (a, b, c) => a ^ b ^ c,
  NOT: (a) => ~a,
  DIFF: (a, b, c) => a & ~(b | c),
  DIFF1: (a, b, c) => ~a & (b | c),
  ANDOR: (a, b, c) => a & (b | c),
  ONE: (a, b, c) => (a ^ b ^ c) & ~(a & b & c),
};

test.each(Object.keys(OPERATIONS) as Operation[])(
  '%s combines values of any lengths',
  (operation) => {
    fc.assert(
      fc.property(value, value, value, (a, b, c) => {
        const used = operation === 'NOT' ? [a] : [a, b, c];
        const sources = used.map(({ bytes, memory, start }) => ({
          bytes: memory,
          start,
          end: start + bytes.length,
        }));
        const length = Math.max(...used.map(({ bytes }) => bytes.length));
        const right = new Uint8Array(length + 6);
        for (let i = 0; i < length; i++)
          right[3 + i] = OPERATIONS[operation](a.bytes[i], b.bytes[i], c.bytes[i]);
        bothWays(() => {
          const bytes = new Uint8Array(length + 6).fill(0x5a, 3, -3);
          combineBitmaps(operation, sources, { bytes, start: 3, end: 3 + length });
          expect(Buffer.compare(bytes, right)).toBe(0);
        });
      }),
      { numRuns: 30 },
    );
  },
);
