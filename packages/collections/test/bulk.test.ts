// What works on many members at once, beside plain arrays: sorting, building trees, removing ranges, and lookups in order.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { BufferCell, Collections, releaseTrees, shareTrees, treeMemory } from '../src/index.ts';
import { indexesByKey } from '../src/index-order.ts';

const memberOf = (name: string, memberHash: number | null = null) => {
  const memberBytes = Buffer.from(name, 'latin1');
  return { memberBytes, memberStart: 0, memberEnd: name.length, memberHash };
};

it('sorts by numbers of any range, and keeps the order of equal ones', () => {
  const kinds = [
    fc.integer(),
    fc.nat(3),
    fc.constant(7),
    fc.double({ noNaN: true }),
    fc.constantFrom(0, -0, 5e-324, 1e-323),
    fc.constantFrom(-Infinity, 1, Infinity),
    fc.constantFrom(-1e308, 0, 1e308),
  ];
  const lists = fc.oneof(...kinds.map((kind) => fc.array(kind, { maxLength: 200, size: 'max' })));
  fc.assert(
    fc.property(lists, fc.nat(300), (keys, limit) => {
      const wanted = [...keys.keys()].sort((i, j) => keys[i] - keys[j] || 0);
      const order = indexesByKey(Float64Array.from(keys), keys.length, undefined, limit);
      expect([...order].slice(0, limit)).toEqual(wanted.slice(0, limit));
    }),
  );
});

it('tells gathered members apart that have the same hash', () => {
  const { gathered } = new Collections({ low: 1, high: 2 });
  const members = Array.from({ length: 300 }, (_, i) =>
    memberOf(i === 8 ? 'x'.repeat(70_000) : `${i}`, i % 3),
  );
  for (const [i, member] of members.entries()) {
    expect(gathered.find(member)).toBe(-1);
    gathered.add(member, i % 2 === 0 ? i : Number.NaN);
  }
  gathered.removeUnscored();
  expect(members.map((one) => gathered.find(one))).toEqual(
    members.map((_, i) => (i % 2 === 0 ? i / 2 : -1)),
  );
});

it.each([
  [0, 2000],
  [1, 1999],
  [0, 900],
  [700, 2000],
  [500, 1100],
  [800, 900],
])('builds a sorted set at once, and removes the positions from %d to %d', (start, end) => {
  const { gathered, sortedSets: sets, blocks } = new Collections({ low: 1, high: 2 });
  // Long names make two levels of branches, and some have blocks of their own.
  const rows = Array.from({ length: 2000 }, (_, i) => ({
    name: `${1e4 + i}`.padEnd(i % 50 === 0 ? 1500 : 300, '.'),
    score: i === 1000 ? -0 : Math.floor(i / 300) - 3,
  }));
  for (const { name, score } of [...rows].reverse()) gathered.add(memberOf(name), score);
  const [cell, copy] = [new BufferCell(), new BufferCell()];
  sets.createOf(cell, gathered);
  copy.show(cell.bytes.slice(), 0, cell.end);
  shareTrees(blocks, copy.bytes, 0);
  sets.removeRange(start, end);
  const found = () =>
    rows.map(({ name }) => sets.find(Buffer.from(name), 0, name.length) && [sets.score, sets.rank]);
  expect(sets.count).toBe(rows.length - (end - start));
  expect(found()).toEqual(
    rows.map(({ score }, i) => (i < start ? [score, i] : i >= end && [score, i - end + start])),
  );
  sets.open(copy);
  expect(found()).toEqual(rows.map(({ score }, i) => [score, i]));
  releaseTrees(blocks, copy.bytes, 0);
  while (blocks.reclaim(100) > 0);
  expect(blocks.arena.usedBytes).toBe(treeMemory(cell.bytes, 0));
});

it('adds the members of large sets in their order', () => {
  const { sets, setResult } = new Collections({ low: 1, high: 2 });
  const numbers = [...Array(6000).keys()];
  setResult.create(new BufferCell());
  for (const step of [2, 3]) {
    sets.create(new BufferCell());
    for (const i of numbers) if (i % step === 0) sets.addMemberOf(memberOf(`m${i}`));
    for (let more = sets.seek(0); more; more = sets.next()) setResult.addMemberOf(sets);
  }
  expect(setResult.count).toBe(4000);
  expect(numbers.filter((i) => setResult.has(Buffer.from(`m${i}`), 0, `m${i}`.length))).toEqual(
    numbers.filter((i) => i % 2 === 0 || i % 3 === 0),
  );
});
