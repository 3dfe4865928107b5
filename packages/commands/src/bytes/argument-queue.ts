// Hot path: per queued command. Commands that run later, as bytes off the JavaScript heap: a transaction may have millions.
//
// A record is a kind, a number, the count of its arguments, their lengths, and their bytes. Numbers take seven bits per byte.

import { writeBytes } from '@slotmesh/arena';
import type { Arguments } from '@slotmesh/resp';

const FIRST_CHUNK_BYTES = 512;
const CHUNK_BYTES_MAX = 1024 * 1024;
/** The most that a length takes, and the most that the three numbers of a record take. */
const LENGTH_BYTES_MAX = 5;
const HEADER_BYTES_MAX = 21;
const FIRST_ARGUMENTS = 16;
/** A larger queue frees its memory when it is emptied. */
const KEPT_BYTES = 64 * 1024;
const MORE = 0x80;
const NO_BYTES: Uint8Array = new Uint8Array(0);

class Chunk {
  readonly bytes: Uint8Array;
  used = 0;
  next: Chunk | null = null;

  constructor(size: number) {
    this.bytes = new Uint8Array(size);
  }

  writeNumber(number: number): void {
    let rest = number;
    for (; rest >= MORE; rest = Math.floor(rest / MORE))
      this.bytes[this.used++] = MORE | (rest % MORE);
    this.bytes[this.used++] = rest;
  }

  writeRange(bytes: Uint8Array, start: number, end: number): void {
    writeBytes(this.bytes, this.used, bytes, start, end);
    this.used += end - start;
  }
}

/** A list that grows until it is emptied. Each record has arguments, and a `kind` and a `number` for the caller: safe integers that are not negative. */
export class ArgumentQueue {
  /** The number of records. */
  length = 0;
  /** The memory of the chunks. */
  heldBytes = 0;
  #first: Chunk | null = null;
  #last: Chunk | null = null;

  /** Copies the arguments, and returns how many bytes they have. */
  add({ count, buffer, starts, ends }: Arguments, kind = 0, number = 0): number {
    let bytes = 0;
    for (let i = 0; i < count; i++) bytes += ends[i] - starts[i];
    const chunk = this.#begin(kind, number, count, bytes);
    for (let i = 0; i < count; i++) chunk.writeNumber(ends[i] - starts[i]);
    for (let i = 0; i < count; i++) chunk.writeRange(buffer, starts[i], ends[i]);
    return bytes;
  }

  /** Adds a record with one argument. */
  addRange(bytes: Uint8Array, start: number, end: number, kind = 0, number = 0): void {
    const chunk = this.#begin(kind, number, 1, end - start);
    chunk.writeNumber(end - start);
    chunk.writeRange(bytes, start, end);
  }

  /** A reader that stands before the first record. Pass one to save its allocation. */
  read(reader: QueueReader = new QueueReader()): QueueReader {
    return reader.open(this.#first);
  }

  /** Keeps memory for the next records, so the bytes of earlier ones change. */
  clear(): void {
    const last = this.#last;
    let kept: Chunk | null = null;
    if (this.heldBytes <= KEPT_BYTES)
      kept = last === this.#first ? last : new Chunk(this.heldBytes);
    if (kept !== null) kept.used = 0;
    this.#first = kept;
    this.#last = kept;
    this.length = 0;
    this.heldBytes = kept?.bytes.length ?? 0;
  }

  #begin(kind: number, number: number, count: number, bytes: number): Chunk {
    const size = HEADER_BYTES_MAX + count * LENGTH_BYTES_MAX + bytes;
    const last = this.#last;
    const chunk = last !== null && last.bytes.length - last.used >= size ? last : this.#grow(size);
    chunk.writeNumber(kind);
    chunk.writeNumber(number);
    chunk.writeNumber(count);
    this.length++;
    return chunk;
  }

  #grow(size: number): Chunk {
    const usual = Math.min(Math.max(FIRST_CHUNK_BYTES, this.heldBytes), CHUNK_BYTES_MAX);
    // A large record gets a chunk of its own size, so little room is left unused.
    const chunk = new Chunk(size > CHUNK_BYTES_MAX / 8 ? size : Math.max(size, usual));
    if (this.#last === null) this.#first = chunk;
    else this.#last.next = chunk;
    this.#last = chunk;
    this.heldBytes += chunk.bytes.length;
    return chunk;
  }
}

/** One record of an {@link ArgumentQueue} at a time. The fields change with {@link next}; the bytes never do. */
export class QueueReader implements Arguments {
  count = 0;
  buffer: Uint8Array = NO_BYTES;
  starts: Int32Array = new Int32Array(FIRST_ARGUMENTS);
  ends: Int32Array = new Int32Array(FIRST_ARGUMENTS);
  kind = 0;
  number = 0;
  #chunk: Chunk | null = null;
  #at = 0;

  open(first: Chunk | null): this {
    this.#chunk = first;
    this.#at = 0;
    this.buffer = first?.bytes ?? NO_BYTES;
    return this;
  }

  /** Moves to the next record; false if there is none. */
  next(): boolean {
    let chunk = this.#chunk;
    if (chunk !== null && this.#at === chunk.used) {
      chunk = chunk.next;
      this.#chunk = chunk;
      this.#at = 0;
    }
    if (chunk === null) return false;
    this.buffer = chunk.bytes;
    this.kind = this.#readNumber();
    this.number = this.#readNumber();
    const count = this.#readNumber();
    this.count = count;
    if (count > this.starts.length) {
      this.starts = new Int32Array(count);
      this.ends = new Int32Array(count);
    }
    const { starts, ends } = this;
    for (let i = 0; i < count; i++) ends[i] = this.#readNumber();
    let at = this.#at;
    for (let i = 0; i < count; i++) {
      starts[i] = at;
      at += ends[i];
      ends[i] = at;
    }
    this.#at = at;
    return true;
  }

  #readNumber(): number {
    const { buffer } = this;
    let byte = buffer[this.#at++];
    let number = byte & (MORE - 1);
    for (let factor = MORE; byte >= MORE; factor *= MORE) {
      byte = buffer[this.#at++];
      number += (byte & (MORE - 1)) * factor;
    }
    return number;
  }
}
