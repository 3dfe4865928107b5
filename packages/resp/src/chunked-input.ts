// Hot path: per chunk. The input of a decoder, which arrives in chunks. A unit is what the decoder reads in one piece: a
// command, or one element of a reply. Units that lie completely in a chunk are read there. A unit that is split between
// chunks is copied to a buffer, the carry.
//
// Only split units are copied. The carry takes as many bytes from the next chunk as the unit is known to need, or a small
// block if that is unknown. Surplus bytes are read from the chunk again.

import { checkBytes } from './argument-types.ts';
import { concatBytes } from './bytes.ts';
import { noteFinalBuffer } from './final-buffers.ts';

const NOTHING = new Uint8Array(0);
/** Bytes copied at once while the length of the unit is unknown: enough for a few headers. */
const BLOCK_BYTES = 512;
/** A buffer may grow by more than this only after as many bytes have arrived. */
const TRUSTED_BYTES = 16 * 1024;
/**
 * A unit above this size gets its whole buffer when a sixteenth of it has arrived. The OS provides the memory as it is written, and no
 * step copies much. The buffer has room for a few more arguments, such as the expiry after a value.
 */
const LARGE_BYTES = 64 * 1024;
const LARGE_FACTOR = 16;
const SPARE_BYTES = 16 * 1024;
/** A carry up to this size is kept for the next split unit, also by an idle decoder. */
const KEPT_BYTES = 16 * 1024;

/** The input of a decoder. The decoder reads the fields and advances `at`. */
export class ChunkedInput {
  /** The buffer that is being read: a chunk or the carry. */
  bytes: Uint8Array = NOTHING;
  /** The position of the next byte to read. */
  at = 0;
  /** The end of the received bytes in `bytes`. */
  end = 0;
  /** Whether `bytes` is the carry. */
  carried = false;
  /** The chunk from which the carry is filled, and the position of its next unused byte. */
  private chunk: Uint8Array = NOTHING;
  private chunkAt = 0;
  private carry: Uint8Array = NOTHING;
  /** Memory for the bytes that {@link keep} copies. Reused, because V8 collects garbage sooner with each new buffer. */
  private own: Uint8Array = NOTHING;
  private readonly reusedBytesMax: number;

  /** A carry up to `reusedBytesMax` serves the next split units too, until {@link shrink}. */
  constructor(reusedBytesMax: number = KEPT_BYTES) {
    this.reusedBytesMax = reusedBytesMax;
  }

  /** Adds a chunk. It must not change until all of it was read. */
  push(chunk: Uint8Array): void {
    checkBytes(chunk, 'a chunk');
    if (this.carried) {
      // The decoder reads until it needs more bytes, so the carry contains the whole rest of the previous chunk.
      this.chunk = chunk;
      this.chunkAt = 0;
    } else {
      this.bytes =
        this.at === this.end ? chunk : concatBytes([this.bytes.subarray(this.at), chunk]);
      this.at = 0;
      this.end = this.bytes.length;
    }
  }

  /** Copies the unread bytes, so that the chunk's memory can be reused. Only allowed between units. */
  keep(): void {
    if (this.carried || this.at === this.end || this.readsOwn) return;
    const size = this.end - this.at;
    if (this.own.length < size) this.own = new Uint8Array(size);
    this.own.set(this.bytes.subarray(this.at, this.end));
    this.bytes = this.own.subarray(0, size);
    this.at = 0;
    this.end = size;
  }

  /** Frees the memory for kept bytes and a large carry, unless the decoder still has to read them. */
  shrink(): void {
    if (!this.readsOwn) this.own = NOTHING;
    if (!this.carried && this.carry.length > KEPT_BYTES) this.carry = NOTHING;
  }

  private get readsOwn(): boolean {
    return this.bytes.buffer === this.own.buffer;
  }

  /** Number of received bytes from the start of the current unit on. */
  buffered(unit: number): number {
    return this.end - unit + (this.carried ? this.chunk.length - this.chunkAt : 0);
  }

  /**
   * Appends more bytes to the unit that starts at `unit` and is incomplete. `wanted` is the position in `bytes` where the
   * unit is known to end, or 0. Returns true if there are more bytes. In any case, all positions in `bytes` have
   * decreased by `unit`, and the decoder must adjust its own.
   */
  more(unit: number, wanted: number): boolean {
    if (!this.carried) {
      if (unit < this.end) this.stash(unit, wanted);
      else this.release();
      return false;
    }
    const available = this.chunk.length - this.chunkAt;
    if (available === 0) return false;
    const size = Math.min(available, wanted > this.end ? wanted - this.end : BLOCK_BYTES);
    this.reserve(this.end + size, wanted);
    this.carry.set(this.chunk.subarray(this.chunkAt, this.chunkAt + size), this.end);
    this.chunkAt += size;
    this.end += size;
    return true;
  }

  /** Call this after a unit that ends at `at`. Returns from the carry to the chunk. */
  settle(): void {
    if (!this.carried) return;
    // The unit was still incomplete before the last block was added, so surplus bytes belong to this chunk.
    const over = this.end - this.at;
    this.bytes = this.chunk;
    this.at = this.chunkAt - over;
    this.end = this.chunk.length;
    this.carried = false;
    this.chunk = NOTHING;
    if (this.carry.length <= this.reusedBytesMax) return;
    noteFinalBuffer(this.carry);
    this.carry = NOTHING;
  }

  /** Drops the reference to a chunk that was read completely. */
  release(): void {
    this.bytes = NOTHING;
    this.at = 0;
    this.end = 0;
  }

  /** Drops the carry, because the decoder has returned a view of it. */
  giveAwayCarry(): void {
    this.carry = NOTHING;
  }

  private stash(unit: number, wanted: number): void {
    const size = this.end - unit;
    const cut = this.bytes.subarray(unit, this.end);
    this.end = 0;
    this.reserve(size, wanted - unit);
    this.carry.set(cut);
    this.bytes = this.carry;
    this.at -= unit;
    this.end = size;
    this.carried = true;
    this.chunkAt = 0;
  }

  /**
   * Makes room for `size` bytes. Makes room for `wanted` bytes only if enough bytes have arrived to trust that number.
   */
  private reserve(size: number, wanted: number): void {
    if (this.carry.length >= size) return;
    const doubled = Math.max(TRUSTED_BYTES, 2 * size);
    let length = wanted > 0 ? Math.min(wanted, doubled) : 2 * size;
    // Growing by at least a half keeps the copies of a unit with many large parts linear.
    if (wanted > LARGE_BYTES && wanted <= LARGE_FACTOR * size) {
      length = Math.max(wanted + SPARE_BYTES, Math.ceil(1.5 * this.carry.length));
    }
    const grown = new Uint8Array(Math.max(size, length));
    grown.set(this.carry.subarray(0, this.end));
    this.carry = grown;
    if (this.carried) this.bytes = grown;
  }
}
