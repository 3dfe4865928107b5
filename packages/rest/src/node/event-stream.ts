// Hot path: per message. The response of a subscriber. One write is in flight, and later events wait off the heap.

import type { ServerResponse } from 'node:http';
import { ByteWriter, utf8 } from '../byte-writer.ts';
import type { RestPipe } from '../contract.ts';
import type { Budget } from '../limits.ts';

/** As the default of `client-output-buffer-limit pubsub`. */
const BACKLOG_BYTES_MAX = 32 * 1024 * 1024;
const COMMENT = utf8(':\n\n');

let lastCopy: WeakRef<Buffer> | undefined;

/** All subscribers get a message in the same turn, and one copy of it is enough. */
function sharedCopy(bytes: Uint8Array): Buffer {
  const last = lastCopy?.deref();
  if (last?.equals(bytes)) return last;
  const copy = Buffer.from(bytes);
  lastCopy = new WeakRef(copy);
  return copy;
}

export class EventStream implements RestPipe {
  readonly #response: ServerResponse;
  readonly #budget: Budget;
  readonly #onOverflow: () => void;
  readonly #backlog = new ByteWriter();
  /** What the backlog holds of the budget, and what the write in flight has taken over from it. */
  #heldBytes = 0;
  #isWriting = false;
  #isClosed = false;

  constructor(response: ServerResponse, budget: Budget, onOverflow: () => void) {
    this.#response = response;
    this.#budget = budget;
    this.#onOverflow = onOverflow;
  }

  write(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    if (!this.#isWriting) this.#send(bytes);
    else if (this.#hold(this.#heldBytes + bytes.length)) this.#backlog.append(bytes);
    else {
      this.#release();
      this.#response.destroy();
      this.#onOverflow();
    }
  }

  /** `fetch` and load balancers end a silent response, and Upstash's client never subscribes again. */
  keepAlive(): void {
    if (!this.#isWriting) this.write(COMMENT);
  }

  close(): void {
    if (!this.#isClosed) this.#response.end(this.#backlog.view());
    this.#release();
  }

  #hold(bytes: number): boolean {
    if (bytes > BACKLOG_BYTES_MAX || !this.#budget.resize(this.#heldBytes, bytes)) return false;
    this.#heldBytes = bytes;
    return true;
  }

  #release(): void {
    this.#isClosed = true;
    this.#backlog.clear();
    this.#hold(0);
  }

  #send(bytes: Uint8Array): void {
    this.#isWriting = true;
    this.#response.write(sharedCopy(bytes), this.#written);
  }

  readonly #written = (): void => {
    this.#isWriting = false;
    this.#hold(this.#backlog.length);
    if (this.#backlog.length > 0) this.#send(this.#backlog.view());
    this.#backlog.clear();
  };
}
