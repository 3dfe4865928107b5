// A value is bytes that the server owns, off the JavaScript heap. Up to 16 kB they are stored in one piece. A larger value is a tree of
// such chunks, so a change in the middle of 100 MB moves only one chunk.

/** The bytes of a key. Numbers are little-endian. A position outside of the value throws a `RangeError`. */
export interface Value {
  readonly length: number;
  getUint8(at: number): number;
  getUint32(at: number): number;
  getFloat64(at: number): number;
  /** A copy of the bytes from `start` up to `end`; all by default. */
  slice(start?: number, end?: number): Uint8Array;
  /**
   * The bytes from `at` to the end of their chunk, without a copy: at least one. The view is valid until the next change of any value, or
   * the next `yield` of a `save`. Never write to it.
   */
  chunkAt(at: number): Uint8Array;
}

/** A value that can be changed. Growth beyond the server's limits throws a `CommandError`. */
export interface WritableValue extends Value {
  setUint8(at: number, value: number): void;
  setUint32(at: number, value: number): void;
  setFloat64(at: number, value: number): void;
  /** Replaces the bytes from `start` up to `end` by a copy of `bytes`, which may have another length. */
  splice(start: number, end: number, bytes: Uint8Array): void;
  /** Cuts the value, or appends zero bytes. */
  resize(length: number): void;
}

/** Every value that the server gives out has these numbers too. Where a callback is declared with {@link Value}, it may ask for this type. */
export interface StoredValue extends Value {
  getBigInt64(at: number): bigint;
  getBigUint64(at: number): bigint;
  getFloat32(at: number): number;
}

/** The same for a value that can be changed. An integer that does not fit wraps around, as in a `DataView`. */
export interface WritableStoredValue extends StoredValue, WritableValue {
  setBigInt64(at: number, value: bigint): void;
  setBigUint64(at: number, value: bigint): void;
  setFloat32(at: number, value: number): void;
}
