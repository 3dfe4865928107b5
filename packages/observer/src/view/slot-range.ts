// Slots in a form that can be written as JSON.

import type { SlotSet } from '@slotmesh/crc16-slots';

/** Slots from the first to the last, both included. */
export type SlotRange = readonly [first: number, last: number];

export function rangesOf(slots: SlotSet): SlotRange[] {
  return slots.ranges().map(({ start, end }) => [start, end]);
}
