// The receiving side of a move between two stores.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { allocateLike } from './buffer-class.ts';
import { decodePiece, type Part } from './piece.ts';
import { type SlotStore, StoreError, synchronous } from './slot-store.ts';

/** Writes the pieces of one `SlotSender` into a store. Pieces may be lost, repeated or late: ask for {@link wanted} until {@link isComplete}. */
export class SlotReceiver {
  readonly #store: SlotStore;
  readonly #slots: SlotSet;
  #wanted = 0;
  #isComplete = false;
  #hasFailed = false;
  /** The value whose parts are arriving. */
  #value: Uint8Array | null = null;
  #filledBytes = 0;

  constructor(store: SlotStore, slots: SlotSet) {
    this.#store = store;
    this.#slots = slots;
  }

  /** The number of the next piece. */
  get wanted(): number {
    return this.#wanted;
  }

  /** Whether the store has all keys of the slots. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /**
   * Stores the wanted piece, and returns false for any other. The first piece drops what the store had in these slots.
   * A value that was a Buffer is stored as one, provided that `piece` is a Buffer.
   * Throws a `StoreError`, or what the store throws; the move then has to start again.
   */
  take(piece: Uint8Array): boolean {
    const { index, isLast, parts } = decodePiece(piece);
    if (index !== this.#wanted || this.#isComplete || this.#hasFailed) return false;
    const stray = parts.find(({ slot }) => !this.#slots.has(slot));
    if (stray) throw new StoreError('BAD_PIECE', `slot ${stray.slot} is not part of this move`);
    // Stays set if the store throws, because half of a piece cannot be taken again.
    this.#hasFailed = true;
    if (index === 0) for (const slot of this.#slots) synchronous('drop', this.#store.drop(slot));
    for (const part of parts) this.#add(part);
    this.#hasFailed = false;
    this.#wanted++;
    this.#isComplete = isLast;
    return true;
  }

  #add({ slot, key, valueBytes, bytes, isBuffer }: Part): void {
    this.#value ??= allocateLike(isBuffer ? bytes : undefined, valueBytes);
    this.#value.set(bytes, this.#filledBytes);
    this.#filledBytes += bytes.length;
    if (this.#filledBytes < valueBytes) return;
    synchronous('set', this.#store.set(slot, key, this.#value));
    this.#value = null;
    this.#filledBytes = 0;
  }
}
