// Hot path: a blob as extensions see it, with checked positions; bench in apps/node/bench/bloom.bench.ts.

import { writeBytes } from '@slotmesh/arena';
import { type Collections, Form, formOf, type ValueCell } from '@slotmesh/collections';
import type { WritableStoredValue } from '@slotmesh/extension';
import { VALUE_BYTES_MAX } from '@slotmesh/keyspace';

/** Observes the changes of a value. Each replaces the bytes from `start` to `end` by `length` others. */
export interface ValueOwner {
  /** May throw to refuse the change. */
  beforeChange(value: BlobValue, start: number, end: number, length: number): void;
  afterChange?(value: BlobValue, start: number, end: number, length: number): void;
}

/** Owns a value that is filled from stored data, which no setting may refuse. */
export const LOADER: ValueOwner = {
  beforeChange(value, start, end, length) {
    if (value.length - (end - start) + length > VALUE_BYTES_MAX) {
      throw new RangeError('the value is too large');
    }
  },
};

/** Among the flags of the blob: more bytes of the value will arrive from another node. No code of an extension sees such a value. */
const PARTIAL = 0x80;
/** The five bits below it have the version of the type that has last changed the value. */
const VERSION_SHIFT = 2;
export const VERSION_MAX = 31;
/** Thrown when {@link BlobValue.chunksLeft} is used up. */
const READ_LIMIT = new RangeError('the check has read too much of the value');

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NUMBER_BYTES: Uint8Array = new Uint8Array(8);
const NUMBER = new DataView(NUMBER_BYTES.buffer);
/** Writes have their own buffer, because a snapshot may read numbers of the old value in the middle of a change. */
const WRITTEN_BYTES: Uint8Array = new Uint8Array(8);
const WRITTEN = new DataView(WRITTEN_BYTES.buffer);
/** No chunk, and so no view, is longer. */
export const CHUNK_BYTES: number = 16 * 1024;
const SPLICED_BYTES: Uint8Array = new Uint8Array(CHUNK_BYTES);

export class BlobValue implements WritableStoredValue {
  readonly cell: ValueCell;
  /** Null: the value cannot be changed. */
  owner: ValueOwner | null;
  length: number;
  /** A change has begun and has not finished, for example because the stack was exhausted. */
  isTorn = false;
  /** Reads fail after this many further chunks. Negative: no limit. */
  chunksLeft = -1;
  readonly #blobs: Collections['blobs'];
  /** The chunk that was used last. */
  readonly #chunk = { bytes: NO_BYTES, offset: 0, from: 0, to: 0 };
  #ownsChunk = false;
  #isClosed = false;
  /** {@link chunkAt} has given out a view, which the bytes of a splice may be. */
  #hasViews = false;

  constructor({ blobs }: Collections, cell: ValueCell, owner: ValueOwner | null = null) {
    if (cell.end === cell.start) blobs.create(cell);
    this.#blobs = blobs;
    this.cell = cell;
    this.owner = owner;
    this.length = blobs.lengthOf(cell);
  }

  getUint8(at: number): number {
    const chunk = this.#chunk;
    if (!(at >= chunk.from && at < chunk.to && at === (at | 0))) {
      this.#check(at, at + 1);
      this.#locate(at, false);
    }
    return chunk.bytes[chunk.offset + at];
  }

  getUint32(at: number): number {
    const chunk = this.#chunk;
    if (!(at >= chunk.from && at + 4 <= chunk.to && at === (at | 0))) {
      this.#check(at, at + 4);
      this.#locate(at, false);
      if (at + 4 > chunk.to) return this.#number(at, 4).getUint32(0, true);
    }
    const { bytes } = chunk;
    const i = chunk.offset + at;
    return (bytes[i] | (bytes[i + 1] << 8) | (bytes[i + 2] << 16) | (bytes[i + 3] << 24)) >>> 0;
  }

  getBigInt64(at: number): bigint {
    return this.#number(at, 8).getBigInt64(0, true);
  }

  getBigUint64(at: number): bigint {
    return this.#number(at, 8).getBigUint64(0, true);
  }

  getFloat32(at: number): number {
    return this.#number(at, 4).getFloat32(0, true);
  }

  getFloat64(at: number): number {
    return this.#number(at, 8).getFloat64(0, true);
  }

  slice(start = 0, end: number = this.length): Uint8Array {
    this.#check(start, end);
    if (this.chunksLeft >= 0) this.#countChunks(Math.floor((end - start) / CHUNK_BYTES));
    const copy = new Uint8Array(end - start);
    this.copyTo(copy, 0, start, end);
    return copy;
  }

  chunkAt(at: number): Uint8Array {
    this.#check(at, at + 1);
    this.#locate(at, false);
    this.#hasViews = true;
    const { bytes, offset, to } = this.#chunk;
    return bytes.subarray(offset + at, offset + to);
  }

  setUint8(at: number, value: number): void {
    const owner = this.#ownerFor(at, at + 1);
    owner.beforeChange(this, at, at + 1, 1);
    this.#ownChunk(at);
    this.#chunk.bytes[this.#chunk.offset + at] = value;
    owner.afterChange?.(this, at, at + 1, 1);
  }

  setUint32(at: number, value: number): void {
    WRITTEN.setUint32(0, value, true);
    this.#change(at, at + 4, WRITTEN_BYTES, 4);
  }

  setBigInt64(at: number, value: bigint): void {
    WRITTEN.setBigInt64(0, value, true);
    this.#change(at, at + 8, WRITTEN_BYTES, 8);
  }

  setBigUint64(at: number, value: bigint): void {
    WRITTEN.setBigUint64(0, value, true);
    this.#change(at, at + 8, WRITTEN_BYTES, 8);
  }

  setFloat32(at: number, value: number): void {
    WRITTEN.setFloat32(0, value, true);
    this.#change(at, at + 4, WRITTEN_BYTES, 4);
  }

  setFloat64(at: number, value: number): void {
    WRITTEN.setFloat64(0, value, true);
    this.#change(at, at + 8, WRITTEN_BYTES, 8);
  }

  splice(start: number, end: number, bytes: Uint8Array): void {
    if (!isBytes(bytes)) throw new TypeError('splice takes a Uint8Array');
    const mayOverlap = this.#hasViews && bytes.length <= CHUNK_BYTES;
    const source = mayOverlap ? keptCopy(bytes) : bytes;
    this.#change(start, end, source, bytes.length);
  }

  resize(length: number): void {
    if (!Number.isInteger(length)) throw new RangeError(`${length} is no length`);
    const kept = Math.min(length, this.length);
    this.#change(kept, this.length, null, length - kept);
  }

  // ---- for the engine --------------------------------------------------------------------------------------------

  get isPartial(): boolean {
    return (this.cell.bytes[flagsAt(this.cell)] & PARTIAL) !== 0;
  }

  set isPartial(isPartial: boolean) {
    this.#setBits(PARTIAL, isPartial ? PARTIAL : 0);
  }

  get version(): number {
    return versionOf(this.cell);
  }

  set version(version: number) {
    if (version !== this.version)
      this.#setBits(VERSION_MAX << VERSION_SHIFT, version << VERSION_SHIFT);
  }

  #setBits(mask: number, bits: number): void {
    const { cell } = this;
    cell.resize(cell.end - cell.start);
    const at = flagsAt(cell);
    cell.bytes[at] = (cell.bytes[at] & ~mask) | bits;
  }

  *chunks(): Generator<Uint8Array> {
    for (let at = 0; at < this.length; ) {
      const chunk = this.chunkAt(at);
      at += chunk.length;
      yield chunk;
    }
  }

  copyTo(target: Uint8Array, targetAt: number, start: number, end: number): void {
    for (let at = start; at < end; ) {
      this.#locate(at, false);
      const { bytes, offset, to } = this.#chunk;
      writeBytes(target, targetAt + at - start, bytes, offset + at, offset + Math.min(to, end));
      at = to;
    }
  }

  /** As {@link splice} with `length` bytes from `source[from]` on, unchecked and unseen by the owner. Without a source, new bytes are zero. */
  replace(
    start: number,
    end: number,
    source: Uint8Array | null,
    from: number,
    length: number,
  ): void {
    this.isTorn = true;
    const newEnd = start + length;
    if (newEnd !== end) {
      if (newEnd > end) this.#blobs.insert(this.cell, end, newEnd - end);
      else this.#blobs.remove(this.cell, newEnd, end - newEnd);
      this.length += newEnd - end;
      this.#chunk.to = 0;
    }
    for (let at = start; at < newEnd && source !== null; ) {
      this.#locate(at, true);
      const { bytes, offset, to } = this.#chunk;
      writeBytes(
        bytes,
        offset + at,
        source,
        from + at - start,
        from + Math.min(to, newEnd) - start,
      );
      at = to;
    }
    this.isTorn = false;
  }

  /** To be called after a pause, in which the arena may have moved the chunk that was used last. */
  forgetChunk(): void {
    this.#chunk.to = 0;
  }

  /** The memory may be reused from now on, so an extension that has kept the value gets an error. */
  close(): void {
    this.#isClosed = true;
    this.#chunk.to = 0;
  }

  #change(start: number, end: number, source: Uint8Array | null, length: number): void {
    const owner = this.#ownerFor(start, end);
    if (start === end && length === 0) return;
    // The owner reads the old bytes. One search finds their chunk for that and for the write.
    if (length === end - start) this.#ownChunk(start);
    owner.beforeChange(this, start, end, length);
    this.replace(start | 0, end | 0, source, 0, length | 0);
    owner.afterChange?.(this, start, end, length);
  }

  #ownChunk(at: number): void {
    this.isTorn = true;
    this.#locate(at, true);
    this.isTorn = false;
  }

  #ownerFor(start: number, end: number): ValueOwner {
    this.#check(start, end);
    if (this.owner === null) throw new TypeError('the value was opened for reading');
    return this.owner;
  }

  #number(at: number, length: number): DataView {
    this.#check(at, at + length);
    this.copyTo(NUMBER_BYTES, 0, at, at + length);
    return NUMBER;
  }

  #locate(at: number, willChange: boolean): void {
    const chunk = this.#chunk;
    if (at >= chunk.from && at < chunk.to && (this.#ownsChunk || !willChange)) return;
    if (this.chunksLeft >= 0) this.#countChunks(1);
    // A position such as -0 would make V8 store the fields of all trees as doubles.
    this.#blobs.locate(this.cell, at | 0, chunk, willChange);
    this.#ownsChunk = willChange;
  }

  #countChunks(count: number): void {
    this.chunksLeft = Math.max(0, this.chunksLeft - count);
    if (this.chunksLeft === 0) throw READ_LIMIT;
  }

  #check(start: number, end: number): void {
    const isInside =
      start === start >>> 0 && end === end >>> 0 && start <= end && end <= this.length;
    if (!isInside || this.#isClosed) this.#refuse(start, end);
  }

  /** Apart from the check: where V8 inlines two of these messages, it converts their numbers to text before the condition. */
  #refuse(start: number, end: number): never {
    if (this.#isClosed)
      throw new TypeError(
        'the value was replaced, a command has used its key, or its call has ended',
      );
    throw new RangeError(`the bytes ${start} to ${end} are not in a value of ${this.length} bytes`);
  }
}

/** Valid until the next call. */
function keptCopy(bytes: Uint8Array): Uint8Array {
  writeBytes(SPLICED_BYTES, 0, bytes, 0, bytes.length);
  return SPLICED_BYTES;
}

function flagsAt({ bytes, start, end }: ValueCell): number {
  return formOf(bytes, start) === Form.trees ? end - 1 : start;
}

export function versionOf(cell: ValueCell): number {
  return (cell.bytes[flagsAt(cell)] >> VERSION_SHIFT) & VERSION_MAX;
}

/** Test runners give an extension another `Uint8Array` class than the server has. */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array).BYTES_PER_ELEMENT === 1;
}
