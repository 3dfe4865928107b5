// Values outside of the keyspace: a collection that is built before it gets a key, or one of several that are read at a time.

import { clearBytes, writeBytes } from '@slotmesh/arena';
import type { ValueCell } from './value.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const FIRST_BYTES = 64;
/** A larger buffer is given up when the cell is cleared. */
const KEPT_BYTES_MAX = 16 * 1024;

/** A value in a buffer of its own. */
export class BufferCell implements ValueCell {
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;
  #buffer: Uint8Array = NO_BYTES;

  /** Shows a value that lies elsewhere. It is copied before it changes. */
  show(bytes: Uint8Array, start: number, end: number): void {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
  }

  /** Forgets the value. The blocks to which it refers are not released. */
  clear(): void {
    if (this.#buffer.length > KEPT_BYTES_MAX) this.#buffer = NO_BYTES;
    this.show(this.#buffer, 0, 0);
  }

  /** Replaces the value by `length` undefined bytes. */
  reset(length: number): void {
    if (length > this.#buffer.length) {
      this.#buffer = new Uint8Array(Math.max(FIRST_BYTES, 2 * length));
    }
    this.show(this.#buffer, 0, length);
  }

  resize(length: number): void {
    const { bytes, start } = this;
    const kept = Math.min(this.end - start, length);
    this.reset(length);
    if (this.bytes !== bytes) writeBytes(this.bytes, 0, bytes, start, start + kept);
    clearBytes(this.bytes, kept, length);
  }
}
