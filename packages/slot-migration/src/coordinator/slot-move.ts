import type { SlotSet } from '@slotmesh/crc16-slots';

/** Slots that move from one primary to another. A step of `planRebalance` is one. */
export interface SlotMove {
  /** The id of the node that has the slots. */
  readonly from: string;
  /** The id of the node that receives them. */
  readonly to: string;
  readonly slots: SlotSet;
}
