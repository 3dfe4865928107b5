import { afterEach, expect, test, vi } from 'vitest';
import { parseTime } from '../../src/aof/time.ts';

const NOON_MS = Date.UTC(2026, 2, 1, 12, 0, 5);

afterEach(() => {
  vi.unstubAllEnvs();
});

test.each([
  ['2026-03-01T12:00:05Z', 0],
  ['2026-03-01t12:00:05.25z', 250],
  ['2026-03-01 12:00:05,123999 UTC', 123],
  ['2026-03-01T13:00:05+01:00', 0],
  ['2026-03-01 06:30:05 -0530', 0],
  ['2026-03-01T14:00+02', -5000],
  [`${NOON_MS / 1000}`, 0],
  [`${NOON_MS / 1000}.5`, 500],
  [` ${NOON_MS + 7}\n`, 7],
])('%j is a time', (text, laterMs) => {
  expect(parseTime(text)).toBe(NOON_MS + laterMs);
});

test.each([
  '',
  'yesterday',
  '12:00',
  '01/03/2026',
  '2026-02-30',
  '2026-03-01T24:00Z',
  '2026-03-01T12:00+25',
  '-5',
  '1772366405000000',
])('%j is refused', (text) => {
  expect(() => parseTime(text)).toThrow(/is no time/);
});

test('a time without a zone is local, unless that is ambiguous', () => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  expect(parseTime('2026-03-01T13:00:05')).toBe(NOON_MS);
  expect(parseTime('2026-07-01')).toBe(Date.UTC(2026, 5, 30, 22));
  expect(parseTime('2026-03-29T03:00')).toBe(Date.UTC(2026, 2, 29, 1));
  expect(() => parseTime('2026-03-29T02:30')).toThrow('does not exist in local time');
  expect(() => parseTime('2026-10-25T02:30')).toThrow('occurs twice in local time');
});
