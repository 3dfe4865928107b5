// Slots that another node serves now, with the keys that are still here. Replicas get a DEL for each key, which takes long where there are
// many. So the keys are deleted in slices, and hidden until then. A replica has the same keys as its primary at each place of the stream.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';

/** What {@link LeavingSlots} need of the server. */
export interface LeavingServer {
  readonly databases: readonly Database[];
  readonly nowMs: number;
  deleteSlot(slot: number): number;
  deleteMoved(database: number, keys: readonly Uint8Array[]): void;
}

export class LeavingSlots {
  slots: SlotSet = SlotSet.EMPTY;
  readonly #server: LeavingServer;
  readonly #changed: () => void;

  /** `changed` is called when {@link slots} has changed. */
  constructor(server: LeavingServer, changed: () => void) {
    this.#server = server;
    this.#changed = changed;
  }

  add(slots: Iterable<number>): void {
    this.#set(this.slots.union(SlotSet.from(slots)));
  }

  /** The slot has no keys any more. */
  remove(slot: number): void {
    if (this.slots.has(slot)) this.#set(this.slots.without(slot));
  }

  clear(): void {
    if (this.isActive) this.#set(SlotSet.EMPTY);
  }

  #set(slots: SlotSet): void {
    this.slots = slots;
    this.#changed();
  }

  /** Whether a slot is leaving. */
  get isActive(): boolean {
    return this.slots.count > 0;
  }

  /** To be called before a command works with keys of a slot: this node may serve the slot again. */
  arrive(slot: number): void {
    if (this.slots.has(slot)) this.#server.deleteSlot(slot);
  }

  /** Deletes about `limit` keys, and returns how many. A slot counts as one at least. 0: there are none. */
  deleteSome(limit: number): number {
    const server = this.#server;
    let done = 0;
    while (done < limit && this.isActive) {
      const slot = this.slots.first;
      const counts = server.databases.map((database) => database.countInSlot(slot));
      const count = counts.reduce((sum, one) => sum + one);
      if (count <= limit - done) {
        server.deleteSlot(slot);
        done += Math.max(1, count);
      } else {
        this.#deletePart(slot, limit - done);
        done = limit;
      }
    }
    return done;
  }

  #deletePart(slot: number, limit: number): void {
    const server = this.#server;
    for (const [number, database] of server.databases.entries()) {
      const keys = database.keysInSlot(slot, limit, server.nowMs);
      if (keys.length === 0) continue;
      server.deleteMoved(number, keys);
      return;
    }
    // Only expired keys are left.
    server.deleteSlot(slot);
  }
}
