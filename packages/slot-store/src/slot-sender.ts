// The sending side of a move between two stores.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { isBuffer } from './buffer-class.ts';
import { encodePiece, type Part } from './piece.ts';
import { type SlotStore, StoreError, synchronous } from './slot-store.ts';

/** Bounds the time for which one piece holds up either side. */
const PIECE_BYTES = 256 * 1024;
/** What a key counts beside its name and value, so that tiny keys fill a piece too. */
const KEY_COST_BYTES = 64;

/**
 * Reads slots as numbered pieces of about 256 KiB, for a `SlotReceiver`. The slots must not change from the first piece on.
 * It deletes nothing: drop the slots once the receiver is complete and owns them.
 */
export class SlotSender {
  readonly #pieces: Iterator<Uint8Array, undefined>;
  #index = -1;
  #piece: Uint8Array | null = null;

  constructor(store: SlotStore, slots: SlotSet) {
    this.#pieces = piecesOf(store, slots);
  }

  /**
   * The piece that the receiver asks for with its `wanted`: the next one, or the latest again. Null for any other number.
   * Throws a `StoreError`, or what the store throws; the move then has to start again.
   */
  piece(index: number): Uint8Array | null {
    if (index === this.#index + 1) {
      this.#piece = this.#pieces.next().value ?? null;
      this.#index = index;
    }
    return index === this.#index ? this.#piece : null;
  }
}

function* piecesOf(store: SlotStore, slots: SlotSet): Generator<Uint8Array, undefined> {
  let index = 0;
  let parts: Part[] = [];
  let roomBytes = PIECE_BYTES;
  for (const [slot, key, value] of entriesOf(store, slots)) {
    let at = 0;
    do {
      if (roomBytes <= 0) {
        yield encodePiece({ index: index++, isLast: false, parts });
        parts = [];
        roomBytes = PIECE_BYTES;
      }
      const bytes = value.subarray(at, at + roomBytes);
      parts.push({ slot, key, valueBytes: value.length, bytes, isBuffer: isBuffer(value) });
      at += bytes.length;
      roomBytes -= bytes.length + key.length + KEY_COST_BYTES;
    } while (at < value.length);
  }
  yield encodePiece({ index, isLast: true, parts });
}

function* entriesOf(store: SlotStore, slots: SlotSet): Generator<[number, string, Uint8Array]> {
  for (const slot of slots) {
    const keys = synchronous('keys', store.keys(slot));
    if (typeof keys?.[Symbol.iterator] !== 'function') {
      throw new StoreError(
        'BAD_STORE',
        'store.keys must return an iterable, also for an empty slot',
      );
    }
    for (const key of keys) {
      if (typeof key !== 'string')
        throw new StoreError('BAD_STORE', 'store.keys must yield strings');
      const value = synchronous('get', store.get(slot, key));
      if (value === undefined) continue;
      if (!ArrayBuffer.isView(value) || value.BYTES_PER_ELEMENT !== 1) {
        throw new StoreError('BAD_STORE', 'store.get must return a Uint8Array or undefined');
      }
      yield [slot, key, value];
    }
  }
}
