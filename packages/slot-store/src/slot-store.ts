// Any store of keys and values, as a move of slots sees it.

/** Data that is kept by hash slot. All four functions are synchronous. */
export interface SlotStore {
  /** The keys of a slot. The iterator is read in several steps, while the slot does not change. */
  keys(slot: number): Iterable<string>;
  /** Undefined skips the key. The bytes must not change until the move has ended. */
  get(slot: number, key: string): Uint8Array | undefined;
  /** The store may keep `value`. */
  set(slot: number, key: string, value: Uint8Array): void;
  /** Deletes all keys of a slot, which may have none. */
  drop(slot: number): void;
}

/** `BAD_STORE`: a function of the store has returned the wrong type. `BAD_PIECE`: the bytes are not a piece of this move. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
  readonly code: 'BAD_STORE' | 'BAD_PIECE';

  constructor(code: StoreError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

/** Refuses a promise: the source would delete data that the target has not stored yet. */
export function synchronous<T>(name: keyof SlotStore, result: T): T {
  if (typeof (result as { then?: unknown } | undefined)?.then !== 'function') return result;
  throw new StoreError('BAD_STORE', `store.${name} returned a promise, but must be synchronous`);
}
