// Bytes of a source by their offset. Old ones stay for a while, because the successor of a primary may need them again.

/** Also the most that one command carries. A node executes that in some milliseconds. */
export const BLOCK_BYTES: number = 256 * 1024;

export class ByteLog {
  /** The offset of the first byte that is still there. */
  start: number;
  end: number;
  readonly #blocks: Uint8Array[] = [];

  constructor(start: number) {
    this.start = start;
    this.end = start;
  }

  append(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; ) {
      const used = (this.end - this.start) % BLOCK_BYTES;
      if (used === 0) this.#blocks.push(new Uint8Array(BLOCK_BYTES));
      const piece = bytes.subarray(at, at + BLOCK_BYTES - used);
      this.#blocks[this.#blocks.length - 1].set(piece, used);
      this.end += piece.length;
      at += piece.length;
    }
  }

  /** The bytes from `from` to `to`, with their offsets. They stay valid. */
  pieces(from: number, to: number): [offset: number, bytes: Uint8Array][] {
    const pieces: [number, Uint8Array][] = [];
    for (let offset = from; offset < to; ) {
      const block = this.#blocks[Math.floor((offset - this.start) / BLOCK_BYTES)];
      const at = (offset - this.start) % BLOCK_BYTES;
      const piece = block.subarray(at, at + to - offset);
      pieces.push([offset, piece]);
      offset += piece.length;
    }
    return pieces;
  }

  /** Frees the whole blocks before this offset. */
  trim(offset: number): void {
    for (; this.start + BLOCK_BYTES <= offset; this.start += BLOCK_BYTES) this.#blocks.shift();
  }
}
