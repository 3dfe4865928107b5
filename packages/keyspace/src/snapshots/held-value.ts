// Large strings as of one moment, without a copy. The holder keeps the buffer of the value. Before a command changes that buffer in
// place, the holder gets copies of the pages that will change. So one SETBIT in a bitmap of 100 MB copies one page.

import { BLOCK_UNITS_MAX, copyBytes, UNIT_BYTES } from '@slotmesh/arena';

const PAGE_BYTES: number = 32 * 1024;

/** A holder may come from another copy of this package than the keyspace, so they share neither private members nor variables. */
interface Holder {
  copyPages(start: number, end: number): void;
  count(bytes: number): void;
}

/** The holders of each buffer. A buffer keeps its identity when its key is renamed or moves to another database. */
type Holders = WeakMap<Uint8Array, Holder[]>;

/** A property of the ArrayBuffer. One of the view would change its shape, and slow down all code that reads bytes. */
const HOLDERS = Symbol.for('slotmesh.holders');

function holdersIn({ buffer }: Uint8Array): Holders | undefined {
  return (buffer as { [HOLDERS]?: Holders })[HOLDERS];
}

/** A string of a snapshot that can be read later, whatever happens to its key. */
export class HeldValue {
  /** Longer values have a buffer of their own, so they can be held. */
  static readonly BYTES_MIN: number = BLOCK_UNITS_MAX * UNIT_BYTES;

  readonly length: number;
  readonly #buffer: Uint8Array;
  readonly #meter: { heldBytes: number };
  /** Copies of changed pages, by their number. */
  readonly #pages = new Map<number, Uint8Array>();
  readonly #holders: Holders;
  readonly #holder: Holder = {
    copyPages: (start, end) => this.#copyPages(start, end),
    count: (bytes) => this.#count(bytes),
  };
  #heldBytes = 0;

  /**
   * Holds `buffer[0, length)`: the `valueBytes` and `valueEnd` of a snapshot's entry that is longer than {@link BYTES_MIN}. Memory that
   * only the holder needs is added to `meter`, until {@link release}.
   */
  constructor(buffer: Uint8Array, length: number, meter: { heldBytes: number }) {
    this.length = length;
    this.#buffer = buffer;
    this.#meter = meter;
    this.#holders = holdersIn(buffer) ?? new WeakMap();
    Object.defineProperty(buffer.buffer, HOLDERS, { value: this.#holders });
    this.#holders.set(buffer, [...(this.#holders.get(buffer) ?? []), this.#holder]);
  }

  /** Call this before `buffer[start, end)` changes. */
  static beforeChange(buffer: Uint8Array, start: number, end: number): void {
    const holders = holdersIn(buffer)?.get(buffer);
    if (holders !== undefined) for (const holder of holders) holder.copyPages(start, end);
  }

  /** Whether a holder may still read `buffer`, which a key has. @internal */
  static isHeld(buffer: Uint8Array): boolean {
    return holdersIn(buffer)?.has(buffer) ?? false;
  }

  /** Call this when no key has `buffer` any more. */
  static dropped(buffer: Uint8Array): void {
    const holders = holdersIn(buffer)?.get(buffer);
    if (holders === undefined) return;
    holdersIn(buffer)?.delete(buffer);
    for (const holder of holders) holder.count(buffer.length);
  }

  /** The bytes from `start` to `end` as they were. Valid until the keyspace changes. */
  part(start: number, end: number): Uint8Array {
    let part = this.#buffer.subarray(start, end);
    let isCopy = false;
    for (let number = Math.floor(start / PAGE_BYTES); number * PAGE_BYTES < end; number++) {
      const page = this.#pages.get(number);
      if (page === undefined) continue;
      if (!isCopy) part = copyBytes(part, 0, part.length);
      isCopy = true;
      const offset = number * PAGE_BYTES - start;
      part.set(page.subarray(Math.max(0, -offset), part.length - offset), Math.max(0, offset));
    }
    return part;
  }

  release(): void {
    const others =
      this.#holders.get(this.#buffer)?.filter((holder) => holder !== this.#holder) ?? [];
    if (others.length > 0) this.#holders.set(this.#buffer, others);
    else this.#holders.delete(this.#buffer);
    this.#pages.clear();
    this.#count(-this.#heldBytes);
  }

  #copyPages(start: number, end: number): void {
    const stop = Math.min(end, this.length);
    if (start >= stop) return;
    for (let number = Math.floor(start / PAGE_BYTES); number * PAGE_BYTES < stop; number++) {
      if (this.#pages.has(number)) continue;
      const from = number * PAGE_BYTES;
      const page = copyBytes(this.#buffer, from, Math.min(from + PAGE_BYTES, this.length));
      this.#pages.set(number, page);
      this.#count(page.length);
    }
  }

  #count(bytes: number): void {
    this.#heldBytes += bytes;
    this.#meter.heldBytes += bytes;
  }
}
