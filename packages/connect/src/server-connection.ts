// A client's connection to one server: opens the socket, logs in, sends commands and reads replies.

import type { ConnectionHandler, TlsClient } from '@slotmesh/io';
import type { CloseReason } from '@slotmesh/io/internal';
import { Connection } from '@slotmesh/io/internal';
import { type CommandArgument, encodeCommands, type Reply, ReplyError } from '@slotmesh/resp';
import { RequestQueue, withoutArguments } from '@slotmesh/resp/internal';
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
  /** The likely cause if the server says nothing, and closes the connection. Empty once it has answered. */
  #advice: string;
  #isConnected = false;
  #failure: ConnectionError | null = null;
  #wake: (() => void) | null = null;

  private constructor(address: Address, tls: TlsClient | undefined) {
    this.#advice = address.port === 0 ? '' : tls === undefined ? NEEDS_TLS : TLS_REFUSED;
    const handler: ConnectionHandler = {
      onOpened: () => {
        this.#isConnected = true;
        this.#wake?.();
      },
      onData: (chunk) => {
        this.#advice = '';
        if (this.#chunks.push(chunk.slice()) === UNREAD_CHUNKS_MAX) this.#socket.pause();
        this.#wake?.();
      },
      onFinished: () => this.#fail(errorOf({ kind: 'ended' }, this.#advice)),
      onClosed: (reason) => this.#fail(errorOf(reason, this.#advice)),
    };
    this.#socket = openSocket(address, handler, tls);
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
    const expire = () => {
      const silence = new ConnectionError('TIMEOUT', 'no reply in time');
      // A plain port takes a handshake for an unfinished command.
      const noHandshake = new ConnectionError(
        'TIMEOUT',
        `no TLS handshake in time, so the server may be frozen; otherwise ${TLS_REFUSED}`,
      );
      if (this.#isConnected) this.#fail(silence);
      else this.#fail(this.#socket.remotePort > 0 ? noHandshake : socketError('ETIMEDOUT'));
    };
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

/** The error of a login, without the password. */
function refusalText(message: string, command: Command): string {
  const password = command.includes('AUTH') ? String(command.at(-1)) : '';
  if (/^WRONGPASS invalid username-password pair[a-z .]*$|^ERR invalid password$/.test(message)) {
    // It is sent as it is, because a server that was started from the same secret has the line end too.
    return /[\r\n]$/.test(password) ? `${message} (The password ends with a line end)` : message;
  }
  const text = withoutArguments(message);
  const isOwnText = /^ERR (AUTH <password> called|unknown command .\w+.$)|^NOPROTO/.test(text);
  return isOwnText || password.trim() === '' ? text : text.replaceAll(password.trim(), '***');
}

function errorOf(reason: CloseReason, advice: string): ConnectionError {
  const error =
    reason.kind === 'failed'
      ? socketError(reason.code)
      : new ConnectionError('CLOSED', 'the connection was closed');
  const isUnexplained = advice !== '' && ['CLOSED', 'ECONNRESET'].includes(error.code);
  return isUnexplained ? new ConnectionError(error.code, `${error.message}; ${advice}`) : error;
}
