// The RESP client of tests and benchmarks: the socket, the order of replies, and the end of the connection. A subclass chooses the form
// of commands and replies.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

/** The connection is gone, or could not be made: what happened to a command that was sent is unknown. */
export class ConnectionLostError extends Error {
  override readonly name = 'ConnectionLostError';
}

export interface OpenOptions {
  /** Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** Use TLS, and trust this certificate. */
  readonly ca?: string | undefined;
}

/** Connects to a port, or to the path of a unix socket. Later errors only close the socket. */
export async function openSocket(
  target: number | string,
  { host = '127.0.0.1', ca }: OpenOptions = {},
): Promise<Socket> {
  const address = typeof target === 'string' ? { path: target } : { port: target, host };
  const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
  socket.on('error', () => undefined);
  await once(socket, ca === undefined ? 'connect' : 'secureConnect').catch((error: Error) => {
    throw new ConnectionLostError(error.message);
  });
  return socket.setNoDelay();
}

type Subclass<Client> = new (socket: Socket) => Client;

export abstract class RespClient<Reply> {
  readonly socket: Socket;
  /** Resolves when the connection has closed. */
  readonly closed: Promise<void>;
  readonly #unread: Reply[] = [];
  readonly #waiting: { resolve(reply: Reply): void; reject(error: Error): void }[] = [];
  #failure: Error | null = null;

  constructor(socket: Socket) {
    const lose = (): void => this.fail(new ConnectionLostError('the connection was closed'));
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.decode(chunk));
    socket.on('error', (error) => this.fail(new ConnectionLostError(error.message)));
    socket.on('end', lose).on('close', lose);
    this.closed = new Promise((resolve) => socket.on('close', () => resolve()));
  }

  static async open<Client>(
    this: Subclass<Client>,
    target: number | string,
    options?: OpenOptions,
  ): Promise<Client> {
    return new this(await openSocket(target, options));
  }

  /** Runs `work` with a new connection, and closes it afterwards. */
  static async with<Client, Result>(
    this: Subclass<Client>,
    port: number,
    work: (client: Client) => Promise<Result>,
  ): Promise<Result> {
    const socket = await openSocket(port);
    return work(new this(socket)).finally(() => socket.destroy());
  }

  get isOpen(): boolean {
    return this.#failure === null;
  }

  /** Sends encoded commands. After the end of the connection it does nothing, and `next` rejects. */
  write(commands: string | Uint8Array): this {
    if (this.isOpen) this.socket.write(commands);
    return this;
  }

  /** The next reply that no earlier call waits for. Rejects if the connection ends before it. */
  next(): Promise<Reply> {
    if (this.#unread.length > 0) return Promise.resolve(this.#unread.shift() as Reply);
    if (this.#failure !== null) return Promise.reject(this.#failure);
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  take(count: number): Promise<Reply[]> {
    return Promise.all(Array.from({ length: count }, () => this.next()));
  }

  close(): void {
    this.socket.destroy();
  }

  /** Calls `deliver` for each reply that the chunk completes. */
  protected abstract decode(chunk: Buffer): void;

  protected get isAwaited(): boolean {
    return this.#waiting.length > 0;
  }

  protected deliver(reply: Reply): void {
    if (this.isAwaited) this.#waiting.shift()?.resolve(reply);
    else this.#unread.push(reply);
  }

  protected fail(error: Error): void {
    this.#failure ??= error;
    this.close();
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}
