// Slots that another node serves now, with the keys that are still here. Replicas get a DEL for each key, which takes long where there are
// many. So the keys are deleted in slices, and hidden until then. A replica has the same keys as its primary at each place of the stream.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import type { Services } from '../services/services.ts';

/** Keys of a slot that are named to the replicas in one step. */
const NAMED_PER_STEP = 1024;

export class LeavingSlots {
  slots: SlotSet = SlotSet.EMPTY;
  /** Those of {@link slots} whose keys have to be saved first. */
  held: SlotSet = SlotSet.EMPTY;
  readonly #server: Services;
  readonly #changed: () => void;

  /** `changed` is called when {@link slots} has changed. */
  constructor(server: Services, changed: () => void) {
    this.#server = server;
    this.#changed = changed;
  }

  add(slots: Iterable<number>): void {
    this.#set(this.slots.union(SlotSet.from(slots)));
  }

  /** Hides the keys of these slots, and keeps them until {@link release}, or until a command needs their slot. */
  hold(slots: SlotSet): void {
    this.held = this.held.union(slots);
    this.add(slots);
  }

  release(slots: SlotSet): void {
    this.held = this.held.difference(slots);
  }

  clear(): void {
    if (this.isActive) this.#set(SlotSet.EMPTY);
  }

  #set(slots: SlotSet): void {
    this.slots = slots;
    if (this.held.count > 0) this.held = this.held.intersection(slots);
    this.#changed();
  }

  /** Whether a slot is leaving. */
  get isActive(): boolean {
    return this.slots.count > 0;
  }

  /** To be called before a command works with keys of a slot: this node may serve the slot again. */
  arrive(slot: number): void {
    if (this.slots.has(slot)) this.deleteSlot(slot);
  }

  /** Deletes about `limit` keys, and returns how many. A slot counts as one at least. 0: there are none. */
  deleteSome(limit: number): number {
    const server = this.#server;
    const { isBusy, replaySession } = server.availability;
    if (!this.isActive || isBusy || replaySession !== null) return 0;
    server.nowMs = server.ports.clock.wallMs();
    let done = 0;
    while (done < limit && this.slots.count > this.held.count) {
      const slot = (this.held.count > 0 ? this.slots.difference(this.held) : this.slots).first;
      const counts = server.databases.map((database) => database.countInSlot(slot));
      const count = counts.reduce((sum, one) => sum + one);
      if (count <= limit - done) {
        this.deleteSlot(slot);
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
      this.deleteMoved(number, keys);
      return;
    }
    // Only expired keys are left.
    this.deleteSlot(slot);
  }

  // ---- keys that are deleted without a command that names them ---------------------------------------------------

  /** Deletes all keys of a slot. Replicas get a DEL for each key, because only some servers have a command for slots. */
  deleteSlot(slot: number): number {
    const { undo, databases, feed, keyEvents, ports } = this.#server;
    if (undo.isOpen) return undo.bypass(() => this.deleteSlot(slot));
    let count = 0;
    for (const [number, database] of databases.entries()) {
      if (feed.isActive) this.#feedDeletions(number, slot);
      count += database.deleteSlot(slot);
    }
    keyEvents.slotEmptied(slot);
    // The clients of other slots were notified when the slot left.
    const topology = ports.cluster?.topology;
    if (count > 0 && topology?.ownerOf(slot) === topology?.self) keyEvents.servedSlotEmptied(slot);
    if (this.slots.has(slot)) this.#set(this.slots.without(slot));
    return count;
  }

  /** Also of expired keys: where one of them stayed, a later write to its name would expire with it. */
  #feedDeletions(number: number, slot: number): void {
    const { keyspace, propagation, nowMs } = this.#server;
    const { expiredKeys } = keyspace;
    keyspace.expiredKeys = 'keep';
    let cursor = 0n;
    do {
      cursor = this.#server.databases[number].scan(cursor, NAMED_PER_STEP, slot, nowMs, (key) => {
        propagation.removed('DEL', number, key, 0, key.length, this.#server.callDepth === 0);
      });
    } while (cursor !== 0n);
    keyspace.expiredKeys = expiredKeys;
  }

  /** Deletes keys that another server has now. Replicas get one DEL. */
  deleteMoved(number: number, keys: readonly Uint8Array[]): void {
    const { keyEvents, ports, tracking } = this.#server;
    if (this.#server.callDepth === 0 && keyEvents.needsOwnUnit(KeyEventClass.generic)) {
      keyEvents.runAlone(() => this.deleteMoved(number, keys));
      return;
    }
    const database = this.#server.databases[number];
    this.#server.nowMs = ports.clock.wallMs();
    const command = new CommandBuffer().begin('DEL');
    for (const key of keys) {
      const { length } = key;
      const slot = ports.cluster === null ? 0 : keySlot(key);
      if (!database.delete(slot, key, 0, length, this.#server.nowMs)) continue;
      command.bytes(key, 0, length);
      keyEvents.publish(number, key, 0, length, KeyEventClass.generic, 'del');
      keyEvents.touched(number, key, 0, length, null);
    }
    if (command.count > 1 && this.#server.feed.isActive)
      this.#server.propagation.without(number, command, this.#server.callDepth === 0);
    if (tracking.isActive) tracking.flush();
  }
}
