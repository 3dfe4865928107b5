const DAY_MS = 86_400_000;
const MONTH_DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

const isLeap = (year: number): boolean => year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
const digits = (value: number, count = 2): string => String(Math.floor(value)).padStart(count, '0');

/** A Unix time in ISO 8601, in UTC. A pure package has no `Date`. */
export function timeText(timeMs: number): string {
  let days = Math.floor(timeMs / DAY_MS);
  const ms = timeMs - days * DAY_MS;
  let [year, month] = [1970, 0];
  while (days < 0) days += 365 + Number(isLeap(--year));
  for (; days >= 365 + Number(isLeap(year)); year++) days -= 365 + Number(isLeap(year));
  const length = (): number => MONTH_DAYS[month] + Number(month === 1 && isLeap(year));
  for (; days >= length(); month++) days -= length();
  const clock = [ms / 3_600_000, (ms / 60_000) % 60, (ms / 1000) % 60].map((one) => digits(one));
  return `${digits(year, 4)}-${digits(month + 1)}-${digits(days + 1)}T${clock.join(':')}.${digits(ms % 1000, 3)}Z`;
}
