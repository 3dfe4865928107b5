// Numbers, times and slots as short texts.

import type { SlotRange } from '@slotmesh/observer';

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const THREE_DIGITS = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** `12,345`, and `1.23M` from a million on. */
export function formatCount(count: number): string {
  return (count < 1e6 ? WHOLE : COMPACT).format(count);
}

/** `1 slot`, `5,461 slots` */
export function formatAmount(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function formatBytes(bytes: number): string {
  let [value, unit] = [Math.round(bytes), 0];
  for (; value >= 999.5 && unit < BYTE_UNITS.length - 1; unit++) value /= 1024;
  return `${THREE_DIGITS.format(value)} ${BYTE_UNITS[unit]}`;
}

/** `0.4 ms`, `35 ms`, `2.1 s`, `4 min`, `3 h` */
export function formatDuration(ms: number): string {
  if (ms < 9.95) return `${ms.toFixed(1)} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 100_000) return `${(ms / 1000).toFixed(1)} s`;
  return ms < 6e6 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3.6e6)} h`;
}

/** A long span of time, to the second at most: `12 s`, `4 min`. */
export function formatAge(ms: number): string {
  return ms < 100_000 ? `${Math.max(0, Math.round(ms / 1000))} s` : formatDuration(ms);
}

/** The local time of day: `14:03:59`. */
export function formatTime(atMs: number): string {
  return CLOCK.format(atMs);
}

/** `0–99, 512 and 3 more ranges` */
export function formatSlots(ranges: readonly SlotRange[], shownMax: number): string {
  const shown = ranges
    .slice(0, shownMax)
    .map(([first, last]) => (first === last ? `${first}` : `${first}–${last}`))
    .join(', ');
  const hidden = ranges.length - shownMax;
  return hidden > 0 ? `${shown} and ${formatAmount(hidden, 'more range')}` : shown;
}
