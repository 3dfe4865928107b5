// Numbers and slots in sentences for operators.

import type { SlotSet } from '@slotmesh/crc16-slots';

const RANGES_SHOWN = 4;

/** `1 slot`, `2 slots` */
export function count(number: number, noun: string, plural = `${noun}s`): string {
  return `${number} ${number === 1 ? noun : plural}`;
}

/** The first ranges of a set. A scattered set has thousands of them. */
export function briefly(slots: SlotSet): string {
  const ranges = String(slots).split(' ');
  if (ranges.length <= RANGES_SHOWN + 1) return ranges.join(' ');
  const rest = ranges.length - RANGES_SHOWN;
  return `${ranges.slice(0, RANGES_SHOWN).join(' ')} and ${rest} more ranges`;
}
