import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findMutant, MUTANTS } from '../mutants/index.ts';
import type { Mutant } from '../mutants/mutant.ts';
import { DURABLE_INVARIANTS } from '../src/durable-writes/invariants.ts';
import { EXCUSED_RULES, Tally } from '../src/history/exemptions.ts';
import { JUDGES } from '../src/judges.ts';
import { REGISTRY } from '../src/registry.ts';
import { EXEMPTIONS } from './support/exemptions.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
const findersOf = (mutant: Mutant) => mutant.foundBy ?? [];
const ROWS = EXEMPTIONS.map((row) => [row.name, row] as const);
const CHECKS = readdirSync(new URL('../src', import.meta.url), {
  recursive: true,
  encoding: 'utf8',
})
  .filter((path) => path.endsWith('.ts') && !path.endsWith('exemptions.ts'))
  .map((path) => read(`../src/${path}`));

test('each exemption has one row in the docs', () => {
  expect(ROWS.map(([name]) => name).sort()).toEqual(Object.keys(EXCUSED_RULES).sort());
});

test.each(ROWS)('%s has a scope, an end, and a mutant that one of its rules finds', (_, row) => {
  expect(row.scope).not.toBe('');
  expect(row.end).not.toBe('');
  for (const name of row.mutants) {
    expect(findersOf(findMutant(name)).filter((id) => row.rules.includes(id))).not.toEqual([]);
  }
});

test.each(ROWS)('%s is used by a check', (name, { rules }) => {
  if (name.startsWith('beyond-')) {
    const assuming = [...REGISTRY.invariants, ...DURABLE_INVARIANTS].filter(({ assumes }) => {
      return assumes?.some((assumption) => name === `beyond-${assumption}`);
    });
    expect(assuming.map(({ id }) => id).sort()).toEqual(rules.toSorted());
  } else expect(CHECKS.some((text) => text.includes(`'${name}'`))).toBe(true);
});

test('an exemption is counted, and excuses no other rules than its own', () => {
  const tally = new Tally();
  tally.excuse('C5', 'forced-failover');
  tally.excuse('C5', 'forced-failover');
  expect(() => tally.excuse('C3', 'forced-failover')).toThrow('does not excuse C3');
  expect([...tally.excused]).toEqual([['C5 forced-failover', 2]]);
});

test('each rule of a judge finds a mutant', () => {
  const finders = new Set(MUTANTS.flatMap(findersOf));
  const rules = Object.values(JUDGES).flatMap((judge) => Object.keys(judge.rules));
  expect(rules.filter((rule) => !finders.has(rule))).toEqual([]);
});

test('the manual lists exactly the losses that the judges permit', () => {
  const [, section] = read('../../../docs/risks.md').split('## Which writes can be lost');
  const listed = [...section.split('\n## ')[0].matchAll(/^- `(.+?)`: /gm)].map((row) => row[1]);
  const permitted = ROWS.filter(([, { isLoss }]) => isLoss).map(([name]) => name);
  expect(listed.sort()).toEqual(permitted.sort());
});

test('no two rules share an id, and with it their counts', () => {
  const ids = [...REGISTRY.invariants, ...DURABLE_INVARIANTS].map(({ id }) => id);
  ids.push(...Object.values(JUDGES).flatMap((judge) => Object.keys(judge.rules)));
  expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([]);
});
