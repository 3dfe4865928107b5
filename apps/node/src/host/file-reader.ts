// Reads a large file piece by piece. The next piece is read while the server works on the current one.

import { closeSync, fstatSync, openSync, read } from 'node:fs';
import { FileError } from '@slotmesh/io';
import type { FileReader, TakePiece } from '@slotmesh/server';

const READ_BYTES = 256 * 1024;

export class NodeFileReader implements FileReader {
  readonly sizeBytes: number;
  readonly #path: string;
  readonly #descriptor: number;
  #isReading = false;
  #isClosed = false;
  /** The outcome of a read that nobody has asked for yet. */
  #ahead: Parameters<TakePiece> | null = null;
  #take: TakePiece | null = null;

  constructor(path: string) {
    this.#path = path;
    this.#descriptor = openSync(path, 'r');
    this.sizeBytes = fstatSync(this.#descriptor).size;
  }

  next(take: TakePiece): void {
    this.#take = take;
    if (this.#ahead !== null) setImmediate(() => this.#deliver());
    else if (!this.#isReading) this.#read();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (!this.#isReading) closeSync(this.#descriptor);
  }

  #read(): void {
    this.#isReading = true;
    const { buffer } = Buffer.allocUnsafeSlow(READ_BYTES);
    // No Buffer: decoders are faster if all their arrays have one class.
    read(this.#descriptor, new Uint8Array(buffer), 0, READ_BYTES, null, (error, count, bytes) => {
      this.#isReading = false;
      if (this.#isClosed) closeSync(this.#descriptor);
      else if (error !== null) this.#ahead = [null, new FileError('read', this.#path, error)];
      else this.#ahead = [count === 0 ? null : bytes.subarray(0, count), null];
      this.#deliver();
    });
  }

  #deliver(): void {
    const take = this.#take;
    if (this.#isClosed || take === null || this.#ahead === null) return;
    const [piece, failure] = this.#ahead;
    this.#take = null;
    this.#ahead = null;
    if (piece !== null) this.#read();
    take(piece, failure);
  }
}
