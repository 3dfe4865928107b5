// Input of one client that has arrived while its commands could not be executed. It is kept as bytes, each copied once.

import { type ClientMemory, offHeapCost } from '../runtime/client-memory.ts';

/** Most backlogs are one short command. */
const FIRST_BLOCK_BYTES = 512;
const BLOCK_BYTES = 64 * 1024;
/** The default of `client-query-buffer-limit`. */
const SIZE_MAX = 1024 * 1024 * 1024;
/** Backlogs leave this share of the budget to other work. */
const SPARED_SHARE = 1 / 16;

export class Backlog {
  size = 0;
  readonly #memory: ClientMemory;
  readonly #blocks: Uint8Array[] = [];
  /** The used bytes of the last block. The others are full. */
  #end = 0;

  constructor(memory: ClientMemory) {
    this.#memory = memory;
  }

  /** Whether the caller should stop reading. */
  get isFull(): boolean {
    const { leftBytes, limitBytes } = this.#memory.budget;
    return (
      this.size >= SIZE_MAX || (this.size > BLOCK_BYTES && leftBytes < limitBytes * SPARED_SHARE)
    );
  }

  /** Adds a copy. */
  add(chunk: Uint8Array): void {
    const room = this.#blocks.at(-1)?.subarray(this.#end);
    const fitting = chunk.subarray(0, room?.length ?? 0);
    room?.set(fitting);
    this.#end += fitting.length;
    if (fitting.length < chunk.length) {
      this.#end = chunk.length - fitting.length;
      const block = new Uint8Array(Math.max(this.#end, room ? BLOCK_BYTES : FIRST_BLOCK_BYTES));
      block.set(chunk.subarray(fitting.length));
      this.#blocks.push(block);
      this.#memory.hold(offHeapCost(block.length));
    }
    this.size += chunk.length;
  }

  /** Removes the oldest bytes. They never change. Only for a backlog that is not empty. */
  take(): Uint8Array {
    const block = this.#blocks.shift() as Uint8Array;
    const bytes = this.#blocks.length === 0 ? block.subarray(0, this.#end) : block;
    this.#memory.release(offHeapCost(block.length));
    this.size -= bytes.length;
    return bytes;
  }

  clear(): void {
    while (this.size > 0) this.take();
  }
}
