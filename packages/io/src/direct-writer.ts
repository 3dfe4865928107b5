// Hot path (per write). Writes to the handle of a socket, past its stream.
//
// A stream spends a tick and a dozen calls on every write, also on one that the kernel takes at once, as it mostly does. That is a
// tenth of what a small command costs. Here such a write is one call. Node.js sends what the kernel does not take at once, and
// later writes go through the stream until that is done.

import { getSystemErrorName } from 'node:util';
import type { StreamHandle, WriteConvention, WriteRequest } from './node-internals.ts';

/** Learns the outcome of writes that had to wait, and of those that failed. */
export interface WriteListener {
  /** The kernel has taken what waited. */
  taken(): void;
  /** `code` is the kernel's. */
  failed(code: string): void;
}

export class DirectWriter {
  /** A write is in flight that the kernel did not take at once. */
  #isWaiting = false;
  readonly #handle: StreamHandle;
  readonly #convention: WriteConvention;
  readonly #listener: WriteListener;

  constructor(handle: StreamHandle, convention: WriteConvention, listener: WriteListener) {
    this.#handle = handle;
    this.#convention = convention;
    this.#listener = listener;
  }

  /**
   * Bytes that the kernel has not taken yet. While there are any, nothing more may be written here. A write counts until
   * its end has been reported, so that the next one is not mistaken for it.
   */
  get waitingBytes(): number {
    return this.#isWaiting ? Math.max(1, this.#handle.writeQueueSize) : 0;
  }

  /** Writes bytes, which must stay unchanged while {@link waitingBytes} is not 0. */
  write(bytes: Uint8Array): void {
    const convention = this.#convention;
    const request = convention.idleRequest ?? convention.createRequest?.() ?? null;
    convention.idleRequest = null;
    const result = this.#handle.writeBuffer(request, bytes);
    if (typeof result !== 'number') this.#await(result, bytes);
    else if (result !== 0) this.#listener.failed(getSystemErrorName(result));
    // An empty queue proves nothing: the kernel may have taken the rest of a write whose end is still to be reported, and
    // a request that is used twice aborts the process.
    else if (request === null || request.getAsyncId() === -1) convention.idleRequest = request;
    else this.#await(request, bytes);
  }

  #await(request: WriteRequest, bytes: Uint8Array): void {
    this.#isWaiting = true;
    request.buffer = bytes;
    request.oncomplete = (status) => {
      this.#isWaiting = false;
      request.buffer = null;
      if (status < 0) this.#listener.failed(getSystemErrorName(status));
      else this.#listener.taken();
    };
  }
}
