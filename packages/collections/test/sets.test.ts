// Sets beside JavaScript's own: random changes in all forms, copies that must not change, and memory that is all freed.

import { seededRandom } from '@slotmesh/machine';
import { describe, expect, test } from 'vitest';
import { Collections, isLarge, releaseTrees, shareTrees, treeMemory } from '../src/index.ts';
import { TestCell } from './support/test-cell.ts';

const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));

/** A set and its model. Each method does the same to both and compares the results. */
class Twin {
  readonly collections = new Collections({ low: 1, high: 2 });
  readonly cell = new TestCell(new Uint8Array(0));
  readonly model = new Set<string>();

  constructor() {
    this.collections.sets.create(this.cell);
  }

  add(member: string): void {
    const { sets } = this.collections;
    const bytes = bytesOf(`<${member}>`);
    sets.open(this.cell);
    expect(sets.has(bytes, 1, bytes.length - 1)).toBe(this.model.has(member));
    expect(sets.add(bytes, 1, bytes.length - 1)).toBe(!this.model.has(member));
    this.model.add(member);
    expect(sets.count).toBe(this.model.size);
  }

  remove(member: string): void {
    const { sets } = this.collections;
    const bytes = bytesOf(member);
    sets.open(this.cell);
    expect(sets.remove(bytes, 0, bytes.length)).toBe(this.model.delete(member));
    expect(sets.count).toBe(this.model.size);
  }

  /** Removes the member at a position. */
  take(index: number): void {
    const { sets } = this.collections;
    sets.open(this.cell);
    expect(sets.seek(index)).toBe(index < this.model.size);
    if (index >= this.model.size) return;
    expect(this.model.delete(this.#member)).toBe(true);
    sets.removeCurrent();
  }

  get #member(): string {
    const { memberBytes, memberStart, memberEnd } = this.collections.sets;
    return Buffer.from(memberBytes.subarray(memberStart, memberEnd)).toString();
  }

  read(cell: TestCell = this.cell): string[] {
    const { sets } = this.collections;
    sets.open(cell);
    const members: string[] = [];
    for (let more = sets.seek(0); more; more = sets.next()) members.push(this.#member);
    expect(members).toHaveLength(sets.count);
    return members.sort();
  }
}

const MEMBERS: Readonly<Record<string, (n: number) => string>> = {
  'small integers': (n) => String(n - 100),
  'integers of all sizes': (n) => String((BigInt(n - 400) * 2n ** BigInt(n % 51)) >> 3n),
  texts: (n) => `member ${n}`,
  'texts and integers': (n) => (n % 7 === 0 ? `m${n}` : String(n)),
  'texts of all lengths': (n) => `${n}${'x'.repeat(n % 97 === 0 ? 5000 : n % 90)}`,
};

describe('a set', () => {
  for (const [kind, memberOf] of Object.entries(MEMBERS)) {
    test(`of ${kind} holds what a Set holds, and copies do not change`, () => {
      for (const range of [20, 60, 900]) {
        const random = seededRandom(range);
        const twin = new Twin();
        const { blocks } = twin.collections;
        const copies: { cell: TestCell; members: string[] }[] = [];
        for (let i = 0; i < range * 6; i++) {
          const growth = Math.floor(i / range) % 3 === 2 ? 1 : 4;
          if (random.below(5) < growth) twin.add(memberOf(random.below(range)));
          else if (random.below(2) === 0) twin.remove(memberOf(random.below(range)));
          else twin.take(random.below(twin.model.size + 1));
          if (random.below(range * 2) > 0) continue;
          const { cell } = twin;
          shareTrees(blocks, cell.bytes, cell.start);
          const copy = new TestCell(cell.bytes.slice(cell.start, cell.end));
          copies.push({ cell: copy, members: [...twin.model].sort() });
        }
        expect(twin.read()).toEqual([...twin.model].sort());
        for (const { cell, members } of copies) {
          expect(twin.read(cell)).toEqual(members);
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

  test('has the encoding that Valkey would give it', () => {
    const twin = new Twin();
    const isHashTable = (): boolean => isLarge(twin.cell.bytes, twin.cell.start);
    for (let i = 0; i < 512; i++) twin.add(String(i));
    expect(isHashTable()).toBe(false);
    twin.add('512');
    expect(isHashTable()).toBe(true);
    const other = new Twin();
    other.add('1');
    other.add('a');
    expect(isLarge(other.cell.bytes, other.cell.start)).toBe(false);
    other.add('x'.repeat(65));
    other.remove('x'.repeat(65));
    expect(isLarge(other.cell.bytes, other.cell.start)).toBe(true);
  });

  test('is scanned completely while other members come and go', () => {
    const twin = new Twin();
    const { sets } = twin.collections;
    for (let i = 0; i < 2000; i++) twin.add(`stays ${i}`);
    const seen = new Set<string>();
    for (let position = 0, round = 0; position >= 0; round++) {
      for (let i = 0; i < 30; i++) twin.add(`round ${round} ${i}`);
      if (round > 2) for (let i = 0; i < 30; i++) twin.remove(`round ${round - 2} ${i}`);
      sets.open(twin.cell);
      let more = sets.seekScanPosition(position);
      for (let i = 0; i < 50 && more; i++, more = sets.next()) {
        const { memberBytes, memberStart, memberEnd } = sets;
        seen.add(Buffer.from(memberBytes.subarray(memberStart, memberEnd)).toString());
      }
      position = more ? sets.scanPosition : -1;
    }
    for (let i = 0; i < 2000; i++) expect(seen.has(`stays ${i}`)).toBe(true);
  });
});
