// Memory for values that are too large for a segment.
//
// With a buffer for each value, the C library would keep the memory of deleted values (mapped-buffers.ts). So values are stored one
// after the other in slabs, which return to the OS as a whole. The place of a deleted value is used again only after `recycle`, because a
// snapshot may still read it. When the gaps add up, `compact` copies the values of the sparsest slab to the newest one.

import { mappedBuffer } from './mapped-buffers.ts';
import { noteReleasedMemory } from './released-memory.ts';
import { UNIT_BYTES } from './size-classes.ts';

const MEBIBYTE: number = 1024 * 1024;
const SLAB_BYTES: number = 32 * MEBIBYTE;
/** A value of this size has a mapping of its own, because to copy it would take several milliseconds. */
const OWN_MAPPING_BYTES: number = 8 * MEBIBYTE;
/** Shorter values, and all while there are only a few, get plain buffers. */
const VALUE_BYTES_MIN: number = 64 * 1024;
const PLAIN_BYTES_MAX: number = 2 * MEBIBYTE;
/** Gaps stay while they are smaller than this, or than this share of the values. */
const GAP_BYTES_MIN: number = 4 * MEBIBYTE;
const GAP_SHARE_MIN = 1 / 32;
/** The block of an element has a header, and may have spare room. What is not written costs only address space. */
const PREPARED_FACTOR = 1.25;
const PAGE_BYTES = 4096;
/** A value takes a recycled place if it fills this share of it. The search is linear, so only the latest places are kept. */
const FILLED_SHARE_MIN = 7 / 8;
const RECYCLED_COUNT_MAX = 256;

/** Gets the copy of a value. It must call {@link Slabs.remove} for the old bytes and {@link Slabs.add} for the copy. */
type Replace = (copy: Uint8Array) => void;

interface Slab {
  readonly buffer: ArrayBuffer;
  readonly values: Map<Uint8Array, Replace>;
  /** Bytes that were allocated, and those of them that are still in use. */
  filledBytes: number;
  usedBytes: number;
}

/** Allocates the buffers of large values, so that their memory can return to the OS. */
export class Slabs {
  /** The size of new slabs, without their first value. Smaller slabs release memory sooner. */
  slabBytes: number = SLAB_BYTES;
  /** Bytes of all values, in slabs or not. */
  #usedBytes = 0;
  readonly #byBuffer: WeakMap<ArrayBufferLike, Slab> = new WeakMap();
  readonly #slabs: Set<Slab> = new Set();
  #newest: Slab | null = null;
  /** The slab that {@link compact} is emptying. */
  #leaving: Slab | null = null;
  #recycled: Uint8Array[] = [];
  #prepared: { length: number; bytes: Uint8Array<ArrayBuffer>; readyBytes: number } | null = null;

  /** Bytes of deleted values whose slabs are still in use. */
  get gapBytes(): number {
    let bytes = 0;
    for (const { filledBytes, usedBytes } of this.#slabs) bytes += filledBytes - usedBytes;
    return bytes;
  }

  /** Zeros for a value, aligned to a unit. Call {@link add} when the value is stored. */
  allocate(length: number): Uint8Array {
    if (length >= OWN_MAPPING_BYTES) return new Uint8Array(this.#ownMapping(length), 0, length);
    const isPlain = length < VALUE_BYTES_MIN || this.#usedBytes + length <= PLAIN_BYTES_MAX;
    if (isPlain) return new Uint8Array(length);
    const slab = this.#slabWithRoom(length);
    const bytes = new Uint8Array(slab.buffer, slab.filledBytes, length);
    slab.filledBytes += Math.ceil(length / UNIT_BYTES) * UNIT_BYTES;
    return bytes;
  }

  /**
   * A recycled place for a value, with undefined content; null if none fits. New memory costs several times as much as the copy of the value.
   * Call {@link add} when the value is stored. @internal
   */
  reuse(length: number): Uint8Array | null {
    if (length < VALUE_BYTES_MIN) return null;
    const at = this.#recycled.findLastIndex(
      (place) => length <= place.length && length >= place.length * FILLED_SHARE_MIN,
    );
    return at < 0 ? null : this.#recycled.splice(at, 1)[0].subarray(0, length);
  }

  /** Nothing will read these removed bytes any more. @internal */
  recycle(bytes: Uint8Array): void {
    const slab = this.#slabOf(bytes);
    if (slab === undefined || slab === this.#leaving || !this.#slabs.has(slab)) return;
    if (this.#recycled.push(bytes) > RECYCLED_COUNT_MAX) this.#recycled.shift();
  }

  /**
   * A value of about `length` bytes will be allocated soon. Has the OS provide its memory up to `readyBytes` now, so that the copy of the
   * value is quick. A length of 0 gives that memory up.
   */
  prepare(length: number, readyBytes: number): void {
    if (length < OWN_MAPPING_BYTES) {
      this.#prepared = null;
      return;
    }
    if (this.#prepared?.length !== length) {
      const bytes = new Uint8Array(mappedBuffer(Math.ceil(length * PREPARED_FACTOR)));
      this.#prepared = { length, bytes, readyBytes: 0 };
    }
    const prepared = this.#prepared;
    for (; prepared.readyBytes < readyBytes; prepared.readyBytes += PAGE_BYTES) {
      prepared.bytes[prepared.readyBytes] = 0;
    }
  }

  #ownMapping(length: number): ArrayBuffer {
    const prepared = this.#prepared;
    const fits = prepared !== null && length >= prepared.length && length <= prepared.bytes.length;
    if (!fits) return mappedBuffer(length);
    this.#prepared = null;
    return prepared.bytes.buffer;
  }

  /** A value is stored in `bytes`, which may also come from elsewhere than {@link allocate}. */
  add(bytes: Uint8Array, replace: Replace): void {
    this.#usedBytes += bytes.length;
    const slab = this.#slabOf(bytes);
    if (slab === undefined) return;
    slab.values.set(bytes, replace);
    slab.usedBytes += bytes.length;
    this.#slabs.add(slab);
  }

  /** The value is gone. Its bytes do not change, and stay readable for as long as something refers to them. */
  remove(bytes: Uint8Array): void {
    this.#usedBytes -= bytes.length;
    const slab = this.#slabOf(bytes);
    if (slab === undefined) {
      noteReleasedMemory(bytes.length, true);
      return;
    }
    slab.values.delete(bytes);
    slab.usedBytes -= bytes.length;
    if (slab.values.size === 0 && slab !== this.#newest) this.#release(slab);
  }

  /** Copies one value out of a sparse slab, and returns its length. 0 means that nothing is left to do. */
  compact(): number {
    for (;;) {
      this.#leaving ??= this.#slabToEmpty();
      const slab = this.#leaving;
      if (slab === null) return 0;
      if (slab === this.#newest) this.#newest = null;
      this.#forgetRecycled(slab);
      for (const [bytes, replace] of slab.values) {
        const copy = this.allocate(bytes.length);
        copy.set(bytes);
        replace(copy);
        return bytes.length;
      }
      this.#release(slab);
    }
  }

  /** Reading `buffer` is slow for a short array, which V8 keeps on its heap. */
  #slabOf(bytes: Uint8Array): Slab | undefined {
    return bytes.length < VALUE_BYTES_MIN ? undefined : this.#byBuffer.get(bytes.buffer);
  }

  #slabWithRoom(length: number): Slab {
    const last = this.#newest;
    if (last !== null) {
      const { filledBytes, buffer } = last;
      if (filledBytes + length <= buffer.byteLength) return last;
      if (last.values.size === 0) this.#release(last);
    }
    const buffer = mappedBuffer(Math.min(this.slabBytes + length, SLAB_BYTES));
    const slab: Slab = { buffer, values: new Map(), filledBytes: 0, usedBytes: 0 };
    this.#byBuffer.set(buffer, slab);
    this.#slabs.add(slab);
    this.#newest = slab;
    return slab;
  }

  /** The slab with the largest share of gaps. Null if the gaps are not worth the copies. */
  #slabToEmpty(): Slab | null {
    if (this.gapBytes < Math.max(GAP_BYTES_MIN, this.#usedBytes * GAP_SHARE_MIN)) return null;
    const usedShare = ({ usedBytes, filledBytes }: Slab): number => usedBytes / filledBytes;
    let best: Slab | null = null;
    for (const slab of this.#slabs) {
      if (best === null || usedShare(slab) < usedShare(best)) best = slab;
    }
    return best;
  }

  #forgetRecycled({ buffer }: Slab): void {
    this.#recycled = this.#recycled.filter((place) => place.buffer !== buffer);
  }

  #release(slab: Slab): void {
    this.#forgetRecycled(slab);
    this.#slabs.delete(slab);
    if (slab === this.#leaving) this.#leaving = null;
    noteReleasedMemory(slab.filledBytes, true);
  }
}
