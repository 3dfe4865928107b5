// The core of a client: matches the replies of one connection with its requests, in order. The owner has the socket and the timers.

import { ProtocolError } from './protocol-error.ts';
import type { Reply } from './reply.ts';
import { ReplyDecoder, type ReplyDecoderOptions } from './reply-decoder.ts';

interface Options extends ReplyDecoderOptions {
  /** Returns true for a reply that answers no request. Without it, a reply that no request awaits is kept for the next request. */
  readonly divert?: (reply: Reply, isAwaited: boolean) => boolean;
}

interface Request<Result> {
  readonly count: number;
  readonly results: Result[];
  readonly done: (results: Result[]) => void;
}

/** Every request ends: once the connection has failed, the `Failure` stands for each missing reply. */
export class RequestQueue<Failure> {
  readonly #decoder: ReplyDecoder;
  readonly #divert: Options['divert'];
  readonly #onViolation: (problem: string, error: ProtocolError) => void;
  readonly #waiting: Request<Reply | Failure>[] = [];
  #failure: Failure | null = null;

  /** `onViolation` is called if the bytes are not RESP. It has to close the connection, and to call {@link fail}. */
  constructor(onViolation: (problem: string, error: ProtocolError) => void, options: Options = {}) {
    this.#decoder = new ReplyDecoder(options);
    this.#divert = options.divert;
    this.#onViolation = onViolation;
  }

  /** Adds a request of `count` commands. Only {@link receive} and {@link fail} call `done`. */
  expect(count: number, done: (results: (Reply | Failure)[]) => void): void {
    this.#waiting.push({ count, results: [], done });
  }

  /** Ends the requests that are answered. Without a chunk, it uses the bytes that have arrived. Replies are views of the chunks. */
  receive(chunk?: Uint8Array): void {
    if (chunk !== undefined && this.#failure === null) this.#decoder.push(chunk);
    while (this.#waiting.length > 0 || (this.#divert !== undefined && this.#failure === null)) {
      const request = this.#waiting.at(0);
      if (request !== undefined && request.results.length === request.count) {
        this.#waiting.shift();
        request.done(request.results);
      } else if (this.#failure !== null) {
        request?.results.push(this.#failure);
      } else {
        const reply = this.#decode();
        if (reply === undefined) return;
        if (!this.#divert?.(reply, request !== undefined)) request?.results.push(reply);
      }
    }
  }

  /** Ends all requests. The first failure counts. */
  fail(failure: Failure): void {
    this.#failure ??= failure;
    this.receive();
  }

  #decode(): Reply | undefined {
    try {
      return this.#decoder.next();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#onViolation(`not a reply of a Redis server: ${error.message}`, error);
      return undefined;
    }
  }
}
