// Divides the slots among the primaries of a new cluster.

import { SLOT_COUNT } from './key-slot.ts';
import type { SlotRange } from './slot-set.ts';

/** The slots of primary `index` of `count` in a new cluster: as even as can be, in order. */
export function slotShare(index: number, count: number): SlotRange {
  const start = Math.round((index * SLOT_COUNT) / count);
  return { start, end: Math.round(((index + 1) * SLOT_COUNT) / count) - 1 };
}
