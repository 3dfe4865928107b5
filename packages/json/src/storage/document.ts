// Hot path. Scans go through a window onto one chunk of the value, so that they are plain array accesses.

import { CommandError, type Value, type WritableValue } from '@slotmesh/extension';
import { NO_BYTES, type Output, uint32At } from '../buffers.ts';
import type { Budget } from '../limits.ts';
import { VERSION } from './layout.ts';

/** The bytes of a document during one command: of a key, or of an argument. */
export class Document {
  readonly budget: Budget;
  readonly rootStart: number;
  length: number;
  window: Uint8Array;
  /** The work of reading that has not been charged. Only searches charge it, so an edit or a reply is never refused halfway. */
  work = 0;
  #windowStart = 0;
  readonly #value: Value | null;

  /** Bytes are the result of `encode`, and have no version. */
  constructor(source: Value | Uint8Array, budget: Budget) {
    const isBytes = ArrayBuffer.isView(source);
    this.budget = budget;
    this.rootStart = isBytes ? 0 : 1;
    this.length = source.length;
    this.window = isBytes ? source : NO_BYTES;
    this.#value = isBytes ? null : source;
    if (!isBytes && this.byte(0) !== VERSION) {
      throw new CommandError(`ERR the document has the unknown layout version ${this.byte(0)}`);
    }
    budget.allowFor(this.length);
  }

  /** Charges the budget for this work and for the reads since the last call. */
  charge(work: number): void {
    this.budget.spend(this.work + work);
    this.work = 0;
  }

  /** Makes `window` cover a range. Returns the index of `start` in it. */
  open(start: number, end: number): number {
    if (start < this.#windowStart || end - this.#windowStart > this.window.length) {
      this.#moveWindow(start, end);
    }
    return start - this.#windowStart;
  }

  /** Must be called after other commands have run. */
  closeWindow(): void {
    this.window = NO_BYTES;
  }

  byte(at: number): number {
    return this.#value === null ? this.window[at] : this.#value.getUint8(at);
  }

  uint32(at: number): number {
    return this.#value === null ? uint32At(this.window, at) : this.#value.getUint32(at) | 0;
  }

  /** Valid until the next change of any value. */
  view(start: number, end: number): Uint8Array {
    const index = this.open(start, end);
    this.work += end - start;
    return this.window.subarray(index, index + end - start);
  }

  copyTo(out: Output, start: number, end: number): void {
    for (let at = start; at < end; ) {
      const index = this.open(at, at + 1);
      const count = Math.min(end - at, this.window.length - index);
      out.copy(this.window, index, index + count);
      at += count;
    }
  }

  splice(start: number, end: number, bytes: Uint8Array): void {
    this.#edit().splice(start, end, bytes);
    this.length += bytes.length - (end - start);
  }

  setByte(at: number, value: number): void {
    this.#edit().setUint8(at, value);
  }

  setUint32(at: number, value: number): void {
    this.#edit().setUint32(at, value);
  }

  /** Counts as a change. RedisJSON notifies about some commands also if they leave the document as it was. */
  touch(): void {
    this.setByte(0, VERSION);
  }

  #edit(): WritableValue {
    this.closeWindow();
    return this.#value as WritableValue;
  }

  #moveWindow(start: number, end: number): void {
    const value = this.#value!;
    const chunk = value.chunkAt(start);
    this.window = end - start <= chunk.length ? chunk : value.slice(start, end);
    this.#windowStart = start;
  }
}
