// Hot path: per command written. Memory for bytes that wait for the disk. Blocks are reused, so steady writing leaves no garbage.

import { writeBytes } from '@slotmesh/resp';

const BLOCK_BYTES_MIN: number = 4 * 1024;
const BLOCK_BYTES: number = 256 * 1024;

interface FullBlock {
  readonly bytes: Uint8Array;
  /** The block is free when the file is synced up to here. Infinite until its last byte has a position. */
  freeAt: number;
}

export class Blocks {
  /** The block that is being filled, and how far. */
  bytes: Uint8Array = new Uint8Array(0);
  at = 0;
  /** The bytes of that block from here on have not been taken. */
  #start = 0;
  /** Bytes of earlier blocks that have not been taken. */
  #pieces: Uint8Array[] = [];
  #piecesLength = 0;
  #full: FullBlock[] = [];
  #free: Uint8Array[] = [];

  /** Bytes that have not been taken. */
  get length(): number {
    return this.#piecesLength + this.at - this.#start;
  }

  /** All bytes that have not been taken are in {@link bytes}, before {@link at}. */
  get isContiguous(): boolean {
    return this.#piecesLength === 0;
  }

  /** Makes room for `length` contiguous bytes at {@link at}. */
  reserve(length: number): void {
    if (this.bytes.length - this.at >= length) return;
    this.#finishPiece();
    this.#full.push({ bytes: this.bytes, freeAt: Number.POSITIVE_INFINITY });
    const size = Math.min(Math.max(2 * this.bytes.length, BLOCK_BYTES_MIN), BLOCK_BYTES);
    const free = length <= BLOCK_BYTES ? this.#free.pop() : undefined;
    this.bytes = free ?? new Uint8Array(Math.max(size, length));
    this.at = 0;
    this.#start = 0;
  }

  /** Spreads the bytes over blocks of the usual size, which can be reused. */
  addCopy(bytes: Uint8Array, start: number, end: number): void {
    for (let from = start; from < end; ) {
      if (this.at === this.bytes.length) this.reserve(Math.min(end - from, BLOCK_BYTES));
      const to = Math.min(end, from + this.bytes.length - this.at);
      this.at = writeBytes(this.bytes, this.at, bytes, from, to);
      from = to;
    }
  }

  /** Adds bytes that will not change, without a copy. Room that was reserved stays available. */
  addView(bytes: Uint8Array): void {
    this.#finishPiece();
    this.#pieces.push(bytes);
    this.#piecesLength += bytes.length;
  }

  #finishPiece(): void {
    if (this.at === this.#start) return;
    this.#pieces.push(this.bytes.subarray(this.#start, this.at));
    this.#piecesLength += this.at - this.#start;
    this.#start = this.at;
  }

  /** Takes the first `length` bytes, which will end at `end` in the file. */
  take(length: number, end: number): Uint8Array[] {
    this.#finishPiece();
    const pieces = this.#pieces;
    this.#piecesLength -= length;
    if (this.#piecesLength === 0) {
      this.#pieces = [];
      const full = this.#full;
      for (let i = full.length - 1; i >= 0 && full[i].freeAt > end; i--) full[i].freeAt = end;
      return pieces;
    }
    let count = 0;
    let rest = length;
    while (rest >= pieces[count].length) rest -= pieces[count++].length;
    const taken = pieces.splice(0, count);
    if (rest > 0) taken.push(pieces[0].subarray(0, rest));
    pieces[0] = pieces[0].subarray(rest);
    return taken;
  }

  /** Reuses the blocks whose bytes end at or before `position`. Blocks that were free already and were not needed are dropped. */
  recycle(position: number): void {
    const full = this.#full;
    let count = 0;
    while (count < full.length && full[count].freeAt <= position) count++;
    if (count === 0 && this.#free.length <= 1) return;
    const freed = full.splice(0, count).map(({ bytes }) => bytes);
    this.#free = [...this.#free.slice(0, 1), ...freed.filter((one) => one.length === BLOCK_BYTES)];
  }
}
