// Keys that are on their way to another server, and must stay as they are until it has confirmed them: a change would be lost there,
// and a deleted key would come back. Only commands that could do harm wait (engine/gate.ts). redis-server stops everything.
//
//   - MIGRATE sends single keys. All commands on them wait, in any database: SELECT and MOVE reach others than the client's.
//   - At the end of an atomic migration whole slots are held. Commands that write to them wait.
//   - With durable writes, slots are withheld while the shards' records decide about them. All commands on them wait.

import { keySlot, keySlotOfRange, SlotSet } from '@slotmesh/crc16-slots';
import { TextSet } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { latin1, latin1Bytes, latin1Of } from '../bytes/bytes.ts';

export class KeysInTransit {
  /** As latin1. */
  readonly #names = new TextSet();
  #slots = SlotSet.EMPTY;
  /** Held slots that the target may serve already. */
  #granted = SlotSet.EMPTY;
  #withheld = SlotSet.EMPTY;
  /** Keys of held slots that were evicted here, as latin1. The target may still have them. */
  readonly #evicted = new TextSet();

  /** Asked before each command. */
  isEmpty = true;

  #noteSize(): void {
    this.isEmpty = this.#names.size === 0 && this.#slots.count === 0 && this.#withheld.count === 0;
  }

  /** Replaces the withheld slots. */
  withhold(slots: SlotSet): void {
    this.#withheld = slots;
    this.#noteSize();
  }

  /** Commands that write to these slots wait. */
  holdSlots(slots: SlotSet): void {
    this.#slots = this.#slots.union(slots);
    this.#noteSize();
  }

  get holdsSlots(): boolean {
    return this.#slots.count > 0;
  }

  holdsSlot(slot: number): boolean {
    return this.#slots.has(slot);
  }

  /** The target may take these held slots at any moment, and change their keys. So reads wait too. */
  grantSlots(slots: SlotSet): void {
    this.#granted = this.#granted.union(slots);
  }

  /** False if they were not held. */
  releaseSlots(slots: SlotSet): boolean {
    const wereHeld = this.#slots.intersects(slots);
    this.#slots = this.#slots.difference(slots);
    this.#granted = this.#granted.difference(slots);
    for (const key of this.#evicted) {
      if (slots.has(keySlot(latin1Bytes(key)))) this.#evicted.delete(key);
    }
    this.#noteSize();
    return wereHeld;
  }

  /** A key is evicted. If its slot is held, no client may see that it is gone, because it could come back at the target. */
  evicted(bytes: Uint8Array, start: number, end: number): void {
    if (this.#slots.count === 0 || !this.#slots.has(keySlotOfRange(bytes, start, end))) return;
    this.#evicted.add(latin1(bytes, start, end));
  }

  add(key: string): void {
    this.#names.add(key);
    this.#noteSize();
  }

  remove(key: string): void {
    this.#names.delete(key);
    this.#noteSize();
  }

  /** Whether MIGRATE is sending the key of argument `i`. */
  isInFlight(args: Arguments, i: number): boolean {
    return this.#names.size > 0 && this.#names.has(latin1Of(args, i));
  }

  /** Whether a command has to wait that uses the key of argument `i`. */
  holds(args: Arguments, i: number, mayChange: boolean): boolean {
    const key = latin1Of(args, i);
    if (this.#names.has(key) || this.#evicted.has(key)) return true;
    const slots = mayChange ? this.#slots : this.#granted;
    if (slots.count === 0 && this.#withheld.count === 0) return false;
    const slot = keySlotOfRange(args.buffer, args.starts[i], args.ends[i]);
    return slots.has(slot) || this.#withheld.has(slot);
  }
}
