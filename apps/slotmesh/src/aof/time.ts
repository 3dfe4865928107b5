// Times on the command line, and in what is printed.

import { UsageError } from '../errors.ts';

/** Smaller numbers are seconds: as milliseconds they would be before 1974, and larger ones as seconds after the year 5000. */
const MILLISECONDS_MIN = 1e11;
const DAY_MS = 86_400_000;
const ISO =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/i;

export const timeText = (timeMs: number): string => new Date(timeMs).toISOString();

const millisecondsOf = (fraction = ''): number => Number(fraction.padEnd(3, '0').slice(0, 3));

/** False for a time that {@link parseTime} takes to be local. */
export function hasZone(text: string): boolean {
  const match = ISO.exec(text.trim());
  return match === null || match[5] !== undefined;
}

/** Unix milliseconds. A time without a zone is local, as in the server's log. `refusal` is the error for a text that is no time. */
export function parseTime(text: string, refusal?: string): number {
  const unix = /^(\d{1,14})(?:\.(\d+))?$/.exec(text.trim());
  if (unix !== null) {
    const whole = Number(unix[1]);
    return whole < MILLISECONDS_MIN ? 1000 * whole + millisecondsOf(unix[2]) : whole;
  }
  const [, date, time = '00:00', seconds = '00', fraction, zone] = ISO.exec(text.trim()) ?? [];
  const clock = `${date}T${time}:${seconds}`;
  const clockMs = Date.parse(`${clock}Z`);
  // Date.parse turns February 30 into a day in March.
  if (Number.isNaN(clockMs) || !timeText(clockMs).startsWith(clock)) {
    throw new UsageError(
      refusal ??
        `--until ${text} is no time. Write it as 2026-03-01T12:00:05Z, or in Unix seconds or milliseconds`,
    );
  }
  const timeMs = zone === undefined ? localTime(clockMs, text) : clockMs - offsetMsOf(zone);
  return timeMs + millisecondsOf(fraction);
}

function offsetMsOf(zone: string): number {
  const [, sign, hours = '0', minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(zone) ?? [];
  if (Number(hours) > 23 || Number(minutes) > 59) throw new UsageError(`${zone} is no time zone`);
  return (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
}

/** The moment at which local clocks show what a clock in UTC shows at `clockMs`. Around a change of the clocks there are none, or two. */
function localTime(clockMs: number, text: string): number {
  const behindMs = (atMs: number): number => 60_000 * new Date(atMs).getTimezoneOffset();
  const offsets = new Set([behindMs(clockMs - DAY_MS), behindMs(clockMs + DAY_MS)]);
  const fitting = [...offsets].filter((offset) => behindMs(clockMs + offset) === offset);
  if (fitting.length === 1) return clockMs + fitting[0];
  const what = fitting.length === 0 ? 'does not exist' : 'occurs twice';
  throw new UsageError(`--until ${text} ${what} in local time. Add a zone, such as Z or +01:00`);
}
