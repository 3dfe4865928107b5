// What nodes and `slotmesh rewind` both have to read: the source of a rewind's import record, and the words of a note of the time.

import { SlotSet } from '@slotmesh/crc16-slots';

/** What the record of an import says if that is a rewind. Times are Unix milliseconds. */
export interface RewindSource {
  readonly untilMs: number;
  /** A time at which all shards were fenced, and had their former data. 0 until that is known. */
  readonly undoMs: number;
  /** Counts how often the operator has chosen another time. */
  readonly revision: number;
  /** How far back the operator has asked to go. 0 for a date. */
  readonly agoMs: number;
  /** The names of the positions that replace the time in their shards, each as `MS-TAG`. */
  readonly positions?: readonly string[] | undefined;
}

/** The digits of the time in a stored position. */
const POSITION_TIME_DIGITS = 15;
/** The digits of the tag in a position's name. */
export const POSITION_TAG_DIGITS = 6;
const STORED_POSITION = new RegExp(
  `(\\d{${POSITION_TIME_DIGITS}})(\\d{${POSITION_TAG_DIGITS}})`,
  'g',
);

/** The `source` of the record. Nodes of 0.7.0 accept exactly four numbers, so the positions are digits in front of the last one. */
export function formatRewindSource(source: RewindSource): string {
  const { untilMs, undoMs, revision, agoMs, positions = [] } = source;
  const stored = positions.map((name) =>
    name.replace('-', '').padStart(POSITION_TIME_DIGITS + POSITION_TAG_DIGITS, '0'),
  );
  const ago = String(agoMs).padStart(stored.length > 0 ? POSITION_TIME_DIGITS : 0, '0');
  return `rewind ${untilMs} ${undoMs} ${revision} ${stored.join('')}${ago}`;
}

/** Null for the record of another import, or for none. */
export function rewindOf(record: { readonly source: string } | null): RewindSource | null {
  const match = /^rewind (\d+) (\d+) (\d+) (\d+)$/.exec(record?.source ?? '');
  if (match === null) return null;
  const [untilMs, undoMs, revision] = match.slice(1).map(Number);
  const agoMs = Number(match[4].slice(-POSITION_TIME_DIGITS));
  const stored = match[4].slice(0, -POSITION_TIME_DIGITS).matchAll(STORED_POSITION);
  const positions = [...stored].map(([, time, tag]) => `${Number(time)}-${tag}`);
  return { untilMs, undoMs, revision, agoMs, ...(positions.length > 0 && { positions }) };
}

/** A smaller step of a wall clock is taken for its usual drift. */
export const CLOCK_JUMP_MS_MIN = 500;

/** The third word of a note: docs/internals/rewind.md. */
export const NOTE_MARKS = { newPrimary: 'new', jumpedFrom: 'was=', steadySince: 'since=' } as const;

/** The time in the third word of a note. Null unless the word has that prefix. */
export function timeOfMark(word: string | undefined, prefix: string): number | null {
  return word?.startsWith(prefix) ? Number(word.slice(prefix.length)) : null;
}

const NO_SLOTS = 'none';

/** As one word. */
export function formatNoteSlots(slots: SlotSet): string {
  return slots.count === 0 ? NO_SLOTS : String(slots).replaceAll(' ', ',');
}

/** @throws SlotRangeError */
export function parseNoteSlots(word: string): SlotSet {
  return word === NO_SLOTS ? SlotSet.EMPTY : SlotSet.parse(word.replaceAll(',', ' '));
}
