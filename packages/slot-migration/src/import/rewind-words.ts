// What nodes and `slotmesh rewind` both have to read: the source of a rewind's import record, and the slots in a note of the time.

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
}

/** The `source` of the record. */
export function formatRewindSource({ untilMs, undoMs, revision, agoMs }: RewindSource): string {
  return `rewind ${untilMs} ${undoMs} ${revision} ${agoMs}`;
}

/** Null for the record of another import, or for none. */
export function rewindOf(record: { readonly source: string } | null): RewindSource | null {
  const match = /^rewind (\d+) (\d+) (\d+) (\d+)$/.exec(record?.source ?? '');
  if (match === null) return null;
  const [untilMs, undoMs, revision, agoMs] = match.slice(1).map(Number);
  return { untilMs, undoMs, revision, agoMs };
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
