// Hot path: per command on a link with receipts. A queue of byte strings with rising numbers, in one buffer off the JavaScript heap.

import { writeBytes } from '@slotmesh/arena';

const FIRST_BYTES = 128;
/** A larger buffer is given up when most of it is unused. */
const KEPT_BYTES = 16 * 1024;
/** A new buffer has room for twice its entries, but not for more than this beyond them. */
const SPARE_BYTES_MAX = 4 * 1024 * 1024;
/** What the heap needs for one entry. */
export const ENTRY_BYTES = 16;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export class NumberedBytes {
  /** Entry `i` is `bytes[startAt(i), endAt(i))`. A change of the queue may move the entries. */
  bytes: Uint8Array = NO_BYTES;
  readonly #numbers: number[] = [];
  readonly #ends: number[] = [];
  /** The entries before this index of the two arrays were dropped. */
  #first = 0;

  get length(): number {
    return this.#numbers.length - this.#first;
  }

  /** The bytes of the entries, with {@link ENTRY_BYTES} for each. */
  get usedBytes(): number {
    return this.startAt(this.length) - this.startAt(0) + this.length * ENTRY_BYTES;
  }

  numberAt(i: number): number {
    return this.#numbers[this.#first + i];
  }

  startAt(i: number): number {
    return this.#first + i === 0 ? 0 : this.#ends[this.#first + i - 1];
  }

  endAt(i: number): number {
    return this.#ends[this.#first + i];
  }

  /** -1 if no entry has this number. */
  indexOf(number: number): number {
    const i = this.#countBelow(number);
    return i < this.length && this.numberAt(i) === number ? i : -1;
  }

  /** The part of {@link usedBytes} that entries with a higher number take. */
  usedBytesAfter(number: number): number {
    const i = this.#countBelow(number + 1);
    return this.startAt(this.length) - this.startAt(i) + (this.length - i) * ENTRY_BYTES;
  }

  #countBelow(number: number): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.numberAt(middle) < number) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Adds a copy of `bytes[start, end)`. */
  push(number: number, bytes: Uint8Array, start: number, end: number): void {
    const size = end - start;
    if (this.startAt(this.length) + size > this.bytes.length) this.#compact(size);
    const at = this.startAt(this.length);
    writeBytes(this.bytes, at, bytes, start, end);
    this.#numbers.push(number);
    this.#ends.push(at + size);
  }

  /** Drops the entries up to and including this number. */
  dropUpTo(number: number): void {
    const numbers = this.#numbers;
    const before = this.#first;
    while (this.#first < numbers.length && numbers[this.#first] <= number) this.#first++;
    if (this.#first === before) return;
    if (this.bytes.length > KEPT_BYTES && 8 * this.usedBytes < this.bytes.length) this.#compact(0);
  }

  dropLast(): void {
    this.#numbers.pop();
    this.#ends.pop();
  }

  /** Moves the entries to the start of a buffer that has room for `size` more bytes. */
  #compact(size: number): void {
    const { length } = this;
    const start = this.startAt(0);
    const end = this.startAt(length);
    const needed = Math.max(
      FIRST_BYTES,
      end - start + size + Math.min(end - start, SPARE_BYTES_MAX),
    );
    const fits =
      needed <= this.bytes.length && this.bytes.length <= Math.max(KEPT_BYTES, 4 * needed);
    if (fits) this.bytes.copyWithin(0, start, end);
    else {
      const bytes = new Uint8Array(needed);
      writeBytes(bytes, 0, this.bytes, start, end);
      this.bytes = bytes;
    }
    for (let i = 0; i < length; i++) {
      this.#numbers[i] = this.#numbers[this.#first + i];
      this.#ends[i] = this.#ends[this.#first + i] - start;
    }
    this.#numbers.length = length;
    this.#ends.length = length;
    this.#first = 0;
  }
}
