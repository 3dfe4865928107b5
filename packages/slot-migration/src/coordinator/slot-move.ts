import { SlotSet } from '@slotmesh/crc16-slots';

/** Slots that move from one primary to another. A step of `planRebalance` is one. */
export interface SlotMove {
  /** The id of the node that has the slots. */
  readonly from: string;
  /** The id of the node that receives them. */
  readonly to: string;
  readonly slots: SlotSet;
}

/** Splits slots into groups of at most `slotsMax` slots and about `keysMax` keys. */
export function splitSlots(
  keys: ReadonlyMap<number, number>,
  slotsMax: number,
  keysMax: number,
): SlotSet[] {
  const groups: number[][] = [];
  let sum = 0;
  for (const [slot, count] of keys) {
    const group = groups.at(-1);
    sum += count;
    if (group !== undefined && group.length < slotsMax && sum <= keysMax) {
      group.push(slot);
    } else {
      groups.push([slot]);
      sum = count;
    }
  }
  return groups.map((group) => SlotSet.from(group));
}
