// Hot path: the old bytes of what a handler changes in place, so that an exception changes nothing; bench in apps/node/bench/bloom.bench.ts.
//
// Working on a copy would be simpler, but would copy a chunk and its branches for each changed bit. A handler may make millions of edits,
// so the log is off the JavaScript heap.

import type { BlobValue } from './blob-value.ts';

/** Behind the old bytes of an edit: the argument with its key, its start, its old length and its new length. */
const TRAILER_BYTES = 16;
/** A larger buffer is given up after its call. */
const KEPT_BYTES = 4096;

export class EditLog {
  #bytes: Uint8Array = new Uint8Array(KEPT_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  /** The position of the next edit. */
  get length(): number {
    return this.#length;
  }

  /** To be called before the edit. */
  add(argument: number, value: BlobValue, start: number, end: number, length: number): void {
    const at = this.#length + end - start;
    if (at + TRAILER_BYTES > this.#bytes.length) {
      this.#reallocate(Math.max(at + KEPT_BYTES, 2 * this.#length));
    }
    if (end === start + 1) this.#bytes[this.#length] = value.getUint8(start);
    else value.copyTo(this.#bytes, this.#length, start, end);
    const view = this.#view;
    view.setInt32(at, argument, true);
    view.setInt32(at + 4, start, true);
    view.setInt32(at + 8, end - start, true);
    view.setInt32(at + 12, length, true);
    this.#length = at + TRAILER_BYTES;
  }

  /** Undoes the edits from a position on, the last one first. */
  undo(position: number, valueAt: (argument: number) => BlobValue): void {
    while (this.#length > position) {
      const at = this.#length - TRAILER_BYTES;
      const [argument, start, oldLength, length] = [0, 4, 8, 12].map((offset) =>
        this.#view.getInt32(at + offset, true),
      );
      this.#length = at - oldLength;
      valueAt(argument).replace(start, start + length, this.#bytes, this.#length, oldLength);
    }
  }

  /** The edits from a position on stay. */
  truncate(position: number): void {
    this.#length = position;
    if (position === 0 && this.#bytes.length > KEPT_BYTES) this.#reallocate(KEPT_BYTES);
  }

  #reallocate(capacity: number): void {
    const bytes = new Uint8Array(capacity);
    bytes.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

/** Handlers do not pause, and an inner one ends first. So one log serves all servers. */
export const EDITS: EditLog = new EditLog();
