// Hot path: per key and element of a restore; bench in apps/slotmesh/bench/restore.bench.ts. Copies small ranges into shared blocks,
// because a buffer for each would make the garbage collector the larger part of a restore.

const BLOCK_BYTES = 256 * 1024;
/** A longer range gets a buffer of its own. */
const SHARED_BYTES_MAX = BLOCK_BYTES / 16;
/** Up to this length, a loop is faster than `set` with its view. */
const LOOP_BYTES_MAX = 32;

/** A copy stays valid, and keeps its whole block alive. */
export class ByteCopies {
  #buffer = new ArrayBuffer(0);
  #block = new Uint8Array(this.#buffer);
  #at = 0;

  of(bytes: Uint8Array, start: number, end: number): Uint8Array {
    const length = end - start;
    // `slice` of a Node.js Buffer would not copy.
    if (length > SHARED_BYTES_MAX) return new Uint8Array(bytes.subarray(start, end));
    if (this.#at + length > this.#block.length) {
      this.#buffer = new ArrayBuffer(BLOCK_BYTES);
      this.#block = new Uint8Array(this.#buffer);
      this.#at = 0;
    }
    const block = this.#block;
    const at = this.#at;
    if (length > LOOP_BYTES_MAX) block.set(bytes.subarray(start, end), at);
    else for (let i = 0; i < length; i++) block[at + i] = bytes[start + i];
    this.#at += length;
    return new Uint8Array(this.#buffer, at, length);
  }
}
