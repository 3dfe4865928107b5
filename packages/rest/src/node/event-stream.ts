// Hot path: per message. The response of a subscriber. While a write is in flight, small events wait in a backlog off the heap.

import type { ServerResponse } from 'node:http';
import { ByteWriter, utf8 } from '../byte-writer.ts';
import type { RestPipe } from '../contract.ts';
import type { Budget } from '../limits.ts';
import { SMALL_BYTES_MAX } from './unsent-output.ts';

/** As the default of `client-output-buffer-limit pubsub`. */
const UNREAD_BYTES_MAX = 32 * 1024 * 1024;
const COMMENT = utf8(':\n\n');

/** Writes bytes to the response, and calls `done` when the socket has taken them. */
type Send = (bytes: Uint8Array, done: () => void) => void;

export class EventStream implements RestPipe {
  readonly #response: ServerResponse;
  readonly #budget: Budget;
  readonly #send: Send;
  readonly #onOverflow: () => void;
  readonly #backlog = new ByteWriter();
  #inFlightBytes = 0;
  #isClosed = false;

  constructor(response: ServerResponse, budget: Budget, send: Send, onOverflow: () => void) {
    this.#response = response;
    this.#budget = budget;
    this.#send = send;
    this.#onOverflow = onOverflow;
  }

  get backlogBytes(): number {
    return this.#backlog.length;
  }

  write(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    const { length } = this.#backlog;
    if (this.#inFlightBytes === 0) this.#write(bytes);
    else if (this.#inFlightBytes + length + bytes.length > UNREAD_BYTES_MAX) this.#overflow();
    else if (bytes.length > SMALL_BYTES_MAX) {
      // In the backlog, each subscriber would have its own copy.
      this.#writeBacklog();
      this.#write(bytes);
    } else if (this.#budget.resize(length, length + bytes.length)) this.#backlog.append(bytes);
    else this.#overflow();
  }

  /** `fetch` and load balancers end a silent response, and Upstash's client never subscribes again. */
  keepAlive(): void {
    if (this.#inFlightBytes === 0) this.write(COMMENT);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#writeBacklog();
    this.#isClosed = true;
    this.#response.end();
  }

  #overflow(): void {
    this.#isClosed = true;
    this.#clearBacklog();
    this.#onOverflow();
  }

  #clearBacklog(): void {
    this.#budget.resize(this.#backlog.length, 0);
    this.#backlog.clear();
  }

  #writeBacklog(): void {
    if (this.#backlog.length > 0) this.#write(this.#backlog.view());
    this.#clearBacklog();
  }

  #write(bytes: Uint8Array): void {
    const { length } = bytes;
    this.#inFlightBytes += length;
    this.#send(bytes, () => {
      this.#inFlightBytes -= length;
      if (this.#inFlightBytes === 0) this.#writeBacklog();
    });
  }
}
