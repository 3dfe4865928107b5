// Hot path: per request. Two ways from a session to a server in the same process.

import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RestPipe } from '../contract.ts';

interface Handler {
  onData(chunk: Uint8Array): void;
  onClosed(): void;
}

/** The responses that an HTTP connection has not sent yet. */
export interface HttpOutput {
  readonly unsentBytes: number;
  abort(): void;
}

/** What a server or a proxy takes for the connection of a client. */
class DirectConnection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly unsentBytes = 0;
  readonly #socket: Socket;
  readonly #replies: RestPipe;
  readonly #handler: Handler;
  readonly #isStopping: () => boolean;
  readonly #output: HttpOutput | undefined;
  /** The server has not got the last commands, and their request has had no effect. */
  #isUnbegun = false;
  #isInServer = false;
  #isClosed = false;

  constructor(
    socket: Socket,
    replies: RestPipe,
    accept: (connection: DirectConnection) => Handler,
    isStopping: () => boolean,
    output: HttpOutput | undefined,
  ) {
    this.#output = output;
    this.#isStopping = isStopping;
    this.remoteAddress = socket.remoteAddress ?? '';
    this.remotePort = socket.remotePort ?? 0;
    this.localAddress = socket.localAddress ?? '';
    this.localPort = socket.localPort ?? 0;
    this.#socket = socket;
    this.#replies = replies;
    this.#handler = accept(this);
  }

  get relayedBytes(): number {
    return this.#output?.unsentBytes ?? 0;
  }

  /** A server must not be called while it writes. */
  send(bytes: Uint8Array, isUnbegun = false): void {
    this.#isUnbegun = isUnbegun;
    if (this.#isInServer) setImmediate((copy) => this.send(copy, isUnbegun), bytes.slice());
    else if (isUnbegun && this.#isStopping()) this.end();
    else if (!this.#isClosed) {
      this.#isUnbegun = false;
      this.#handler.onData(bytes);
    }
  }

  write(bytes: Uint8Array): void {
    this.#isInServer = true;
    try {
      this.#replies.write(bytes);
    } finally {
      this.#isInServer = false;
    }
  }

  /** A server that evicts this client expects the memory of its output to be free. */
  destroy(): void {
    if (!this.#isClosed && this.relayedBytes > 0) this.#output?.abort();
    this.end();
  }

  end(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // The client tries again only after a network error.
    if (this.#isUnbegun) this.#socket.destroy();
    setImmediate(() => this.#handler.onClosed());
    this.#replies.close();
  }

  setKeepAlive(idleMs: number): void {
    this.#socket.setKeepAlive(idleMs > 0, idleMs);
  }

  // A session sends nothing more until it has its replies.
  pause(): void {}
  resume(): void {}
}

/** The server sees a client with the addresses of `socket`. `isStopping`: it would not run a further write. */
export function connectDirectly(
  socket: Socket,
  replies: RestPipe,
  accept: (connection: DirectConnection) => Handler,
  isStopping: () => boolean = () => false,
  output?: HttpOutput,
): RestPipe {
  const connection = new DirectConnection(socket, replies, accept, isStopping, output);
  return {
    write: (bytes, isUnbegun) => connection.send(bytes, isUnbegun),
    close: () => connection.end(),
  };
}

/** `stream` carries RESP, as a socket does. */
export function connectByStream(stream: Duplex, replies: RestPipe): RestPipe {
  stream
    .on('data', replies.write)
    .on('error', replies.close)
    .on('end', replies.close)
    .on('close', replies.close);
  return { write: (bytes) => stream.write(Buffer.from(bytes)), close: () => stream.destroy() };
}
