// Hot path: per chunk. The input of a reader, which arrives in chunks. Items that lie completely in a chunk are read
// there. An item that is split between chunks is copied to a buffer, the carry. The carry takes as many bytes from the
// next chunk as the item is known to need, or a small block. Surplus bytes are read from the chunk again.

import { checkBytes } from '@slotmesh/kernels/internal';

const NOTHING = new Uint8Array(0);
/** Bytes copied at once while the length of the item is unknown: enough for a few lengths. */
const BLOCK_BYTES = 512;
/** A buffer may be larger than the received bytes by at most this much, whatever length is announced. */
const TRUSTED_BYTES = 64 * 1024;
/** A carry up to this size is kept for the next split item. */
const KEPT_BYTES = 64 * 1024;

export class ChunkedInput {
  /** The buffer that is being read, the position of the next byte, and the end of the received bytes. */
  bytes: Uint8Array = NOTHING;
  at = 0;
  end = 0;
  /** Offset of `bytes[0]` in the whole input. */
  base = 0;
  #carry: Uint8Array = NOTHING;
  /** The item that is being read is split between chunks. */
  isCarried = false;
  /** The chunk from which the carry is filled. */
  #chunk: Uint8Array = NOTHING;
  #chunkAt = 0;

  /** Adds a chunk. If the previous one was not read completely, its rest is copied first. */
  push(chunk: Uint8Array): void {
    checkBytes(chunk, 'a chunk');
    if (this.isCarried) {
      const left = this.#chunk.subarray(this.#chunkAt);
      this.#chunk = left.length === 0 ? chunk : join(left, chunk);
      this.#chunkAt = 0;
      return;
    }
    const left = this.bytes.subarray(this.at, this.end);
    this.base += this.at;
    this.bytes = left.length === 0 ? chunk : join(left, chunk);
    this.at = 0;
    this.end = this.bytes.length;
  }

  /** Number of received bytes that were not read yet. */
  get left(): number {
    return this.end - this.at + this.#chunk.length - this.#chunkAt;
  }

  /** A copy of the received bytes that were not read yet. */
  rest(): Uint8Array {
    const own = this.bytes.subarray(this.at, this.end);
    return join(own, this.#chunk.subarray(this.#chunkAt));
  }

  /**
   * Appends more bytes to the item at `at`, which is known to reach at least to `wanted`. Returns true if there are more
   * bytes. In any case all positions in `bytes` have changed: the item now begins at `this.at`.
   */
  more(wanted: number): boolean {
    if (!this.isCarried) {
      if (this.at < this.end) this.#stash(wanted);
      else this.#letGo();
      return false;
    }
    const available = this.#chunk.length - this.#chunkAt;
    if (available === 0) return false;
    const size = Math.min(available, wanted > this.end ? wanted - this.end : BLOCK_BYTES);
    this.#reserve(this.end + size, wanted);
    this.#carry.set(this.#chunk.subarray(this.#chunkAt, this.#chunkAt + size), this.end);
    this.#chunkAt += size;
    this.end += size;
    return true;
  }

  /** Call this after an item that ends at `at`. Returns from the carry to the chunk. */
  settle(at: number): void {
    this.at = at;
    if (!this.isCarried) return;
    // The item was still incomplete before the last block was added, so surplus bytes belong to this chunk.
    const over = this.end - at;
    this.base += this.end - this.#chunkAt;
    this.bytes = this.#chunk;
    this.at = this.#chunkAt - over;
    this.end = this.#chunk.length;
    this.isCarried = false;
    this.#chunk = NOTHING;
    this.#chunkAt = 0;
    if (this.#carry.length > KEPT_BYTES) this.#carry = NOTHING;
  }

  /** The bytes from `at` on do not belong into the item's buffer: {@link divert} takes them. Moves the item as {@link more} does. */
  cutAt(at: number): void {
    if (this.isCarried) {
      // As in `settle`, surplus bytes belong to this chunk.
      this.#chunkAt -= this.end - at;
      this.end = at;
      return;
    }
    this.#chunk = this.bytes;
    this.#chunkAt = at;
    this.end = at;
    this.#stash(at);
  }

  /** After {@link cutAt}: takes up to `count` received bytes out of the input. The item continues behind them. */
  divert(count: number): Uint8Array {
    const piece = this.#chunk.subarray(this.#chunkAt, this.#chunkAt + count);
    this.#chunkAt += piece.length;
    this.base += piece.length;
    return piece;
  }

  #stash(wanted: number): void {
    const cut = this.bytes.subarray(this.at, this.end);
    this.base += this.at;
    this.#reserve(cut.length, wanted - this.at);
    this.#carry.set(cut);
    this.bytes = this.#carry;
    this.at = 0;
    this.end = cut.length;
    this.isCarried = true;
  }

  #letGo(): void {
    this.base += this.at;
    this.bytes = NOTHING;
    this.at = 0;
    this.end = 0;
  }

  /**
   * Makes room for `size` bytes. Makes room for `wanted` bytes only if enough bytes have arrived to trust that number.
   * The carry grows by half at least, because an item with many small parts announces only a few bytes at a time.
   */
  #reserve(size: number, wanted: number): void {
    if (this.#carry.length >= size) return;
    const credible = Math.max(TRUSTED_BYTES, 2 * size);
    const least = Math.max(size, Math.ceil(1.5 * this.#carry.length), BLOCK_BYTES);
    const grown = new Uint8Array(Math.max(least, Math.min(wanted, credible)));
    if (this.isCarried) grown.set(this.bytes.subarray(0, this.end));
    this.#carry = grown;
    if (this.isCarried) this.bytes = grown;
  }
}

export function join(left: Uint8Array, right: Uint8Array): Uint8Array {
  const joined = new Uint8Array(left.length + right.length);
  joined.set(left);
  joined.set(right, left.length);
  return joined;
}
