// The union of the slots of many records. `SlotSet.union` would copy all 16384 bits for each record.

import { SlotSet } from '@slotmesh/crc16-slots';

export class SlotUnion {
  readonly #words = SlotSet.EMPTY.words.slice();

  add({ words, low, high }: SlotSet): void {
    for (let i = low; i < high; i++) this.#words[i] |= words[i];
  }

  intersects({ words, low, high }: SlotSet): boolean {
    for (let i = low; i < high; i++) if ((this.#words[i] & words[i]) !== 0) return true;
    return false;
  }

  toSet(): SlotSet {
    return SlotSet.fromBitmap(new Uint8Array(this.#words.buffer));
  }
}
