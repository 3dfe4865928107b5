// The WebAssembly kernels beside the plain loops that they stand in for, at the shortest length that uses them and at a long one.

import { kernelsFor, withoutKernels } from '@slotmesh/kernels';
import { Crc64, LzfCompressor, lzfDecompress } from '@slotmesh/rdb';
import { formatNs, interleave, ratio, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { xxh3 } from '../src/bytes/xxh3.ts';
import { countBitRange, findBit } from '../src/types/strings/bitmaps/bits.ts';
import { combineBitmaps } from '../src/types/strings/bitmaps/combine.ts';

const LENGTHS = [256, 100_000];
const BYTES_PER_ROUND = 1_000_000;

function loopsOver(length: number): Record<string, () => unknown> {
  const records = Array.from({ length: length / 10 }, (_, id) => ({
    id,
    name: `user${(id * 7919) % 10_007}`,
  }));
  const text = new TextEncoder().encode(JSON.stringify(records)).subarray(0, length);
  const [zeros, packed, out] = [1, 2, 3].map(() => new Uint8Array(length));
  const [target, ...sources] = [out, text, zeros].map((bytes) => ({
    bytes,
    start: 0,
    end: length,
  }));
  const crc = new Crc64();
  const compressor = new LzfCompressor();
  const packedEnd = compressor.compress(text, 0, length, packed, 0, length);
  return {
    BITCOUNT: () => countBitRange(text, 0, 0, 8 * length - 1),
    BITPOS: () => findBit(zeros, 0, 0, 8 * length - 1, 1),
    'BITOP AND': () => combineBitmaps('AND', sources, target),
    'CRC-64': () => crc.update(text),
    XXH3: () => xxh3(text, 0, length),
    'LZF, compress JSON': () => compressor.compress(text, 0, length, out, 0, length),
    'LZF, unpack it': () => lzfDecompress(packed, 0, packedEnd, out),
  };
}

export async function run({ quick }: { quick: boolean }): Promise<void> {
  if (kernelsFor(BYTES_PER_ROUND) === null) throw new Error('this runtime cannot run the kernels');
  const rows: TableRow[] = [];
  for (const bytes of LENGTHS) {
    const operations = quick ? 1 : Math.round(BYTES_PER_ROUND / bytes);
    for (const [loop, once] of Object.entries(loopsOver(bytes))) {
      const repeat = (): void => {
        for (let i = 0; i < operations; i++) once();
      };
      const cases = [
        { name: 'kernel', operations, run: repeat },
        { name: 'plain', operations, run: () => withoutKernels(repeat) },
      ];
      const results = await interleave({ quick, rounds: 21, cases });
      const [kernel, plain] = results.map(({ nsPerOperation }) => nsPerOperation);
      rows.push({
        loop,
        bytes,
        kernel: formatNs(kernel),
        plain: formatNs(plain),
        ratio: ratio(kernel, plain),
      });
    }
  }
  table(rows);
}
