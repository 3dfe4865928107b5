// Hot path: per request. A connection to the server, with the replies to the current request.

import { ReplyScanner } from '@slotmesh/resp';
import type { RestBackend, RestPipe } from './contract.ts';
import { REPLY_BYTES_MAX, Refusal } from './limits.ts';
import { RespValues } from './resp-values.ts';

/** Work that yields while it waits for the server. It is resumed after each event of its link. */
export type Steps<Result = void> = Generator<void, Result, void>;

export class Link {
  readonly replies: RespValues = new RespValues();
  /** Why it is closed, or null. */
  failure: Refusal | null = null;
  /** The current request has only logged in, or opened its transaction. */
  isUnbegun = true;
  readonly #pipe: RestPipe;
  /** The offsets of the complete replies that nobody has taken. */
  #complete: number[] = [];
  /** The offset of the next reply. */
  #start = 0;
  readonly #scanner = new ReplyScanner();

  constructor(backend: RestBackend, onEvent: () => void) {
    this.#pipe = backend.connect({
      write: (bytes) => {
        if (this.failure === null) this.#receive(bytes);
        onEvent();
      },
      close: () => {
        this.#noteClosed();
        onEvent();
      },
    });
  }

  /** Sends commands, and returns the offsets of at least `count` replies. Throws {@link failure}. */
  *exchange(commands: Uint8Array, count: number): Steps<number[]> {
    this.#start = this.replies.length;
    if (this.failure !== null) throw this.failure;
    if (count > 0) this.#pipe.write(commands, this.isUnbegun);
    while (this.#complete.length < count) {
      if (this.failure !== null) throw this.failure;
      yield;
    }
    return this.take();
  }

  /** The same for one command. */
  *call(...args: readonly (string | Uint8Array)[]): Steps<number[]> {
    const command = new RespValues();
    command.addCommand(args);
    return yield* this.exchange(command.view(), 1);
  }

  take(): number[] {
    const offsets = this.#complete;
    this.#complete = [];
    return offsets;
  }

  /** Frees the complete replies of a stream, which must all be taken. */
  compact(): void {
    const { replies } = this;
    if (this.#start === 0) return;
    const rest = replies.bytes.subarray(this.#start, replies.length);
    if (rest.length === 0) replies.release();
    else replies.clear();
    replies.append(rest);
    this.#start = 0;
  }

  close(): void {
    this.#noteClosed();
    this.#pipe.close();
  }

  #noteClosed(): void {
    // A server often sends its reason first.
    const last = this.#complete.at(-1);
    const reason =
      (last !== undefined && this.replies.errorAt(last)) ||
      'ERR the connection to the server is closed';
    this.failure ??= new Refusal(503, `${reason}. The commands may have run`);
  }

  #receive(bytes: Uint8Array): void {
    const { replies } = this;
    if (replies.length + bytes.length > REPLY_BYTES_MAX) {
      this.failure = new Refusal(
        413,
        `ERR the replies exceed ${REPLY_BYTES_MAX} bytes. The commands may have run`,
      );
      return;
    }
    let at = replies.length;
    replies.append(bytes);
    try {
      for (;;) {
        at = this.#scanner.find(replies.bytes, at, replies.length);
        if (at < 0) return;
        this.#complete.push(this.#start);
        this.#start = at;
      }
    } catch {
      this.failure = new Refusal(
        503,
        'ERR the server does not speak RESP. The commands may have run',
      );
    }
  }
}
