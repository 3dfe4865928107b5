import { CommandError, type RdbPart } from '@slotmesh/extension';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { add, initialize, mayContain } from '../src/filter.ts';
import { FILTER } from '../src/filter-type.ts';
import { hashItem, probeOf } from '../src/item-hashes.ts';
import { isValidFilter } from '../src/validation.ts';
import { items } from './support/cases.ts';
import { PlainValue } from './support/plain-value.ts';

const ITEMS = items(1, 30);

function filterOf(added: readonly Uint8Array[]): PlainValue {
  const filter = new PlainValue();
  initialize(filter, { capacity: 2, errorRate: 0.01, expansion: 3, isNonScaling: false });
  for (const item of added) add(filter, item);
  return filter;
}

function saved(filter: PlainValue): RdbPart[] {
  return Array.from(FILTER.rdb!.save(filter), (part) =>
    typeof part === 'object' && 'chunks' in part!
      ? Buffer.concat([...part.chunks])
      : (part as RdbPart),
  );
}

function loaded(parts: readonly RdbPart[], version = 4): PlainValue {
  const filter = new PlainValue();
  for (const piece of FILTER.rdb!.load(parts, filter, version) ?? []) {
    filter.splice(filter.length, filter.length, piece!);
  }
  return filter;
}

it('keeps the stored bytes of version 1', () => {
  const { bytes } = filterOf(['a', 'b', 'c'].map((text) => Buffer.from(text)));
  const ends = [1, 9, 17, 70, 86, bytes.length];
  const sections = ends.map((end, i) => bytes.toString('hex', ends[i - 1] ?? 0, end));
  expect(sections).toMatchInlineSnapshot(`
    [
      "01",
      "0500000003000000",
      "0244208c10520921",
      "0800000000000000400000000000000002000000000000007b14ae47e17a743fe9862fb2350e264008000000020000000000000000",
      "10000002004001002800000500800000",
      "1000000000000000800000000000000001000000000000007b14ae47e17a643f4af7d49edef0284009000000060000000000000000",
    ]
  `);
});

it('loads the versions before 4, which lack some parts', () => {
  const bitmap = new Uint8Array(32).fill(5);
  const layer = (...sizes: bigint[]) => [26n, 0.01, 7n, 9.585, ...sizes, bitmap, 3n];
  const current = (options: bigint, ...sizes: bigint[]) =>
    loaded([3n, 1n, options, 2n, ...layer(...sizes)]).bytes;
  expect(loaded([3n, 1n, ...layer()], 0).bytes).toEqual(current(0n, 249n, 0n));
  expect(loaded([3n, 1n, ...layer(0n, 8n)], 1).bytes).toEqual(current(0n, 256n, 8n));
  for (const version of [2, 3]) {
    expect(loaded([3n, 1n, 4n, ...layer(256n, 8n)], version).bytes).toEqual(current(4n, 256n, 8n));
  }
  expect(() => loaded(saved(filterOf([])), 5)).toThrow('unknown version 5');
});

it('computes the probes as with integers of 64 bits, also in the largest layer', () => {
  const factor = 0xc6a4a7935bd1e995n;
  const times = (n: bigint) => BigInt.asUintN(64, n * factor);
  const mix = (n: bigint) => n ^ (n >> 47n);
  const murmur = (item: Uint8Array, seed: bigint) => {
    const padded = Buffer.concat([item], item.length + 8);
    let hash = seed ^ times(BigInt(item.length));
    for (let at = 0; at < item.length; at += 8) {
      const word = padded.readBigUInt64LE(at);
      hash = times(hash ^ (at + 8 <= item.length ? times(mix(times(word))) : word));
    }
    return mix(times(mix(hash)));
  };
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 40, size: 'max' }),
      fc.nat(1074),
      fc.integer({ min: 1, max: 2 ** 34 }),
      (item, i, bits) => {
        const first = murmur(item, factor);
        const sum = BigInt.asUintN(64, first + BigInt(i) * murmur(item, first));
        hashItem(item, true);
        return probeOf(i, bits) === Number(sum % BigInt(bits));
      },
    ),
    { numRuns: 2000 },
  );
});

it('refuses damaged parts, or loads a filter that works and can be loaded again', () => {
  const original = saved(filterOf(ITEMS.slice(0, 5)));
  const part = fc.oneof(
    fc.bigInt(0n, 70n),
    fc.nat(64).map((bits) => 2n ** BigInt(bits) - 1n),
    fc.double(),
    fc.uint8Array({ maxLength: 16 }),
  );
  const edit = fc.tuple(fc.nat(original.length), fc.option(part));
  const outcomes = new Set<string>();
  fc.assert(
    fc.property(
      fc.array(edit, { minLength: 1, maxLength: 2 }),
      fc.option(fc.nat(5), { freq: 2 }),
      (edits, version) => {
        const parts = [...original];
        for (const [at, other] of edits) parts.splice(at, 1, ...(other === null ? [] : [other]));
        let filter: PlainValue;
        try {
          filter = loaded(parts, version ?? 4);
          const taken = ITEMS.filter((item) => add(filter, item) !== null);
          expect(taken.every((item) => mayContain(filter, item))).toBe(true);
        } catch (error) {
          if (!(error instanceof CommandError)) throw error;
          outcomes.add('refused');
          return;
        }
        outcomes.add('loaded');
        expect(isValidFilter(filter)).toBe(true);
        expect(loaded(saved(filter)).bytes).toEqual(filter.bytes);
      },
    ),
    { numRuns: 3000 },
  );
  expect(outcomes.size).toBe(2);
});
