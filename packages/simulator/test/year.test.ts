import { expect, test } from 'vitest';
import { countUp } from '../src/collections.ts';
import { stream } from '../src/random.ts';
import { optionsWith, type Settings } from '../src/settings.ts';
import { drawCalendar } from '../src/year-runs/calendar.ts';

test.each([1, 2])('the calendar of seed %i has all incidents of a year', (seed) => {
  const options = optionsWith(seed, { year: 'store' });
  const calendar = drawCalendar(options, { shards: 1, replicas: 2 }, stream(seed, 'calendar'));
  const counts = new Map<string, number>();
  for (const { kind } of calendar.flat()) countUp(counts, kind);
  expect(calendar).toHaveLength(365);
  expect(Object.fromEntries(counts)).toEqual({
    rollout: 365,
    'lost volume': 50,
    'power failure': 12,
    'change of shape': 12,
  });
});

test.each<[Settings, string]>([
  [{ days: 30 }, "'days' needs 'year'"],
  [{ year: 'store', days: 3 }, 'from 12 to 365'],
  [{ year: 'cache', nodes: 5 }, "'year' and 'nodes' exclude each other"],
  [{ year: 'cache', faults: ['crash'] }, "there is no fault 'crash'"],
])('%j is refused', (settings, message) => {
  expect(() => optionsWith(1, settings)).toThrow(message);
});
