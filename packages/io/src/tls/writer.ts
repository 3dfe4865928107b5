// Hot path (per write). Writes to a TLS socket, past its stream where Node.js allows it.
//
// OpenSSL takes one write at a time, copies it at once, and reports its end only in the next turn of the event loop. A short write
// is not counted as unsent meanwhile, as if the kernel had taken it. So a reply causes no backpressure, as on a plain socket.
//
// A long write is sent in pieces. So it is encrypted over many turns, and `waitingBytes` falls while the peer reads: timeouts take that
// as activity.

import type { Socket } from 'node:net';
import { getSystemErrorName } from 'node:util';
import type { WriteListener } from '../direct-writer.ts';
import { nodeInternals, type StreamHandle, streamHandleOf } from '../node-internals.ts';

/** One record of TLS. */
export const RECORD_BYTES: number = 16 * 1024;
/** The most that OpenSSL gets at once. It encrypts this in a fraction of a millisecond. */
export const PIECE_BYTES: number = 16 * RECORD_BYTES;

export class TlsWriter {
  readonly #socket: Socket;
  readonly #listener: WriteListener;
  /** Null: the stream does the work. Where a handle creates its own requests, it reports some failures by private means only. */
  readonly #createRequest = nodeInternals.writeConvention()?.createRequest ?? null;
  #handle: StreamHandle | null = null;
  #queue: Uint8Array[] = [];
  /** The entries of the queue before this index have been sent. */
  #next = 0;
  #queuedBytes = 0;
  /** Bytes of the write in flight; 0 = there is none. */
  #flightBytes = 0;
  #hasStarted = false;

  constructor(socket: Socket, listener: WriteListener) {
    this.#socket = socket;
    this.#listener = listener;
  }

  /** The peer has passed the handshake. Nothing is sent before. */
  start(): void {
    this.#hasStarted = true;
    this.#handle = streamHandleOf(this.#socket);
    this.#sendQueued();
  }

  /** The socket must not be shut down before this is true. */
  get isIdle(): boolean {
    return this.#flightBytes === 0 && this.#queuedBytes === 0;
  }

  get waitingBytes(): number {
    return this.#queuedBytes + (this.#flightBytes > RECORD_BYTES ? this.#flightBytes : 0);
  }

  /** Writes bytes, which must stay unchanged while {@link waitingBytes} is not 0. */
  write(bytes: Uint8Array): void {
    // An empty write makes Node.js deliver input from inside this call.
    if (bytes.length === 0) return;
    const canSend = this.#hasStarted && this.isIdle;
    if (canSend && bytes.length <= PIECE_BYTES) {
      this.#send(bytes);
      return;
    }
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    if (canSend) this.#sendQueued();
  }

  /** Sends the next piece of the queue. */
  #sendQueued(): void {
    if (this.#queuedBytes === 0) return;
    const queue = this.#queue;
    const size = Math.min(this.#queuedBytes, PIECE_BYTES);
    const parts: Uint8Array[] = [];
    for (let missing = size; missing > 0; ) {
      const bytes = queue[this.#next];
      parts.push(bytes.length > missing ? bytes.subarray(0, missing) : bytes);
      if (bytes.length > missing) queue[this.#next] = bytes.subarray(missing);
      else this.#next++;
      missing -= bytes.length;
    }
    this.#queuedBytes -= size;
    if (2 * this.#next >= queue.length) {
      this.#queue = queue.slice(this.#next);
      this.#next = 0;
    }
    this.#send(parts.length === 1 ? parts[0] : Buffer.concat(parts));
  }

  #send(bytes: Uint8Array): void {
    this.#flightBytes = bytes.length;
    if (this.#socket.destroyed) return;
    const handle = this.#handle;
    if (handle === null || this.#createRequest === null) {
      // The socket reports a failure itself.
      this.#socket.write(bytes, (error) => error ?? this.#onSent(0));
      return;
    }
    const request = this.#createRequest();
    request.oncomplete = this.#onSent;
    const result = handle.writeBuffer(request, bytes);
    if (result !== 0) this.#onSent(result as number);
  }

  readonly #onSent = (status: number): void => {
    if (status < 0) {
      this.#listener.failed(getSystemErrorName(status));
      return;
    }
    this.#flightBytes = 0;
    this.#sendQueued();
    if (this.waitingBytes === 0) this.#listener.taken();
  };
}
