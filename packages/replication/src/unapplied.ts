// Hot path: per chunk of the stream. Bytes from the primary that were handed out for execution. They join the history when
// they are applied.

import { assert } from '@slotmesh/machine';
import type { StreamLog } from './stream-log.ts';

/** Of a command or transaction above the first size, chunks above the second join the log without a copy, which would stall the replica. */
const LARGE_BYTES = 1024 * 1024;
const ADOPTED_BYTES_MIN = 4096;

export class UnappliedBytes {
  length = 0;
  #chunks: Uint8Array[] = [];
  #next = 0;
  /** How many bytes of the first chunk have been consumed. */
  #at = 0;

  push(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.length += bytes.length;
  }

  /** Moves the first `count` bytes to the end of `log`, or drops them. */
  moveTo(log: StreamLog | null, count: number): void {
    assert(count >= 0 && count <= this.length, `${count} bytes applied, ${this.length} were there`);
    this.length -= count;
    const isLarge = count > LARGE_BYTES;
    while (count > 0) {
      const chunk = this.#chunks[this.#next];
      const end = Math.min(this.#at + count, chunk.length);
      if (isLarge && end - this.#at >= ADOPTED_BYTES_MIN) log?.adopt(chunk.subarray(this.#at, end));
      else log?.append(chunk, this.#at, end);
      count -= end - this.#at;
      this.#at = end;
      if (end === chunk.length) {
        this.#next++;
        this.#at = 0;
      }
    }
    if (this.#next === this.#chunks.length) this.#chunks.length = 0;
    else if (this.#next >= 64) this.#chunks = this.#chunks.slice(this.#next);
    else return;
    this.#next = 0;
  }

  clear(): void {
    this.length = 0;
    this.#chunks = [];
    this.#next = 0;
    this.#at = 0;
  }
}
