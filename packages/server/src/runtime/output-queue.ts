// Bytes on their way to a connection of the server itself: the cluster bus, or the link to the primary. What is written in one
// turn leaves together at its end.

import { concatBytes } from '@slotmesh/resp/internal';
import type { Connection } from './host.ts';
import type { Output, Turn } from './turn.ts';

/** Longer pieces are written as they are: joining them would cost more than a write. */
const JOINED_BYTES_MAX = 64 * 1024;

export class OutputQueue implements Output {
  /** Bytes that were not handed to the connection yet. */
  queuedBytes = 0;
  readonly #turn: Turn;
  readonly #connection: Connection;
  readonly #joinsPieces: boolean;
  #pieces: Uint8Array[] = [];
  #isScheduled = false;

  constructor(turn: Turn, connection: Connection, joinsPieces = true) {
    this.#turn = turn;
    this.#connection = connection;
    this.#joinsPieces = joinsPieces;
  }

  /** Bytes that the system has not taken yet. */
  get waitingBytes(): number {
    return this.queuedBytes + this.#connection.unsentBytes;
  }

  /** Sends the bytes when the turn is over. They must not change any more. */
  push(bytes: Uint8Array): void {
    this.#pieces.push(bytes);
    this.queuedBytes += bytes.length;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#turn.addOutput(this);
  }

  /** To be called when the connection is drained as well. */
  flush(): void {
    this.#isScheduled = false;
    if (this.#connection.unsentBytes === 0) this.#writeAll();
  }

  #writeAll(): void {
    const pieces = this.#pieces;
    if (pieces.length === 0) return;
    this.#pieces = [];
    if (this.#joinsPieces && this.queuedBytes <= JOINED_BYTES_MAX) {
      this.#connection.write(pieces.length === 1 ? pieces[0] : concatBytes(pieces));
    } else for (const piece of pieces) this.#connection.write(piece);
    this.queuedBytes = 0;
  }

  /** Sends what there is, then closes the connection: within seconds, whatever the other side does. */
  end(): void {
    this.#writeAll();
    this.#connection.end();
  }
}
