// The names of a table by their hash slot, so that the names of a slot that moves are found without a look at all others.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { Lists, NONE } from './columns.ts';
import type { NameTable } from './name-table.ts';

export class SlotIndex {
  readonly #names: NameTable;
  readonly #lists = new Lists();
  readonly #firsts = new Map<number, number>();

  constructor(names: NameTable) {
    this.#names = names;
    for (let id = 0; id < names.end; id++) if (names.has(id)) this.add(id);
  }

  add(id: number): void {
    const slot = this.#slotOf(id);
    this.#firsts.set(slot, this.#lists.append(this.#firsts.get(slot) ?? NONE, id));
  }

  /** To be called before the table removes the name. */
  remove(id: number): void {
    const slot = this.#slotOf(id);
    this.#firsts.set(slot, this.#lists.remove(this.#firsts.get(slot)!, id));
  }

  idsOf(slot: number): number[] {
    const ids: number[] = [];
    for (let id = this.#firsts.get(slot) ?? NONE; id !== NONE; id = this.#lists.next(id)) {
      ids.push(id);
    }
    return ids;
  }

  #slotOf(id: number): number {
    const names = this.#names;
    return keySlotOfRange(names.buffer, names.startOf(id), names.endOf(id));
  }
}
