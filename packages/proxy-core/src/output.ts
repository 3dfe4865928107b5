// Hot path: per command and per reply. The bytes for one connection are collected and written at the end of the turn.
//
// Bytes are copied into blocks that all connections share. A connection has a block only while there is something to write, so
// idle clients need no memory for output.

import type { Connection } from './host.ts';
import type { Turn, TurnTask } from './turn.ts';

/** Free blocks that are kept. The others are left to the garbage collector. */
const KEPT_BLOCKS = 64;
/** Shorter strings are copied by a loop, because a view costs more. */
const SHORT_BYTES = 48;

/** Blocks of one size. */
export class BlockPool {
  readonly #blockBytes: number;
  readonly #free: Uint8Array[] = [];

  constructor(blockBytes: number) {
    this.#blockBytes = blockBytes;
  }

  take(): Uint8Array {
    return this.#free.pop() ?? new Uint8Array(this.#blockBytes);
  }

  giveBack(block: Uint8Array): void {
    if (this.#free.length < KEPT_BLOCKS) this.#free.push(block);
  }
}

/** The output of one connection. */
export class Output implements TurnTask {
  /** How often bytes were handed to the connection. */
  writes = 0;
  readonly #turn: Turn;
  readonly #blocks: BlockPool;
  readonly #connection: Connection;
  /** The connection is closed when the other side leaves more than this unread. */
  readonly #unsentBytesMax: number;
  #block: Uint8Array | null = null;
  #end = 0;

  constructor(
    turn: Turn,
    blocks: BlockPool,
    connection: Connection,
    unsentBytesMax: number = Number.POSITIVE_INFINITY,
  ) {
    this.#turn = turn;
    this.#blocks = blocks;
    this.#connection = connection;
    this.#unsentBytesMax = unsentBytesMax;
  }

  /** Adds a copy of `bytes[start, end)`. */
  append(bytes: Uint8Array, start: number, end: number): void {
    let block = this.#block;
    if (block === null) {
      block = this.#blocks.take();
      this.#block = block;
      this.#turn.writeLater(this);
    }
    let from = start;
    while (end - from > block.length - this.#end) {
      const stop = from + block.length - this.#end;
      block.set(bytes.subarray(from, stop), this.#end);
      this.#end = block.length;
      from = stop;
      this.#write(block);
      block = this.#blocks.take();
      this.#block = block;
    }
    const at = this.#end;
    if (end - from > SHORT_BYTES) block.set(bytes.subarray(from, end), at);
    else for (let i = from; i < end; i++) block[at + i - from] = bytes[i];
    this.#end = at + end - from;
  }

  /** Writes what was added. */
  endTurn(): void {
    const block = this.#block;
    if (block === null) return;
    this.#block = null;
    this.#write(block);
  }

  #write(block: Uint8Array): void {
    const connection = this.#connection;
    const end = this.#end;
    this.#end = 0;
    if (connection.isWritable !== false) {
      this.writes++;
      connection.write(block.subarray(0, end));
      const { unsentBytes } = connection;
      if (unsentBytes > 0) {
        // The block belongs to the connection until it is sent.
        if (unsentBytes > this.#unsentBytesMax) connection.destroy();
        return;
      }
    }
    this.#blocks.giveBack(block);
  }
}
