// A primary that has answered, with quick access to what it says about a slot.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { ClusterView, KnownNode } from './cluster-view.ts';

/** A primary that has answered. */
export class Member {
  readonly id: string;
  readonly configEpoch: number;
  /** The slots that it has according to itself. */
  readonly slots: SlotSet;
  private readonly view: ClusterView;

  constructor(view: ClusterView, self: KnownNode) {
    this.id = self.id;
    this.configEpoch = self.configEpoch;
    this.slots = self.slots;
    this.view = view;
  }

  /** The id of the node that has the slot according to this node's table. */
  ownerInTable(slot: number): string | null {
    return this.view.nodes.find(({ slots }) => slots.has(slot))?.id ?? null;
  }

  migrating(slot: number): string | null {
    return this.view.migrating.get(slot) ?? null;
  }

  importing(slot: number): string | null {
    return this.view.importing.get(slot) ?? null;
  }

  /** The slots that it is giving away or receiving. */
  get openSlots(): Iterable<number> {
    return [...this.view.migrating.keys(), ...this.view.importing.keys()];
  }

  isOpen(slot: number): boolean {
    return this.view.migrating.has(slot) || this.view.importing.has(slot);
  }

  /** Whether the keys in the slot have been counted. */
  hasCounted(slot: number): boolean {
    return this.view.keys?.has(slot) ?? false;
  }

  /** The slots of other nodes in which it has keys. */
  get straySlots(): Iterable<number> {
    const counts = [...(this.view.keys ?? [])];
    return counts.flatMap(([slot, keys]) => (keys > 0 && !this.slots.has(slot) ? [slot] : []));
  }

  /** The number of keys in the slot. 0 if they have not been counted. */
  keys(slot: number): number {
    return this.view.keys?.get(slot) ?? 0;
  }
}
