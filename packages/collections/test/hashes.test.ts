// Hashes beside a Map: random changes in all forms, copies that must not change, and memory that is all freed.

import { seededRandom } from '@slotmesh/machine';
import { describe, expect, test } from 'vitest';
import { Collections, isLarge, releaseTrees, shareTrees, treeMemory } from '../src/index.ts';
import { rangesOf } from './support/ranges.ts';
import { TestCell } from './support/test-cell.ts';

const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const textOf = (bytes: Uint8Array, start: number, end: number): string =>
  Buffer.from(bytes.subarray(start, end)).toString();

/** A hash and its model. Each method does the same to both and compares the results. */
class Twin {
  readonly collections = new Collections({ low: 1, high: 2 });
  readonly cell = new TestCell(new Uint8Array(0));
  readonly model = new Map<string, string>();

  constructor() {
    this.collections.hashes.create(this.cell);
  }

  #find(field: string): boolean {
    const { hashes } = this.collections;
    const bytes = bytesOf(`<${field}>`);
    hashes.open(this.cell);
    const found = hashes.find(bytes, 1, bytes.length - 1);
    const value = this.model.get(field);
    expect(found).toBe(value !== undefined);
    if (found) {
      expect(textOf(hashes.valueBytes, hashes.valueStart, hashes.valueEnd) === value).toBe(true);
    }
    return found;
  }

  set(field: string, value: string): void {
    this.#find(field);
    const bytes = bytesOf(`<${value}>`);
    this.collections.hashes.put(bytes, 1, bytes.length - 1);
    this.model.set(field, value);
    expect(this.collections.hashes.count).toBe(this.model.size);
  }

  remove(field: string): void {
    if (!this.#find(field)) return;
    this.collections.hashes.remove();
    this.model.delete(field);
    expect(this.collections.hashes.count).toBe(this.model.size);
  }

  read(cell: TestCell = this.cell): Map<string, string> {
    const { hashes } = this.collections;
    hashes.open(cell);
    const fields = new Map<string, string>();
    for (let more = hashes.seek(0); more; more = hashes.next()) {
      const field = textOf(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      fields.set(field, textOf(hashes.valueBytes, hashes.valueStart, hashes.valueEnd));
    }
    expect(fields.size).toBe(hashes.count);
    return fields;
  }

  get isHashTable(): boolean {
    return isLarge(this.cell.bytes, this.cell.start);
  }
}

const VALUE_LENGTHS: Readonly<Record<string, (n: number) => number>> = {
  short: (n) => n % 12,
  'of up to 200 bytes': (n) => n % 200,
  'of all lengths': (n) => (n % 61 === 0 ? 6000 : n % 40),
};

describe('a hash', () => {
  for (const [kind, lengthOf] of Object.entries(VALUE_LENGTHS)) {
    test(`with values ${kind} holds what a Map holds, and copies do not change`, () => {
      for (const range of [8, 60, 900]) {
        const random = seededRandom(range);
        const twin = new Twin();
        const { blocks } = twin.collections;
        const copies: { cell: TestCell; fields: Map<string, string> }[] = [];
        for (let i = 0; i < range * 6; i++) {
          const n = random.below(range);
          const field = n % 3 === 0 ? String(n) : `field ${n}`;
          const growth = Math.floor(i / range) % 3 === 2 ? 1 : 4;
          if (random.below(5) < growth)
            twin.set(field, String(i).repeat(lengthOf(i)).slice(0, lengthOf(i)));
          else twin.remove(field);
          if (random.below(range * 2) > 0) continue;
          const { cell } = twin;
          shareTrees(blocks, cell.bytes, cell.start);
          const copy = new TestCell(cell.bytes.slice(cell.start, cell.end));
          copies.push({ cell: copy, fields: new Map(twin.model) });
        }
        expect(twin.read()).toEqual(twin.model);
        for (const { cell, fields } of copies) {
          expect(twin.read(cell)).toEqual(fields);
          releaseTrees(blocks, cell.bytes, cell.start);
        }
        const { bytes, start } = twin.cell;
        while (blocks.reclaim(100) > 0);
        expect(treeMemory(bytes, start)).toBe(blocks.arena.usedBytes);
        releaseTrees(blocks, bytes, start);
        while (blocks.reclaim(100) > 0);
        expect(blocks.arena.usedBytes).toBe(0);
      }
    });
  }

  test('of many fields at once is the one that gets them one after the other', () => {
    const random = seededRandom(7);
    const lengths = [0, 1, 1, 5, 12, 12, 12, 30, 64, 65, 300];
    for (let round = 0; round < 400; round++) {
      const [twin, other] = [new Twin(), new Twin()];
      const fieldCount = 1 + random.below(round % 20 === 0 ? 600 : 12);
      const longest = 1 + random.below(lengths.length);
      const texts: string[] = [];
      for (let i = 0; i < fieldCount; i++) {
        const number = random.below(fieldCount * 8);
        const value = String(number * 7919)
          .repeat(60)
          .slice(0, lengths[random.below(longest)]);
        texts.push(number % 9 === 0 ? '' : number % 2 === 0 ? String(number) : `f${number}`, value);
        twin.set(texts.at(-2)!, value);
      }
      const ranges = rangesOf(['HSET', ...texts]);
      const { hashes } = other.collections;
      expect(hashes.createOf(other.cell, ranges, 1, 1 + texts.length)).toBe(twin.model.size);
      expect(other.read()).toEqual(twin.model);
      // As in Valkey, the number of pairs decides, also if fields repeat.
      const hasManyPairs = fieldCount > other.collections.limits.hashMaxListpackEntries;
      expect(other.isHashTable).toBe(twin.isHashTable || hasManyPairs);
      // A field that comes twice may have changed its place.
      const [bytes, expected] = [other, twin].map(({ cell }) =>
        Buffer.from(cell.bytes.subarray(cell.start, cell.end)),
      );
      const isSmall = other.collections.blocks.arena.usedBytes === 0;
      if (isSmall && twin.model.size === fieldCount) expect(bytes.equals(expected)).toBe(true);
    }
  });

  test('has the encoding that Redis would give it', () => {
    const twin = new Twin();
    const { hashMaxListpackEntries } = twin.collections.limits;
    for (let i = 0; i < hashMaxListpackEntries; i++) twin.set(`f${i}`, 'x'.repeat(64));
    expect(twin.isHashTable).toBe(false);
    twin.set('f0', 'another');
    expect(twin.isHashTable).toBe(false);
    twin.set('one more', '');
    expect(twin.isHashTable).toBe(true);
    const other = new Twin();
    other.set('f', 'x'.repeat(65));
    expect(other.isHashTable).toBe(true);
    other.set('f', 'x');
    expect(other.isHashTable).toBe(true);
    // Three fields do not need a tree.
    expect(other.collections.blocks.arena.usedBytes).toBe(0);
  });

  test('is scanned completely while other fields come and go', () => {
    const twin = new Twin();
    const { hashes } = twin.collections;
    for (let i = 0; i < 2000; i++) twin.set(`stays ${i}`, '');
    const seen = new Set<string>();
    for (let position = 0, round = 0; position >= 0; round++) {
      for (let i = 0; i < 30; i++) twin.set(`round ${round} ${i}`, 'x');
      if (round > 2) for (let i = 0; i < 30; i++) twin.remove(`round ${round - 2} ${i}`);
      hashes.open(twin.cell);
      let more = hashes.seekScanPosition(position);
      for (let i = 0; i < 50 && more; i++, more = hashes.next()) {
        seen.add(textOf(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd));
      }
      position = more ? hashes.scanPosition : -1;
    }
    for (let i = 0; i < 2000; i++) expect(seen.has(`stays ${i}`)).toBe(true);
  });
});
