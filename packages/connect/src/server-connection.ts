// A client's connection to one server: opens the socket, logs in, sends commands and reads replies.

import type { ConnectionHandler, TlsClient } from '@slotmesh/io';
import type { CloseReason } from '@slotmesh/io/internal';
import { Connection } from '@slotmesh/io/internal';
import { type CommandArgument, encodeCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { RequestQueue, refusalText } from '@slotmesh/resp/internal';
import type { Address } from './address.ts';
import { ConnectionError, socketError } from './errors.ts';

type Command = readonly CommandArgument[];

/** Reading pauses when this many chunks are unread, so a slow caller slows the server down. */
const UNREAD_CHUNKS_MAX = 64;
/** A timer of Node.js with a longer delay fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const NEEDS_TLS = 'if the port has TLS, give --tls';
const TLS_REFUSED = 'check that the port has TLS, and accepts this certificate or secret';

/** Opens the socket to a server. Every tool and the proxy connect through this function. */
export function openSocket(
  { host, port, hostname = '' }: Address & { readonly hostname?: string },
  handler: ConnectionHandler,
  tls?: TlsClient,
): Connection {
  if (tls !== undefined) return Connection.open({ host, port, hostname, tls }, handler);
  return Connection.open(port === 0 ? { host: '', port, path: host } : { host, port }, handler);
}

/** A socket that explains its failures to operators. */
export interface ExplainedSocket {
  readonly socket: Connection;
  /** The error for a server that has been silent for too long. */
  silence(): ConnectionError;
}

/** Like {@link openSocket}. `onFailed` may be called twice, and has to destroy the socket. */
export function openExplained(
  address: Address,
  handler: Pick<ConnectionHandler, 'onOpened' | 'onData'> & {
    onFailed(error: ConnectionError): void;
  },
  tls?: TlsClient,
): ExplainedSocket {
  // The likely cause if the server says nothing, and closes the connection. Empty once it has answered.
  let advice = address.port === 0 ? '' : tls === undefined ? NEEDS_TLS : TLS_REFUSED;
  let isConnected = false;
  const events: ConnectionHandler = {
    onOpened() {
      isConnected = true;
      handler.onOpened?.();
    },
    onData(chunk) {
      advice = '';
      handler.onData(chunk);
    },
    onFinished: () => handler.onFailed(errorOf({ kind: 'ended' }, advice)),
    onClosed: (reason) => handler.onFailed(errorOf(reason, advice)),
  };
  const socket = openSocket(address, events, tls);
  const silence = (): ConnectionError => {
    if (isConnected) return new ConnectionError('TIMEOUT', 'no reply in time');
    // A plain port takes a handshake for an unfinished command.
    const noHandshake = `no TLS handshake in time, so the server may be frozen; otherwise ${TLS_REFUSED}`;
    return socket.remotePort > 0
      ? new ConnectionError('TIMEOUT', noHandshake)
      : socketError('ETIMEDOUT');
  };
  return { socket, silence };
}

/**
 * One caller at a time may wait for it. Its methods reject with a {@link ConnectionError}, and the connection is closed then.
 * A `timeoutMs` limits how long the server may be silent; without one there is no limit.
 */
export class ServerConnection {
  readonly #socket: Connection;
  readonly #queue: RequestQueue<ConnectionError> = new RequestQueue((problem) =>
    this.#queue.fail(this.#fail(new ConnectionError('PROTOCOL', problem))),
  );
  readonly #chunks: Uint8Array[] = [];
  readonly #silence: () => ConnectionError;
  #isConnected = false;
  #failure: ConnectionError | null = null;
  #wake: (() => void) | null = null;

  private constructor(address: Address, tls: TlsClient | undefined) {
    const handler = {
      onOpened: () => {
        this.#isConnected = true;
        this.#wake?.();
      },
      onData: (chunk: Uint8Array) => {
        if (this.#chunks.push(chunk.slice()) === UNREAD_CHUNKS_MAX) this.#socket.pause();
        this.#wake?.();
      },
      onFailed: (error: ConnectionError) => this.#fail(error),
    };
    ({ socket: this.#socket, silence: this.#silence } = openExplained(address, handler, tls));
  }

  /** Connects, and sends `login`, which `loginCommands` of `@slotmesh/resp` makes. `tls` comes from `createTlsClient`. */
  static async open(
    address: Address,
    login: readonly Command[],
    timeoutMs: number,
    tls?: TlsClient,
  ): Promise<ServerConnection> {
    const connection = new ServerConnection(address, tls);
    while (!connection.#isConnected) await connection.#nextEvent(timeoutMs);
    for (const command of login) {
      const reply = await connection.call(command, timeoutMs);
      if (!(reply instanceof ReplyError)) continue;
      const refusal = new ReplyError(refusalText(reply.message, command));
      throw connection.#fail(new ConnectionError('LOGIN', refusal.message, refusal));
    }
    return connection;
  }

  /** False once the connection has failed or was closed by either side. */
  get isOpen(): boolean {
    return this.#failure === null;
  }

  /** Sends a command and resolves with the next reply. An error reply is a value, not a rejection. */
  call(command: Command, timeoutMs?: number): Promise<Reply> {
    this.send([command]);
    return this.receive(timeoutMs);
  }

  /** Sends commands without waiting for their replies. */
  send(commands: readonly Command[]): void {
    this.#socket.write(encodeCommands(commands));
  }

  /** The next reply or message. Those that arrived before a failure are still returned. */
  async receive(timeoutMs?: number): Promise<Reply> {
    const results: (Reply | ConnectionError)[] = [];
    this.#queue.expect(1, ([result]) => results.push(result));
    this.#queue.receive();
    while (results.length === 0) this.#queue.receive(await this.receiveBytes(timeoutMs));
    if (results[0] instanceof ConnectionError) throw results[0];
    return results[0];
  }

  /** The next bytes, for an answer that is not RESP, such as that to SYNC. Receive all earlier replies before you send that command. */
  async receiveBytes(timeoutMs?: number): Promise<Uint8Array> {
    for (;;) {
      if (this.#chunks.length === UNREAD_CHUNKS_MAX) this.#socket.resume();
      const chunk = this.#chunks.shift();
      if (chunk !== undefined) return chunk;
      await this.#nextEvent(timeoutMs);
    }
  }

  close(): void {
    this.#fail(errorOf({ kind: 'closed' }, ''));
  }

  async #nextEvent(timeoutMs: number | undefined): Promise<void> {
    if (this.#failure !== null) throw this.#failure;
    const expire = () => this.#fail(this.#silence());
    const timer =
      timeoutMs === undefined ? undefined : setTimeout(expire, Math.min(timeoutMs, DELAY_MS_MAX));
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    clearTimeout(timer);
  }

  #fail(error: ConnectionError): ConnectionError {
    this.#failure ??= error;
    this.#socket.destroy();
    this.#wake?.();
    return error;
  }
}

function errorOf(reason: CloseReason, advice: string): ConnectionError {
  const error =
    reason.kind === 'failed'
      ? socketError(reason.code)
      : new ConnectionError('CLOSED', 'the connection was closed');
  const isUnexplained = advice !== '' && ['CLOSED', 'ECONNRESET'].includes(error.code);
  return isUnexplained ? new ConnectionError(error.code, `${error.message}; ${advice}`) : error;
}
