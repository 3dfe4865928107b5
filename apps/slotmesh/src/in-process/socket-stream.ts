import { Duplex } from 'node:stream';
import { keepAlive } from './keep-alive.ts';

/** A stream with the methods of a socket that clients call. */
export class SocketStream extends Duplex {
  #release: (() => void) | null = null;

  /** An open stream keeps the process alive, as a socket does. */
  ref(): this {
    this.#release ??= keepAlive();
    return this;
  }

  unref(): this {
    this.#release?.();
    this.#release = null;
    return this;
  }

  setNoDelay(): this {
    return this;
  }
  setKeepAlive(): this {
    return this;
  }
  setTimeout(): this {
    return this;
  }
}
