// Durations as people write them: '30 days', '500 ms', 1500. And points in time.

import { types } from 'node:util';
import { shown } from '../in-process/shown.ts';

/** How long something takes: milliseconds, or a number with a unit from `ms` to `weeks`, such as `'30 days'` or `'1.5h'`. */
export type Duration = number | string;

const UNITS_MS: readonly (readonly [names: string, ms: number])[] = [
  ['ms msec msecs millisecond milliseconds', 1],
  ['s sec secs second seconds', 1000],
  ['m min mins minute minutes', 60_000],
  ['h hr hrs hour hours', 3_600_000],
  ['d day days', 86_400_000],
  ['w week weeks', 604_800_000],
];
/** A thousand years. Clocks stay whole numbers for longer than that. */
const MS_MAX = 31_557_600_000_000;

/** Milliseconds, whole. Throws a TypeError. */
export function durationMs(duration: Duration): number {
  const ms = typeof duration === 'number' ? duration : parse(duration);
  if (ms >= 0 && ms <= MS_MAX) return Math.round(ms);
  const wanted = "a number of milliseconds, or text such as '30 days', '90 s' or '500 ms'";
  throw new TypeError(`the duration must be ${wanted}, not ${shown(duration)}`);
}

function parse(text: unknown): number {
  const match = /^\s*(\d+(?:\.\d+)?)\s*([a-z]+)\s*$/i.exec(String(text));
  if (match === null) return Number.NaN;
  const unit = UNITS_MS.find(([names]) => names.split(' ').includes(match[2].toLowerCase()));
  return unit === undefined ? Number.NaN : Number(match[1]) * unit[1];
}

/** A point in time: a `Date`, Unix milliseconds, or text that `Date.parse` reads, such as `'2030-01-01T00:00:00Z'`. */
export type Instant = Date | number | string;

/** Unix milliseconds, whole. Throws a TypeError. */
export function instantMs(instant: Instant, prefix = ''): number {
  const isTime = types.isDate(instant) || ['number', 'string'].includes(typeof instant);
  const ms = isTime ? new Date(instant).getTime() : Number.NaN;
  if (ms >= 0 && ms <= MS_MAX) return ms;
  const wanted = "a Date, Unix milliseconds, or text such as '2030-01-01T00:00:00Z'";
  throw new TypeError(
    `${prefix}the time must be ${wanted}, from 1970 to 2969, not ${shown(instant)}`,
  );
}
