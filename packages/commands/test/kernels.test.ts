// Each kernel gives the same result as the plain loop that it stands in for. bits.test.ts does this for bitmaps.

import { kernelsFor, withoutKernels } from '@slotmesh/kernels';
import { Crc64, LzfCompressor } from '@slotmesh/rdb';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { crc32 } from '../../aof/src/crc32.ts';
import {
  countRegisters,
  raiseToDense,
  writeRegisters,
} from '../../collections/src/hyperloglog/registers.ts';
import { unpackTokens, wholeTokensEnd } from '../../rdb/src/lzf.ts';
import { xxh3 } from '../src/bytes/xxh3.ts';

const MIB = 2 ** 20;

/** Random bytes below `alphabet`, with repetitions of up to `repeated` bytes at all distances. */
function bytesOf(length: number, seed: number, alphabet: number, repeated: number): Uint8Array {
  let state = seed;
  const below = (limit: number) => {
    state = Math.imul(state, 1664525) + 1013904223;
    return (state >>> 12) % limit;
  };
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; ) {
    for (let left = 1 + below(70); left > 0; left--) bytes[at++] = below(alphabet);
    const distance = [1 + below(20), 1 + below(at), 8191 + below(3)][below(3)];
    for (let left = below(repeated + 1); left > 0; left--, at++)
      bytes[at] = bytes[Math.max(0, at - distance)];
  }
  return bytes;
}

const bytesWith = (length: fc.Arbitrary<number>) =>
  fc
    .tuple(length, fc.integer(), fc.constantFrom(1, 2, 10, 256), fc.constantFrom(0, 5, 30, 600))
    .map((shape) => bytesOf(...shape));

/** Also lengths around whole blocks and chunks. */
const input = bytesWith(
  fc.oneof(
    fc.integer({ min: 260, max: 600 }),
    fc.integer({ min: 260, max: 40_000 }),
    fc.tuple(fc.constantFrom(1024, 16_384, 32_768), fc.nat(4)).map(([whole, more]) => whole + more),
  ),
);

function sameBothWays<Result>(run: () => Result): Result {
  expect(kernelsFor(MIB)).not.toBeNull();
  const result = run();
  expect(result).toEqual(withoutKernels(run));
  return result;
}

function compressed(bytes: Uint8Array, start: number, room: number): Uint8Array {
  const to = new Uint8Array(room + 3);
  return to.subarray(3, new LzfCompressor().compress(bytes, start, bytes.length, to, 3, to.length));
}

/** In two pieces, as a file arrives. Null for damage. */
function unpacked(packed: Uint8Array, length: number, cut: number): Uint8Array | null {
  const to = new Uint8Array(length + 3);
  const middle = wholeTokensEnd(packed.subarray(0, cut));
  const at = unpackTokens(packed, 0, middle, to, 3, 3, to.length);
  const end = at < 0 ? at : unpackTokens(packed, middle, packed.length, to, 3, at, to.length);
  return end < 0 ? null : to.subarray(3, end);
}

test('checksums', () => {
  fc.assert(
    fc.property(input, fc.nat(3), fc.nat(), (bytes, start, previous) => {
      sameBothWays(() => {
        const crc = new Crc64();
        crc.update(bytes, 0, start);
        crc.update(bytes, start, bytes.length - 1);
        return [
          crc.high,
          crc.low,
          crc32(previous, bytes.subarray(start)),
          xxh3(bytes, start, bytes.length - 1),
        ];
      });
    }),
  );
});

test('LZF makes the same bytes, and gives up at the same limit', () => {
  fc.assert(
    fc.property(input, fc.nat(3), fc.nat(5), fc.nat(), (bytes, start, spare, cut) => {
      const packed = sameBothWays(() => compressed(bytes, start, 2 * bytes.length));
      sameBothWays(() => compressed(bytes, start, packed.length + spare));
      expect(unpacked(packed, bytes.length - start, cut % packed.length)).toEqual(
        bytes.subarray(start),
      );
    }),
    { numRuns: 300 },
  );
});

test.each([MIB, MIB + 1])('LZF takes %i bytes that do not shrink', (length) => {
  const bytes = bytesOf(length, 1, 256, 0);
  const packed = sameBothWays(() => compressed(bytes, 0, 2 * length));
  expect(unpacked(packed, length, 100_000)).toEqual(bytes);
});

test('damaged LZF has the same outcome', () => {
  fc.assert(
    fc.property(input, fc.nat(), fc.nat(255), fc.nat(2), (bytes, at, byte, missing) => {
      const packed = compressed(bytes, 0, 2 * bytes.length);
      packed[at % packed.length] = byte;
      sameBothWays(() =>
        unpacked(packed.subarray(0, packed.length - missing), bytes.length, at % 500),
      );
    }),
    { numRuns: 300 },
  );
});

test('the registers of HyperLogLogs', () => {
  const dense = bytesWith(fc.constant(12_300));
  fc.assert(
    fc.property(dense, dense, fc.nat(9), (one, other, start) => {
      sameBothWays(() => {
        const [registers, packed, counts] = [
          new Uint8Array(16_384),
          one.slice(),
          new Int32Array(64),
        ];
        raiseToDense(registers, one, start);
        raiseToDense(registers, other, start);
        writeRegisters(packed, start, registers);
        countRegisters(registers, counts);
        return { registers, packed, counts };
      });
    }),
    { numRuns: 30 },
  );
});

test('a comparison sees one different byte, but only inside its range', () => {
  fc.assert(
    fc.property(input, fc.nat(), (bytes, place) => {
      const at = 1 + (place % (bytes.length - 1));
      const others = bytes.slice(1);
      others[at - 1] ^= 1;
      const same = (end: number) => kernelsFor(MIB)?.sameBytes(others, 0, bytes, 1, end);
      expect([at, at + 1, bytes.length].map(same)).toEqual([true, false, false]);
    }),
  );
});
