// Hot path: per reply. Cuts a stream into replies that are passed on as they are.

import { ReplyScanner } from '@slotmesh/resp';
import { concatBytes } from '@slotmesh/resp/internal';

/**
 * Reads replies as bytes. Push a chunk, then handle replies while `next()` returns true.
 *
 * The current reply is a range of the chunk, and valid until the next call of `next`. A chunk may be overwritten when `next`
 * has returned false. Close the connection after a ProtocolError.
 */
export class RawReplies {
  /** The current reply is `bytes[start, end)`. */
  bytes: Uint8Array = new Uint8Array(0);
  start = 0;
  end = 0;
  /** Number of bytes received of an incomplete reply. Nothing limits it but the caller. */
  buffered = 0;
  /** The current reply instead of `bytes`, if it is long: see the constructor. The caller may keep the parts. */
  parts: readonly Uint8Array[] | null = null;
  readonly #joinedBytesMax: number;
  readonly #scanner: ReplyScanner = new ReplyScanner();
  #chunk: Uint8Array = new Uint8Array(0);
  /** Start of the next reply in the chunk. */
  #at = 0;
  /** Copies of the parts of an incomplete reply. */
  #parts: Uint8Array[] = [];

  /** A reply of which more than `joinedBytesMax` came in earlier chunks is left in its {@link parts}. That saves a long copy. */
  constructor(joinedBytesMax: number = Number.POSITIVE_INFINITY) {
    this.#joinedBytesMax = joinedBytesMax;
  }

  /** Adds a chunk of the stream, after {@link next} has returned false. */
  push(chunk: Uint8Array): void {
    this.#chunk = chunk;
    this.#at = 0;
  }

  /** Moves to the next reply or push. Returns false if more bytes are needed. @throws ProtocolError */
  next(): boolean {
    const chunk = this.#chunk;
    const start = this.#at;
    this.parts = null;
    if (start === chunk.length) return false;
    const end = this.#scanner.find(chunk, start, chunk.length);
    this.#at = end < 0 ? chunk.length : end;
    if (end < 0) {
      this.#parts.push(chunk.slice(start));
      this.buffered += chunk.length - start;
      return false;
    }
    this.bytes = chunk;
    this.start = start;
    this.end = end;
    if (this.buffered > 0) this.#complete();
    return true;
  }

  /** Moves the current reply from {@link parts} to `bytes`. */
  join(): void {
    if (this.parts === null) return;
    this.bytes = concatBytes(this.parts);
    this.start = 0;
    this.end = this.bytes.length;
    this.parts = null;
  }

  /** The last part of a reply that was split has arrived. */
  #complete(): void {
    const { bytes, start, end } = this;
    const isJoined = this.buffered <= this.#joinedBytesMax;
    this.#parts.push(isJoined ? bytes.subarray(start, end) : bytes.slice(start, end));
    this.parts = this.#parts;
    this.#parts = [];
    this.buffered = 0;
    if (isJoined) this.join();
  }
}
