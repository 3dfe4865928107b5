import { expect, it } from 'vitest';
import { BaseAges } from '../../src/persistence/aof/base-ages.ts';

const [HOUR, DAY] = [3_600_000, 86_400_000];
const [START, YEAR] = [20_000 * DAY, 365 * DAY];

/** A process that finds bases of these ages, the newest first. `agesAt` gives hours. */
function started(agesMs: number[], wrongMs = 0) {
  const clock = { nowMs: 0, wrongMs };
  const names = agesMs.map((_, i) => `old ${i}`);
  const dates = new Map(names.map((name, i) => [name, START - agesMs[i]]));
  const ages = new BaseAges({
    wallMs: () => START + clock.nowMs + clock.wrongMs,
    monotonicMs: () => clock.nowMs,
  });
  const agesAt = (hours: number, wrongMs = 0): number[] => {
    Object.assign(clock, { nowMs: hours * HOUR, wrongMs });
    return ages.of(names, () => dates, DAY).map((ms) => ms / HOUR);
  };
  agesAt(0, wrongMs);
  return { names, agesAt };
}

it('the dates of the files count from an hour after the start', () => {
  const { agesAt } = started([HOUR, 2 * DAY]);
  expect([agesAt(0.5), agesAt(1), agesAt(2)]).toEqual([
    [0.5, 0.5],
    [2, 49],
    [3, 50],
  ]);
});

it.each([1000, YEAR, -YEAR])('a later jump of %i ms changes no age', (wrongMs) => {
  const { names, agesAt } = started([HOUR]);
  agesAt(1);
  names.unshift('new');
  expect([agesAt(2, wrongMs), agesAt(3), agesAt(26, wrongMs)]).toEqual([
    [0, 3],
    [1, 4],
    [24, 27],
  ]);
});

it('a clock that is ahead at the start, or an hour later, makes no base older', () => {
  expect(started([HOUR], YEAR).agesAt(1)).toEqual([2]);
  expect(started([HOUR]).agesAt(1, YEAR)).toEqual([2]);
});

it('a base with a wrong date is as old as the process', () => {
  expect(started([YEAR, 5 * HOUR]).agesAt(1)).toEqual([1, 6]);
  expect(started([-YEAR, 5 * HOUR]).agesAt(1)).toEqual([1, 6]);
});
