// What does not fit into an entry's block: large values and long keys. Entries refer to them by number.

import { noteReleasedMemory, type Slabs } from '@slotmesh/arena';
import { HeldValue } from '../snapshots/held-value.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const PAGE_BYTES = 4096;

/** The value of one LARGE entry, and its key if that is long. */
export class LargeValue {
  readonly slot: number;
  /** The value, followed by spare room. */
  value: Uint8Array;
  /** The key if it is too long for the block, else empty. */
  readonly key: Uint8Array;

  constructor(slot: number, value: Uint8Array, key: Uint8Array) {
    this.slot = slot;
    this.value = value;
    this.key = key;
  }

  get heldBytes(): number {
    return this.value.length + this.key.length;
  }
}

export class LargeValues {
  /** Bytes of all values and keys. */
  bytes = 0;
  readonly #byNumber: LargeValue[] = [];
  readonly #freeNumbers: number[] = [];
  readonly #nothing: LargeValue = new LargeValue(0, NO_BYTES, NO_BYTES);
  readonly #slabs: Slabs;

  constructor(slabs: Slabs) {
    this.#slabs = slabs;
  }

  /** A buffer with a copy of `content`, and zeros behind it. Its first `length` bytes will be written or read soon. */
  allocate(capacity: number, length: number, content: Uint8Array): Uint8Array {
    const reused = this.#slabs.reuse(capacity);
    if (reused !== null) {
      reused.set(content);
      return reused.fill(0, content.length);
    }
    const buffer = this.#slabs.allocate(capacity);
    // Otherwise the OS would provide the memory page by page when the value is first read, which takes seconds for half a gigabyte.
    for (let at = 0; at < length; at += PAGE_BYTES) buffer[at] = 0;
    buffer.set(content);
    return buffer;
  }

  /** Takes over a value and returns its number. An empty `key` means that the key lies in the block. */
  add(slot: number, value: Uint8Array, key: Uint8Array): number {
    const large = new LargeValue(slot, value, key);
    this.bytes += large.heldBytes;
    this.#track(large);
    const number = this.#freeNumbers.pop() ?? this.#byNumber.length;
    this.#byNumber[number] = large;
    return number;
  }

  at(number: number): LargeValue {
    return this.#byNumber[number];
  }

  /** All values. Free numbers have an empty one. */
  get all(): readonly LargeValue[] {
    return this.#byNumber;
  }

  /** Replaces the buffer of a value. */
  replaceValue(large: LargeValue, value: Uint8Array): void {
    this.bytes += value.length - large.value.length;
    this.#slabs.remove(large.value);
    this.#discard(large.value);
    large.value = value;
    this.#track(large);
  }

  #discard(buffer: Uint8Array): void {
    if (HeldValue.isHeld(buffer)) HeldValue.dropped(buffer);
    else this.#slabs.recycle(buffer);
  }

  #track(large: LargeValue): void {
    this.#slabs.add(large.value, (copy) => this.replaceValue(large, copy));
  }

  /** Removes a value whose ownership moves to the caller. The entry keeps the number until {@link drop}. */
  detach(number: number): LargeValue {
    const large = this.#byNumber[number];
    this.bytes -= large.heldBytes;
    this.#slabs.remove(large.value);
    this.#byNumber[number] = this.#nothing;
    return large;
  }

  /** Frees a number and what it refers to, because the entry is deleted. */
  drop(number: number): void {
    const large = this.detach(number);
    this.#discard(large.value);
    noteReleasedMemory(large.key.length, true);
    this.#freeNumbers.push(number);
  }

  dropAll(): void {
    for (let number = 0; number < this.#byNumber.length; number++) this.drop(number);
  }
}
