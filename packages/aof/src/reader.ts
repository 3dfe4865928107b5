// Hot path: per command of a file. Reads commands and comment lines. Unlike a decoder for clients it checks every byte of the
// framing, because a wrong one is a sign of damage.

import type { Arguments } from '@slotmesh/resp';
import { AofError } from './errors.ts';

const LF = 0x0a;
const CR = 0x0d;
const HASH = 0x23;
const DOLLAR = 0x24;
const STAR = 0x2a;
const ZERO = 0x30;

/** Redis and Valkey read no longer comment, with its line end. */
const COMMENT_BYTES_MAX = 1024;
/** Ranges are 32-bit integers, and the buffer holds a chunk beside the command. */
const COMMAND_BYTES_MAX: number = 2 ** 31 - 2 ** 26;
const INCOMPLETE = -1;
/** When this much of a command has arrived, the buffer grows to the announced end of its argument. Doubling would copy it again and again. */
const TRUSTED_BYTES: number = 1024 * 1024;

/**
 * Reads an append-only file in chunks of any size. Push a chunk, then handle entries until `next()` returns null. The reader
 * itself has the arguments of a command. It does not verify checksums: `AofCheck` does.
 */
export class AofReader implements Arguments {
  count = 0;
  buffer: Uint8Array = new Uint8Array(0);
  starts: Int32Array = new Int32Array(16);
  ends: Int32Array = new Int32Array(16);
  /** The position of `buffer[0]` in the file. */
  #base: number;
  #filled = 0;
  /** In the buffer: the last entry, the end of it, and how far the next one has been read. */
  #previous = 0;
  #begin = 0;
  #at = 0;
  /** Arguments of the next command that are still to be read. */
  #missing = 0;
  /** The length of the next command as far as it is announced. */
  #announcedBytes = 0;

  /** `position` is that of the first byte in the file: not 0 where commands follow an RDB part. */
  constructor(position = 0) {
    this.#base = position;
  }

  /** Where the last entry begins in the file. */
  get entryStart(): number {
    return this.#base + this.#previous;
  }

  /** Where it ends. If the file is longer and `next()` returns null, the file ends with half an entry. */
  get entryEnd(): number {
    return this.#base + this.#begin;
  }

  /** The bytes behind the last entry are the beginning of a command. */
  get isInCommand(): boolean {
    return this.#missing > 0;
  }

  /** Bytes of the file by their positions: of entries since the last `push`, or behind them. Valid until the next `push`. */
  bytes(from: number, to: number = this.#base + this.#filled): Uint8Array {
    return this.buffer.subarray(from - this.#base, to - this.#base);
  }

  /** Copies the next chunk of the file, of 64 MiB at most. The last entry is invalid afterwards. */
  push(chunk: Uint8Array): void {
    const begin = this.#begin;
    const kept = this.#filled - begin;
    if (kept + chunk.length > this.buffer.length) {
      const announced = kept >= TRUSTED_BYTES ? this.#announcedBytes + TRUSTED_BYTES : 0;
      const size = Math.min(Math.max(2 * kept, announced), COMMAND_BYTES_MAX);
      const larger = new Uint8Array(size + chunk.length);
      larger.set(this.buffer.subarray(begin, this.#filled));
      this.buffer = larger;
    } else if (begin > 0) this.buffer.copyWithin(0, begin, this.#filled);
    this.buffer.set(chunk, kept);
    for (let i = 0; begin > 0 && this.#missing > 0 && i < this.count; i++) {
      this.starts[i] -= begin;
      this.ends[i] -= begin;
    }
    this.#base += begin;
    this.#filled = kept + chunk.length;
    this.#at -= begin;
    this.#begin = 0;
    this.#previous = 0;
  }

  /**
   * Reads the next entry; null if more bytes are needed.
   * @throws AofError with the position of the first wrong byte
   */
  next(): 'command' | 'comment' | null {
    if (this.#missing === 0) {
      if (this.#at === this.#filled) return null;
      if (this.buffer[this.#at] === HASH) return this.#readComment();
      const count = this.#readNumber(STAR);
      if (count === INCOMPLETE) return null;
      if (count === 0) this.#fail(this.#begin + 1, 'a command without a name');
      this.#missing = count;
      this.count = 0;
    }
    while (this.#missing > 0) if (!this.#readArgument()) return null;
    this.#endEntry();
    return 'command';
  }

  #endEntry(): void {
    this.#previous = this.#begin;
    this.#begin = this.#at;
    this.#announcedBytes = 0;
  }

  #readComment(): 'comment' | null {
    const stop = Math.min(this.#filled, this.#at + COMMENT_BYTES_MAX);
    for (let at = this.#at; at < stop; at++) {
      if (this.buffer[at] === 0) this.#fail(at, 'a zero byte in a comment');
      if (this.buffer[at] !== LF) continue;
      this.#at = at + 1;
      this.#endEntry();
      return 'comment';
    }
    if (stop - this.#at === COMMENT_BYTES_MAX) this.#fail(stop - 1, 'a comment without an end');
    return null;
  }

  #readArgument(): boolean {
    const lineStart = this.#at;
    const length = this.#readNumber(DOLLAR);
    if (length === INCOMPLETE) return false;
    const start = this.#at;
    const end = start + length;
    if (end - this.#begin > COMMAND_BYTES_MAX) this.#fail(lineStart, 'a command above 2 GB');
    if (!this.#hasLineEnd(end)) {
      this.#at = lineStart;
      this.#announcedBytes = end - this.#begin;
      return false;
    }
    if (this.count === this.starts.length) this.#growRanges();
    this.starts[this.count] = start;
    this.ends[this.count] = end;
    this.count++;
    this.#missing--;
    this.#at = end + 2;
    return true;
  }

  /** Reads a line of a type byte and a number. */
  #readNumber(type: number): number {
    const { buffer } = this;
    const filled = this.#filled;
    const first = this.#at + 1;
    if (first > filled) return INCOMPLETE;
    if (buffer[first - 1] !== type) this.#fail(first - 1, `no '${String.fromCharCode(type)}'`);
    let value = 0;
    let at = first;
    for (; at < filled; at++) {
      const digit = buffer[at] - ZERO;
      if (digit >>> 0 > 9) break;
      if (at - first === 10) this.#fail(at, 'a length of more than ten digits');
      value = 10 * value + digit;
    }
    if (at === first && at < filled) this.#fail(at, 'no length');
    if (!this.#hasLineEnd(at)) return INCOMPLETE;
    this.#at = at + 2;
    return value;
  }

  /** False if the two bytes have not arrived yet. */
  #hasLineEnd(at: number): boolean {
    if (at >= this.#filled) return false;
    if (this.buffer[at] !== CR) this.#fail(at, 'no line end');
    if (at + 1 === this.#filled) return false;
    if (this.buffer[at + 1] !== LF) this.#fail(at + 1, 'no line end');
    return true;
  }

  #growRanges(): void {
    const { starts, ends } = this;
    this.starts = new Int32Array(2 * starts.length);
    this.ends = new Int32Array(2 * starts.length);
    this.starts.set(starts);
    this.ends.set(ends);
  }

  #fail(at: number, found: string): never {
    const position = this.#base + at;
    throw new AofError('BAD_FORMAT', `${found} at byte ${position}`, position);
  }
}
