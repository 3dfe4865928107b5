import type { SlotStore } from '@slotmesh/slot-store';

export class MapStore implements SlotStore {
  readonly slots = new Map<number, Map<string, Uint8Array>>();
  /** Called before a slot with keys is dropped. */
  onDrop = (_slot: number) => {};

  keys(slot: number) {
    return this.slots.get(slot)?.keys() ?? [];
  }

  get(slot: number, key: string) {
    return this.slots.get(slot)?.get(key);
  }

  set(slot: number, key: string, value: Uint8Array) {
    this.slots.set(slot, (this.slots.get(slot) ?? new Map()).set(key, value));
  }

  drop(slot: number) {
    if (this.slots.has(slot)) this.onDrop(slot);
    this.slots.delete(slot);
  }
}
