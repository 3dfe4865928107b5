// The values that a user or a setting has held and lost. They travel in its entry, so a node that was down learns them too.
//
// `Entry.past` is a list of steps, the oldest first. A step is `BORN:CHANGED:ID:MARK...`: the version of an entry that was replaced,
// and a checksum of each value that its successor lacks. Versions only grow, whatever the clocks do. So a value was replaced after
// a node's start if its step is not older than the version that the node had then. The mark of a value that a command has revoked
// begins with `!`, and outlasts its step.

import { crc32 } from '@slotmesh/aof';
import { compareEntries, type Entry, type Version } from './entries.ts';
import type { Replaced } from './flag-rule.ts';

/** For `default` and for settings, which are few. */
export const STEPS_MAX = 100;
/** For the other users, which may be very many. */
export const USER_STEPS_MAX = 8;
/** How many revocations outlast their steps. */
export const REVOCATIONS_MAX = 1000;

const REVOKED = '!';
/** Stands for the steps beyond the limit. It matches every value. */
const FORGOTTEN = '*';
const BEFORE_ALL: Version = { bornMs: -1, changedMs: 0, id: 0 };

interface Step extends Version {
  readonly marks: readonly string[];
}

/** A checksum, so that no hash of a revoked password is kept. */
function markOf(value: string): string {
  return crc32(0, new TextEncoder().encode(value)).toString(36);
}

const isRevoked = (mark: string): boolean => mark.startsWith(REVOKED);
const checksumIn = (mark: string): string => (isRevoked(mark) ? mark.slice(1) : mark);

function stepsOf(entry: Entry | undefined): Step[] {
  const past = entry?.past;
  if (typeof past !== 'string' || past === '') return [];
  return past.split(' ').map((step) => {
    const [bornMs, changedMs, id, ...marks] = step.split(':');
    return { bornMs: Number(bornMs), changedMs: Number(changedMs), id: Number(id), marks };
  });
}

/**
 * The `past` of the entry that replaces `old`, and lacks its values `lost`. A command has revoked those that are also in `revoked`.
 * Each value keeps only its latest step.
 */
export function pastAfter(
  old: Entry | undefined,
  lost: readonly string[],
  stepsMax: number,
  revoked: ReadonlySet<string> = new Set(),
): string {
  const latest = new Map(
    lost.map((value) => [markOf(value), (revoked.has(value) ? REVOKED : '') + markOf(value)]),
  );
  const earlier = stepsOf(old).map((step) => ({
    ...step,
    marks: step.marks.filter((mark) => !latest.has(checksumIn(mark))),
  }));
  const all = [...earlier, { ...(old ?? BEFORE_ALL), marks: [...latest.values()] }].filter(
    ({ marks }) => marks.length > 0,
  );
  const kept = all.slice(-stepsMax - 1);
  if (kept.length > stepsMax) {
    const revocations = all.slice(0, -stepsMax).flatMap(({ marks }) => marks.filter(isRevoked));
    kept[0] = { ...kept[0], marks: [FORGOTTEN, ...revocations.slice(-REVOCATIONS_MAX)] };
  }
  return kept
    .map(({ bornMs, changedMs, id, marks }) => [bornMs, changedMs, id, ...marks].join(':'))
    .join(' ');
}

/**
 * When the latest of `values` was replaced. `seen` is the entry's version at the node's previous start, if it had a past then.
 * With `isWary`, a forgotten step may have held any value.
 */
export function whenReplaced(
  entry: Entry | undefined,
  seen: Version | undefined,
  values: readonly string[],
  isWary = true,
): Replaced {
  const wanted = new Set(values.map(markOf));
  const steps = stepsOf(entry);
  const revocations = steps.flatMap(({ marks }) => marks.filter(isRevoked));
  if (revocations.some((mark) => wanted.has(checksumIn(mark)))) return 'revoked';
  let replaced: Replaced = 'never';
  for (const step of steps) {
    const isSince = compareEntries(step, seen ?? BEFORE_ALL) >= 0;
    const isNamed = step.marks.some((mark) => wanted.has(mark));
    if (isSince && (isNamed || (isWary && step.marks.includes(FORGOTTEN)))) return 'sinceStart';
    if (isNamed) replaced = 'beforeStart';
  }
  return replaced;
}
