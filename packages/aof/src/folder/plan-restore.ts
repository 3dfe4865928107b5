// Decides what a folder with the data of an earlier moment consists of: copies of the old files up to that moment, and a new last file.
//
// The new file has two seals and no commands. They name no replication history, so no replica can continue from a later offset. And
// they record a clean stop, so a primary does not give way to a replica that has the later writes.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { Manifest } from '../manifest.ts';
import type { AofHistory } from '../seal.ts';
import { AofWriter } from '../writer.ts';
import type { AofFiles, FileReport } from './file-report.ts';
import { type Place, Timeline, type WalkEnd } from './timeline.ts';

/** What to restore, and what the new file needs. */
export interface RestoreOptions {
  /** The last Unix time, or the last replication offset, whose writes are kept. An infinite time keeps all that is sound. */
  readonly until: { readonly timeMs: number } | { readonly offset: number };
  /** `appendfilename`. */
  readonly stem: string;
  readonly nowMs: number;
  /** 32 random bits. */
  readonly seed: number;
}

// A Date counts as its number.
const TIME = option.matching('a time in milliseconds', (value) => !Number.isNaN(Number(value)));
const RULES: OptionRules<RestoreOptions> = {
  until: option.nested({ timeMs: TIME, offset: option.number }),
  stem: option.text,
  nowMs: TIME,
  seed: option.number,
};

/** The new folder, and the data that it has. */
export interface RestorePlan {
  readonly kind: 'plan';
  readonly manifest: Manifest;
  /** The first `sizeBytes` of each of these files are copied under the same name. */
  readonly copies: readonly { readonly name: string; readonly sizeBytes: number }[];
  readonly lastFile: { readonly name: string; readonly pieces: readonly Uint8Array[] };
  /** The time of the data; null if the last commands have none. With `isWholeSecond` they have all writes of that second. */
  readonly timeMs: number | null;
  readonly isWholeSecond: boolean;
  /** Where the data were in the replication stream, if that is known. */
  readonly history: AofHistory | null;
  /**
   * Why later writes are left out. `until`: they are beyond the limit. `end`: there are none. `damage`: `damaged` has a problem.
   * `unknownGap`: a rewrite by another server follows, whose files do not show whether they lack writes before it.
   */
  readonly stop: 'until' | 'end' | 'damage' | 'unknownGap';
  readonly damaged: FileReport | null;
}

/**
 * The files do not have the data of that moment.
 *
 * - `tooEarly`: they begin later. `noOffset`: no seal has an offset that fits.
 * - `gap`: they lack the writes after `lastMs`. `untimed`: the writes after `lastMs` have no times.
 * - `damage`: no base can be used.
 */
export type RestoreRefusal =
  | { readonly kind: 'tooEarly' | 'noOffset' }
  | { readonly kind: 'gap' | 'untimed'; readonly lastMs: number | null }
  | { readonly kind: 'damage'; readonly damaged: FileReport };

interface Found extends Pick<RestorePlan, 'stop' | 'damaged'> {
  readonly kind: 'found';
  readonly place: Place;
}

/** Finds the newest base that is not after the limit, and the last place behind it that is not. Reads no more files than it needs. */
export function planRestore(
  manifest: Manifest,
  files: AofFiles,
  given: RestoreOptions,
): RestorePlan | RestoreRefusal {
  const options = readOptions(RULES, given);
  const timeline = new Timeline(manifest, files);
  const { offset, timeMs }: { offset?: number; timeMs?: number } = options.until ?? {};
  const end = offset ?? timeMs;
  if (end === undefined) throw new TypeError('until must have timeMs or offset');
  const outcome = offset === undefined ? findTime(timeline, end) : findOffset(timeline, end);
  return outcome.kind === 'found' ? planOf(timeline, outcome, options) : outcome;
}

const found = (place: Place, stop: Found['stop'], damaged: FileReport | null = null): Found => ({
  kind: 'found',
  place,
  stop,
  damaged,
});

function findTime(timeline: Timeline, timeMs: number): Found | RestoreRefusal {
  let refusal: RestoreRefusal = { kind: 'tooEarly' };
  let damaged: FileReport | null = null;
  for (let generation = timeline.newest; generation >= 0; generation--) {
    if (timeline.earliestTimeMs(generation) > timeMs) continue;
    const broken = timeline.brokenBase(generation);
    damaged = broken ?? damaged;
    if (broken !== null) continue;
    const walk = timeline.walk(generation);
    let kept: Place | null = null;
    let step = walk.next();
    for (; !step.done && step.value.timeMs <= timeMs; step = walk.next()) kept = step.value;
    if (kept === null) {
      if (step.done && step.value.kind === 'damage') damaged = step.value.file;
      else if (!step.done && step.value.followsUntimed) refusal = { kind: 'untimed', lastMs: null };
    } else if (step.done) return foundAtEnd(kept, step.value, timeMs, damaged);
    else if (step.value.followsUntimed && timeMs > kept.timeMs) {
      return { kind: 'untimed', lastMs: kept.timeMs };
    } else return found(kept, 'until');
  }
  return damaged === null ? refusal : { kind: 'damage', damaged };
}

/** `skipped` is the oldest of the newer bases that would have been used if they were sound. */
function foundAtEnd(
  kept: Place,
  end: WalkEnd,
  timeMs: number,
  skipped: FileReport | null,
): Found | RestoreRefusal {
  if (end.kind === 'end') return found(kept, 'end');
  if (end.kind === 'damage') return found(kept, 'damage', end.file);
  if (skipped !== null) return found(kept, 'damage', skipped);
  if (timeMs === kept.timeMs) return found(kept, 'until');
  return end.kind === 'gap' ? { kind: 'gap', lastMs: kept.timeMs } : found(kept, 'unknownGap');
}

/** Offsets begin again with a new replication history, so a folder may have one twice. The later place wins. */
function findOffset(timeline: Timeline, offset: number): Found | RestoreRefusal {
  let exact: Place | null = null;
  /** The last place with an offset, if that is not beyond the limit; and the same at the end of the last walk. */
  let before: Place | null = null;
  let last: Place | null = null;
  const end = timeline.visitAll((place) => {
    if (place === null) [last, before] = [before, null];
    else if (place.history !== null) {
      const isBeyond = place.history.offset > offset;
      if (isBeyond) exact = before ?? exact;
      else if (place.history.offset === offset) exact = place;
      before = isBeyond ? null : place;
    }
  });
  if (exact !== null) return found(exact, 'until');
  if (last !== null && end?.kind === 'end') return found(last, 'end');
  if (last !== null && end?.kind === 'damage') return found(last, 'damage', end.file);
  return { kind: 'noOffset' };
}

function planOf(
  timeline: Timeline,
  { place, stop, damaged }: Found,
  { stem, nowMs, seed }: RestoreOptions,
): RestorePlan {
  const chain = timeline.filesUpTo(place);
  const { file } = place;
  const sequence = file.isBase ? (file.nextSequence ?? 1) : file.sequence + 1;
  const last = { name: `${stem}.${sequence}.incr.aof`, sequence };
  const listed = chain.map(({ name, sequence }) => ({ name, sequence }));
  const base = chain[0].isBase ? listed[0] : null;
  const writer = new AofWriter({ seed });
  const previousBytes = file.isBase ? undefined : place.position;
  const pieces = writer.seal({ timeMs: nowMs, syncedBytes: 0, mark: 'open', previousBytes });
  pieces.push(...writer.seal({ timeMs: nowMs, syncedBytes: writer.position, mark: 'close' }));
  return {
    kind: 'plan',
    manifest: { base, incrementals: [...listed.filter((one) => one !== base), last], history: [] },
    copies: chain.map(({ name, goodBytes }, i) => ({
      name,
      sizeBytes: i === chain.length - 1 ? place.position : goodBytes,
    })),
    lastFile: { name: last.name, pieces },
    timeMs: Number.isFinite(place.timeMs) ? place.timeMs : null,
    isWholeSecond: place.isWholeSecond,
    history: place.history,
    stop,
    damaged,
  };
}
