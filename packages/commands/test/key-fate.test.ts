// Each combination of the facts is in exactly one row of the table, so the order of the rows does not matter.

import { expect, test } from 'vitest';
import { decideKeys, type KeyFacts, type KeyFate } from '../src/migration/key-fate.ts';

const VALUES: { readonly [Name in keyof KeyFacts]: readonly KeyFacts[Name][] } = {
  role: ['primary', 'replica'],
  move: ['none', 'keyByKey', 'arriving', 'inherited', 'leaving'],
  owner: ['self', 'other', 'none'],
  record: ['off', 'keeps', 'lacks'],
  origin: ['shard', 'released', 'operator', 'formerShard'],
  copy: ['none', 'asked', 'confirmed'],
};
const NAMES = Object.keys(VALUES) as (keyof KeyFacts)[];

/** `*` is any value, and `!` all values but those after it. The last column has one fate, or one for each value of `copy`. */
const TABLE = `
  *        leaving           *      *      *                  save,keep,delete
  *        arriving          *      *      *                  hide
  replica  inherited         *      *      *                  hide
  replica  none,keyByKey     *      *      *                  keep
  primary  !leaving,arriving self   keeps  *                  serve
  primary  !leaving,arriving self   !keeps !formerShard       serve
  primary  !leaving,arriving self   !keeps formerShard        save,keep,delete
  primary  inherited         !self  keeps  *                  hide
  primary  none,keyByKey     !self  keeps  *                  keep
  primary  !leaving,arriving !self  !keeps operator           keep
  primary  none,inherited    other  off    released           save,keep,keep
  primary  !leaving,arriving none   off    !operator          keep
  primary  keyByKey          other  off    !operator          keep
  primary  none,inherited    other  off    shard,formerShard  save,keep,delete
  primary  keyByKey          !self  lacks  !operator          keep
  primary  none,inherited    !self  lacks  !operator          save,keep,delete
`;
const ROWS = TABLE.trim()
  .split('\n')
  .map((line) => line.trim().split(/ +/));

const COMBINATIONS = NAMES.reduce<object[]>(
  (all, name) => all.flatMap((facts) => VALUES[name].map((value) => ({ ...facts, [name]: value }))),
  [{}],
) as KeyFacts[];

function fits(cell: string, value: string): boolean {
  return cell === '*' || cell.replace('!', '').split(',').includes(value) !== cell.startsWith('!');
}

function fatesInTable(facts: KeyFacts): string[] {
  const rows = ROWS.filter((row) =>
    row.slice(0, -1).every((cell, i) => fits(cell, facts[NAMES[i]])),
  );
  return rows.map((row) => {
    const fates = row[row.length - 1].split(',');
    return fates[fates.length === 1 ? 0 : VALUES.copy.indexOf(facts.copy)];
  });
}

const withFate = (...fates: KeyFate[]) =>
  COMBINATIONS.filter((facts) => fates.includes(decideKeys(facts)));

test('every combination has the fate of its one row', () => {
  expect(COMBINATIONS).toHaveLength(1080);
  for (const facts of COMBINATIONS)
    expect([decideKeys(facts)], JSON.stringify(facts)).toEqual(fatesInTable(facts));
});

test('no key is deleted without a confirmed copy', () => {
  expect(new Set(withFate('delete').map(({ copy }) => copy))).toEqual(new Set(['confirmed']));
});

test('a replica, and a node whose record keeps the slot, give no further key up', () => {
  const givenUp = withFate('save', 'delete').filter(({ move }) => move !== 'leaving');
  expect(new Set(givenUp.map(({ role, record }) => `${role} ${record}`))).toEqual(
    new Set(['primary off', 'primary lacks']),
  );
});
