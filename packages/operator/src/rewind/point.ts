// What a rewind goes to: a time, and positions for the shards in which that time is ambiguous.

import { POSITION_TAG_DIGITS, type RewindSource } from '@slotmesh/slot-migration/internal';
import { timeText } from './time-text.ts';

/** A point in the history of a cluster. */
export interface Point {
  /** Unix time. It finds the data of each shard that has no position. */
  readonly atMs: number;
  /** Each names one state of one shard. */
  readonly positions?: readonly string[] | undefined;
}

const POSITION = new RegExp(`^(?:0|[1-9]\\d{0,14})-\\d{${POSITION_TAG_DIGITS}}$`);

/** Whether a word has the form of a position's name. */
export function isPosition(word: string): boolean {
  return POSITION.test(word);
}

/** The point that finds these data again. */
export function pointOf(
  atMs: number,
  found: readonly { readonly position: string | null }[],
): Point {
  const positions = found.flatMap(({ position }) => position ?? []).sort();
  return positions.length === 0 ? { atMs } : { atMs, positions };
}

/** The point that the record of a rewind has. */
export function goalOf({ untilMs, positions }: RewindSource): Point {
  return { atMs: untilMs, positions };
}

/** As `--until` takes it: `TIME`, or `TIME@POSITION@POSITION`. */
export function pointText({ atMs, positions = [] }: Point): string {
  return [timeText(atMs), ...[...positions].sort()].join('@');
}
