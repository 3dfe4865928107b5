// A gateway on the HTTP server of Node.js.

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RestBackend, RestOptions } from '../contract.ts';
import { RestGateway } from '../gateway.ts';
import { Budget } from '../limits.ts';
import type { HttpOutput } from './backends.ts';
import { type ConnectionOwner, HttpConnection, TICK_MS } from './http-connection.ts';
import { TokenWatch } from './token-watch.ts';
import { UnsentOutput } from './unsent-output.ts';
import { userTokensOf } from './user-tokens.ts';

/** The URL counts too, and may have a whole command. */
const HEADER_BYTES_MAX = 64 * 1024;
/** Connections that have not shown a token. One more ends the oldest. */
const STRANGERS_MAX = 2048;

interface RestServerOptions extends Omit<RestOptions, 'userTokens'> {
  readonly warn: (message: string) => void;
  /** How many more sockets the process can afford. */
  readonly room?: () => number;
}

/** The `TlsServer` of `@slotmesh/io`. */
interface Handshaker {
  handshake(socket: Socket, listener: { secured(socket: Socket): void; failed(): void }): void;
}

/** Serves the connections of any number of listeners. */
export class RestServer implements ConnectionOwner {
  readonly eventBudget: Budget = new Budget();
  readonly unsent: UnsentOutput = new UnsentOutput();
  readonly warn: (message: string) => void;
  readonly tokens: TokenWatch;
  isDraining = false;
  readonly #gateway: RestGateway;
  readonly #room: () => number;
  readonly #connections = new Set<HttpConnection>();
  /** Oldest first. */
  readonly #strangers = new Set<HttpConnection>();
  readonly #bySocket = new WeakMap<Socket, HttpConnection>();
  readonly #timers = process.getBuiltinModule('node:timers');
  readonly #timer: NodeJS.Timeout;
  #http: Server | null = null;

  /** Throws a TypeError if a token or an origin is wrong. */
  constructor(options: RestServerOptions) {
    const userTokens = userTokensOf(options.token);
    this.#gateway = new RestGateway({ ...options, userTokens });
    this.tokens = new TokenWatch(userTokens, [options.token, options.readOnlyToken]);
    this.warn = options.warn;
    this.#room = options.room ?? (() => STRANGERS_MAX);
    const tick = (): void => {
      for (const connection of this.#connections) connection.tick();
    };
    this.#timer = this.#timers.setInterval(tick, TICK_MS).unref();
  }

  /** Takes a socket from which nothing was read. */
  accept(socket: Socket, backend: RestBackend, tls?: Handshaker): void {
    const connection = this.#add(socket, backend);
    socket.setNoDelay(true).on('error', () => undefined);
    const secured = (stream: Socket): void => {
      connection.socket = stream;
      this.#bySocket.set(stream, connection);
      this.#http ??= this.createHttpServer(backend);
      this.#http.emit('connection', stream);
      stream.resume();
    };
    if (tls === undefined) secured(socket);
    else tls.handshake(socket, { secured, failed: () => connection.close() });
  }

  /** For `connectDirectly`, with a socket that {@link accept} has taken. */
  outputOf(socket: Socket): HttpOutput | undefined {
    return this.#bySocket.get(socket);
  }

  /** In place of {@link accept}: a server that the caller lets listen, and closes. */
  createHttpServer(backend: RestBackend, identity?: { cert: string; key: string }): Server {
    const serve = (request: IncomingMessage, response: ServerResponse): void => {
      const connection = this.#bySocket.get(request.socket) ?? this.#add(request.socket, backend);
      const wasStranger = !connection.hasToken;
      connection.add(request, response);
      if (wasStranger && connection.hasToken) this.#strangers.delete(connection);
    };
    const options = { maxHeaderSize: HEADER_BYTES_MAX, keepAliveTimeout: 0 };
    return identity === undefined
      ? process.getBuiltinModule('node:http').createServer(options, serve)
      : process.getBuiltinModule('node:https').createServer({ ...options, ...identity }, serve);
  }

  #add(socket: Socket, backend: RestBackend): HttpConnection {
    for (const oldest of this.#strangers) {
      if (this.#strangers.size < Math.min(STRANGERS_MAX, this.#room())) break;
      this.#strangers.delete(oldest);
      if (!oldest.hasToken) oldest.close();
    }
    const connection = new HttpConnection(
      socket,
      this.#gateway.openSession(backend),
      this,
      backend,
    );
    this.#connections.add(connection);
    this.#strangers.add(connection);
    this.#bySocket.set(socket, connection);
    socket.once('close', () => {
      this.#connections.delete(connection);
      this.#strangers.delete(connection);
      connection.close();
      connection.abort();
    });
    return connection;
  }

  /** Closes each connection as soon as it has its response. */
  drain(): void {
    this.isDraining = true;
    for (const connection of this.#connections) if (connection.isIdle) connection.close();
  }

  close(): void {
    this.isDraining = true;
    this.#timers.clearInterval(this.#timer);
    for (const connection of this.#connections) connection.close();
  }
}
