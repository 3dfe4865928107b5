// Hot path: per name. A set of names off the JavaScript heap: keys, channels or patterns that the server keeps for its clients.
//
// A name is bytes with a tag, such as the number of its database. It has a small id, by which callers keep more about it.

import { type KeyProbe, noteReleasedMemory, sameBytes, writeBytes } from '@slotmesh/arena';
import { HashedIds, Integers, NONE } from './columns.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const FIRST_BYTES = 256;
/** A larger buffer is freed when the table is emptied. */
const KEPT_BYTES = 16 * 1024;
/** Positions are unsigned 32-bit integers. */
const BUFFER_BYTES_MAX: number = 2 ** 32 - 1;
/** V8 keeps arrays of up to this size on its heap, and has to move one before the probe can read its words. A copy costs less. */
const SHORT: Uint8Array = new Uint8Array(64);
/** Spreads small numbers over 32 bits. */
export const GOLDEN_RATIO: number = 0x9e3779b1 | 0;

/** Answers whether it has the name `bytes[start, end)` with this tag. */
export interface NameSet {
  includes(tag: number, bytes: Uint8Array, start: number, end: number): boolean;
}

export class NameTable implements NameSet {
  /** Holds the bytes of all names. {@link add} may replace or overwrite it; nothing else changes its bytes. */
  buffer: Uint8Array = NO_BYTES;
  /** The sum of the lengths of all names. */
  nameBytes = 0;
  readonly #probe: KeyProbe;
  readonly #ids = new HashedIds();
  readonly #tags = new Integers();
  /** For each id the start of its name, and the length. */
  readonly #ranges = new Integers();
  /** New names are appended here. The bytes of removed names stay until the buffer is full. */
  #used = 0;

  /** The probe has a secret key, so clients cannot choose names with equal hashes. Tables may share it. */
  constructor(probe: KeyProbe) {
    this.#probe = probe;
  }

  get size(): number {
    return this.#ids.size;
  }

  /** All ids are below this. Without removals, ids are in the order in which the names were added. */
  get end(): number {
    return this.#ids.end;
  }

  has(id: number): boolean {
    return this.#ids.has(id);
  }

  hashOf(id: number): number {
    return this.#ids.hashOf(id);
  }

  tagOf(id: number): number {
    return this.#tags.at(id);
  }

  startOf(id: number): number {
    return this.#ranges.at(2 * id) >>> 0;
  }

  lengthOf(id: number): number {
    return this.#ranges.at(2 * id + 1);
  }

  endOf(id: number): number {
    return this.startOf(id) + this.lengthOf(id);
  }

  /** A view that is valid until the next {@link add}, also if the name is removed. */
  bytesOf(id: number): Uint8Array {
    return this.buffer.subarray(this.startOf(id), this.endOf(id));
  }

  includes(tag: number, bytes: Uint8Array, start: number, end: number): boolean {
    return this.find(tag, bytes, start, end) !== NONE;
  }

  /** The id of a name, or `NONE`. */
  find(tag: number, bytes: Uint8Array, start: number, end: number): number {
    if (this.#ids.size === 0) return NONE;
    return this.#find(this.#hash(tag, bytes, start, end), tag, bytes, start, end);
  }

  /** The id of a name. It is added if it is new. */
  add(tag: number, bytes: Uint8Array, start: number, end: number): number {
    const hash = this.#hash(tag, bytes, start, end);
    const found = this.#find(hash, tag, bytes, start, end);
    if (found !== NONE) return found;
    const length = end - start;
    if (this.#used + length > this.buffer.length) this.#makeRoom(length);
    writeBytes(this.buffer, this.#used, bytes, start, end);
    const id = this.#ids.add(hash);
    this.#tags.set(id, tag);
    this.#ranges.set(2 * id, this.#used);
    this.#ranges.set(2 * id + 1, length);
    this.#used += length;
    this.nameBytes += length;
    return id;
  }

  remove(id: number): void {
    this.nameBytes -= this.lengthOf(id);
    this.#ids.remove(id);
    if (this.#ids.size === 0) this.clear();
  }

  clear(): void {
    this.#ids.clear();
    this.#tags.clear();
    this.#ranges.clear();
    if (this.buffer.length > KEPT_BYTES) {
      noteReleasedMemory(this.buffer.length, true);
      this.buffer = NO_BYTES;
    }
    this.#used = 0;
    this.nameBytes = 0;
  }

  /** Empties the table, and leaves its buffer to the caller. */
  release(): Uint8Array {
    const { buffer } = this;
    this.buffer = NO_BYTES;
    this.clear();
    return buffer;
  }

  #hash(tag: number, bytes: Uint8Array, start: number, end: number): number {
    if (bytes.length > SHORT.length) this.#probe.read(bytes, start, end);
    else {
      writeBytes(SHORT, 0, bytes, start, end);
      this.#probe.read(SHORT, 0, end - start);
    }
    return (this.#probe.hash + Math.imul(tag, GOLDEN_RATIO)) | 0;
  }

  #find(hash: number, tag: number, bytes: Uint8Array, start: number, end: number): number {
    for (let id = this.#ids.first(hash); id !== NONE; id = this.#ids.next(id)) {
      if (this.lengthOf(id) !== end - start || this.tagOf(id) !== tag) continue;
      if (sameBytes(this.buffer, this.startOf(id), bytes, start, end)) return id;
    }
    return NONE;
  }

  /** Moves the names to a new buffer without gaps. Its free part is large enough to pay for the next move. */
  #makeRoom(length: number): void {
    const size = Math.max(FIRST_BYTES, 2 * this.nameBytes + this.end + length);
    const buffer = new Uint8Array(Math.min(size, BUFFER_BYTES_MAX));
    if (this.#used === this.nameBytes) buffer.set(this.buffer.subarray(0, this.#used));
    else {
      let at = 0;
      for (let id = 0; id < this.end; id++) {
        if (!this.has(id)) continue;
        writeBytes(buffer, at, this.buffer, this.startOf(id), this.endOf(id));
        this.#ranges.set(2 * id, at);
        at += this.lengthOf(id);
      }
    }
    this.buffer = buffer;
    this.#used = this.nameBytes;
  }
}
