// Hot path (per chunk). An I/O thread's side of a connection: copies bytes between its socket and the channel to the main thread.

import type { Connection } from '@slotmesh/io/internal';
import type { CloseReason, ConnectionHandler } from '@slotmesh/server';
import type { Channel } from './channel.ts';
import {
  CHUNK_COST_BYTES,
  CONFIRMED_BYTES_MIN,
  type FromThread,
  type ToThread,
  WINDOW_BYTES,
} from './protocol.ts';
import { RECORD_BYTES_MAX } from './ring.ts';

export class SocketRelay implements ConnectionHandler {
  readonly connection: Connection;
  readonly #channel: Channel<FromThread, ToThread>;
  readonly #id: number;
  readonly #forget: () => void;
  #windowBytes: number = WINDOW_BYTES;
  #unconfirmedBytes = 0;

  constructor(
    connection: Connection,
    channel: Channel<FromThread, ToThread>,
    id: number,
    forget: () => void,
  ) {
    this.connection = connection;
    this.#channel = channel;
    this.#id = id;
    this.#forget = forget;
  }

  onData(chunk: Uint8Array): void {
    if (chunk.length > RECORD_BYTES_MAX) {
      this.onData(chunk.subarray(0, RECORD_BYTES_MAX));
      this.onData(chunk.subarray(RECORD_BYTES_MAX));
      return;
    }
    this.#channel.sendBytes(this.#id, chunk);
    this.#windowBytes -= chunk.length + CHUNK_COST_BYTES;
    if (this.#windowBytes <= 0) this.connection.pause();
  }

  confirmed(bytes: number): void {
    const wasPaused = this.#windowBytes <= 0;
    this.#windowBytes += bytes;
    if (wasPaused && this.#windowBytes > 0) this.connection.resume();
  }

  /** Writes a copy. One that has to wait gets memory of its own, because it would keep a whole pool of Node.js alive. */
  write(bytes: Uint8Array): void {
    const { connection } = this;
    const { length } = bytes;
    const copy =
      connection.unsentBytes > 0 ? Buffer.allocUnsafeSlow(length) : Buffer.allocUnsafe(length);
    copy.set(bytes);
    connection.write(copy);
    this.#unconfirmedBytes += length + CHUNK_COST_BYTES;
    if (this.#unconfirmedBytes >= CONFIRMED_BYTES_MIN && connection.unsentBytes === 0)
      this.onDrained();
  }

  onDrained(): void {
    const bytes = this.#unconfirmedBytes;
    if (bytes < CONFIRMED_BYTES_MIN) return;
    this.#unconfirmedBytes = 0;
    this.#channel.sendMessage({ kind: 'confirm', id: this.#id, bytes });
  }

  onFinished(): void {
    this.#channel.sendMessage({ kind: 'finished', id: this.#id });
  }

  onClosed(reason: CloseReason = { kind: 'closed' }): void {
    this.#channel.sendMessage({ kind: 'closed', id: this.#id, reason });
    this.#forget();
  }
}
