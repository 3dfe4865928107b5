// Sorted sets beside a sorted array: random changes in both forms, copies that must not change, and memory that is all freed.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { textOf } from '../../../scripts/testing/bytes.ts';
import { BufferCell, Collections, releaseTrees, shareTrees } from '../src/index.ts';
import type { SortedSets } from '../src/sorted-sets/sorted-sets.ts';
import { TestCell } from './support/test-cell.ts';

type Row = readonly [member: string, score: number];

const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

function compareRows([member, score]: Row, [otherMember, otherScore]: Row): number {
  return score - otherScore || (member < otherMember ? -1 : member > otherMember ? 1 : 0);
}

function shownRow(sets: SortedSets): Row {
  return [textOf(sets.memberBytes, sets.memberStart, sets.memberEnd), sets.score];
}

/** All members, read in both directions. */
function rowsOf(sets: SortedSets): Row[] {
  const rows: Row[] = [];
  for (let more = sets.seek(0); more; more = sets.next()) rows.push(shownRow(sets));
  const backwards: Row[] = [];
  for (let more = sets.seek(sets.count - 1); more; more = sets.previous())
    backwards.push(shownRow(sets));
  expect(backwards.reverse()).toEqual(rows);
  expect(sets.count).toBe(rows.length);
  return rows;
}

/** All members in the order of a scan, which begins anew before each of them. */
function scannedRows(sets: SortedSets): Row[] {
  const rows: Row[] = [];
  let position = 0;
  while (sets.seekScanPosition(position)) {
    position = sets.scanPosition;
    let more = true;
    for (; more && sets.scanPosition === position; more = sets.next()) rows.push(shownRow(sets));
    if (!more) break;
    position = sets.scanPosition;
  }
  return rows.sort(compareRows);
}

const score = fc.oneof(
  fc.constantFrom(0, -0, 1, -1, 0.1, 1e17, 2 ** 53 + 2, -(2 ** 60), 5e-324, -5e-324, 1.5e300),
  fc.constantFrom(Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.MAX_VALUE),
  fc.integer({ min: -300, max: 300 }),
  fc.double({ noNaN: true }),
);
const member = fc.oneof(
  { weight: 6, arbitrary: fc.nat(60).map(String) },
  { weight: 3, arbitrary: fc.nat(200).map((i) => `member ${i}`) },
  { weight: 1, arbitrary: fc.nat(3).map((i) => 'x'.repeat(60 + 600 * i)) },
  { weight: 1, arbitrary: fc.constantFrom('', '\0', '\xff', '\xff\x80', '-0', '007') },
);
const change = fc.oneof(
  {
    weight: 20,
    arbitrary: fc.record({ kind: fc.constant('set' as const), member, score }),
  },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('remove' as const), member }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('cut' as const), from: fc.nat(200), size: fc.nat(9) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('copy' as const) }) },
);

test.each([0, 10, 128])('hold what a sorted array holds, with a limit of %d members', (limit) => {
  const changes = fc.array(change, { maxLength: 300, size: 'max' });
  const property = fc.property(
    changes,
    fc.array(score),
    fc.array(member),
    (list, scores, names) => {
      const collections = new Collections({ low: 1, high: 2 });
      collections.limits.zsetMaxListpackEntries = limit;
      const { blocks, sortedSets: sets } = collections;
      sets.keepsNegativeZero = true;
      const cell = new TestCell(new Uint8Array(0));
      sets.create(cell);
      let rows: Row[] = [];
      const copies: { value: Uint8Array; rows: Row[] }[] = [];
      for (const step of list) {
        if (step.kind === 'copy') {
          const value = cell.bytes.slice(cell.start, cell.end);
          shareTrees(blocks, value, 0);
          copies.push({ value, rows });
          continue;
        }
        if (step.kind === 'cut') {
          const end = Math.min(step.from + step.size, rows.length);
          sets.removeRange(step.from, end);
          rows = rows.filter((_, i) => i < step.from || i >= end);
          continue;
        }
        const name = bytesOf(step.member);
        const at = rows.findIndex(([other]) => other === step.member);
        expect(sets.find(name, 0, name.length)).toBe(at >= 0);
        if (at >= 0) expect([sets.score, sets.rank]).toEqual([rows[at][1], at]);
        if (step.kind === 'remove') {
          if (at >= 0) sets.remove();
        } else sets.set(step.score);
        rows = rows.filter((_, i) => i !== at);
        if (step.kind === 'set')
          rows = [...rows, [step.member, step.score] as const].sort(compareRows);
      }
      expect(rowsOf(sets)).toEqual(rows);
      expect(scannedRows(sets)).toEqual(rows);
      for (const wanted of scores) {
        expect(sets.countBelow(wanted, false)).toBe(
          rows.filter(([, other]) => other < wanted).length,
        );
        expect(sets.countBelow(wanted, true)).toBe(
          rows.filter(([, other]) => other <= wanted).length,
        );
      }
      const reader = new BufferCell();
      for (const { value, rows: old } of copies) {
        reader.show(value, 0, value.length);
        sets.open(reader);
        expect(rowsOf(sets)).toEqual(old);
        releaseTrees(blocks, value, 0);
      }
      sets.open(cell);
      for (const [name] of rows) {
        sets.find(bytesOf(name), 0, name.length);
        sets.set(0);
      }
      const sorted = rows.map(([name]) => name).sort();
      expect(rowsOf(sets).map(([name]) => name)).toEqual(sorted);
      for (const name of names) {
        const bytes = bytesOf(name);
        const before = sorted.filter((other) => other < name).length;
        expect(sets.countBefore(bytes, 0, bytes.length, false)).toBe(before);
        const isThere = sorted.includes(name) ? 1 : 0;
        expect(sets.countBefore(bytes, 0, bytes.length, true)).toBe(before + isThere);
      }
      releaseTrees(blocks, cell.bytes, cell.start);
      while (blocks.reclaim(100) > 0);
      expect(blocks.arena.usedBytes).toBe(0);
    },
  );
  fc.assert(property, { numRuns: 60 });
});
