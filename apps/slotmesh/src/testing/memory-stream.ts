// A connection to a server in memory, as a stream of Node.js with the methods of a socket that clients call.

import type { MemoryServers } from '@slotmesh/memory-host';
import { SocketStream } from '../in-process/socket-stream.ts';
import type { Clockwork } from './clockwork.ts';

type Connection = ReturnType<MemoryServers['open']>;

interface StreamParts {
  readonly servers: MemoryServers;
  readonly clockwork: Clockwork;
}

export class MemoryStream extends SocketStream {
  /** True until the event `connect`. */
  connecting = true;
  readonly #connection: Connection;
  readonly #clockwork: Clockwork;
  #written: (() => void) | null = null;

  constructor({ servers, clockwork }: StreamParts, host: string, port: number) {
    super({ allowHalfOpen: true });
    this.#clockwork = clockwork;
    clockwork.catchUp();
    this.#connection = servers.open(
      { host, port },
      {
        onOpened: () => {
          this.connecting = false;
          this.emit('connect');
        },
        onData: (chunk) => {
          if (!this.push(Buffer.from(chunk))) this.#connection.pause();
        },
        onFinished: () => this.push(null),
        onDrained: () => this.#done(),
        onClosed: () => this.#closed(`${host}:${port}`),
      },
    );
    this.ref();
  }

  /** What has arrived can still be read: the stream closes after it. */
  #closed(address: string): void {
    if (this.connecting) {
      const error = new Error(`connect ECONNREFUSED ${address}`);
      this.destroy(Object.assign(error, { code: 'ECONNREFUSED', syscall: 'connect' }));
      return;
    }
    this.unref();
    this.#done();
    this.push(null);
    this.end();
  }

  override _read(): void {
    this.#connection.resume();
  }

  override _write(chunk: Buffer, _encoding: string, written: () => void): void {
    this.#written = written;
    this.#clockwork.catchUp();
    this.#connection.write(chunk);
    if (this.#connection.unsentBytes === 0 || !this.#connection.isOpen) this.#done();
  }

  #done(): void {
    const written = this.#written;
    this.#written = null;
    written?.();
  }

  override _final(done: () => void): void {
    this.#connection.halfClose();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.unref();
    this.#connection.destroy();
    done(error);
  }
}
