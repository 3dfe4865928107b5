// HTTP for Prometheus and for load balancers: `/metrics` and `/ready`. A connection carries one request, and has one deadline.

import type { IncomingMessage, OutgoingHttpHeaders, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { METRICS_CONTENT_TYPE } from '@slotmesh/metrics';

const HEADER_BYTES_MAX = 8192;
/** From the accept to the last byte of the answer. Prometheus gives up after the same time by default. */
const CONNECTION_MS_MAX = 10_000;

/** What a {@link StatusServer} answers with. */
export interface StatusSource {
  /** The body of `/metrics`. */
  metrics(): string | Promise<string>;
  /** Why `/ready` has status 503; null gives 200. */
  notReadyReason(): string | null | Promise<string | null>;
  /** Why requests from this IP address get status 403; null or missing if they are served. */
  refusalOf?(address: string): string | null;
  /** Whether `/metrics` is shown for this HTTP basic login. A request without one has an empty user and password. Missing: it is. */
  verify?(user: Uint8Array, password: Uint8Array): boolean;
  /** One of the other methods has thrown, and the request gets status 500. */
  failed(error: unknown): void;
}

type Answer = readonly [status: number, body: string, headers?: OutgoingHttpHeaders];

/** Answers the connections of any number of listeners (`listenForSockets`). */
export class StatusServer {
  /** One more closes the oldest connection, so that idle ones cannot keep a probe out. */
  static readonly CONNECTIONS_MAX: number = 32;
  readonly #source: StatusSource;
  /** Oldest first, with whether the request has arrived. */
  readonly #connections = new Map<Socket, boolean>();
  #http: Server | null = null;

  constructor(source: StatusSource) {
    this.#source = source;
  }

  /** Takes a socket from which nothing was read. */
  accept(socket: Socket): void {
    if (this.#connections.size >= StatusServer.CONNECTIONS_MAX) {
      const [oldest] = this.#connections.keys();
      this.#drop(oldest);
    }
    this.#connections.set(socket, false);
    const deadline = setTimeout(() => this.#drop(socket), CONNECTION_MS_MAX);
    socket.once('close', () => {
      clearTimeout(deadline);
      this.#connections.delete(socket);
    });
    // Loaded here, because a process without this port should not pay the module's memory.
    this.#http ??= process
      .getBuiltinModule('node:http')
      .createServer({ maxHeaderSize: HEADER_BYTES_MAX }, (request, response) => {
        void this.#serve(request, response);
      });
    this.#http.emit('connection', socket);
    socket.resume();
  }

  /** Closes the open connections. */
  close(): void {
    for (const socket of this.#connections.keys()) this.#drop(socket);
  }

  #drop(socket: Socket): void {
    this.#connections.delete(socket);
    socket.destroy();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // Node.js reports pipelined requests at once. Their answers would never be sent.
    if (this.#connections.get(request.socket) !== false) return;
    this.#connections.set(request.socket, true);
    const [status, body, headers] = await this.#answer(request).catch((error: unknown): Answer => {
      this.#source.failed(error);
      return [500, 'internal error: see the log\n'];
    });
    response.writeHead(status, {
      'content-type': 'text/plain; charset=utf-8',
      'content-length': Buffer.byteLength(body),
      'cache-control': 'no-store',
      connection: 'close',
      ...headers,
    });
    response.end(body);
  }

  /** The method does not matter: nothing is changed, and HAProxy probes with OPTIONS. */
  async #answer({ url = '', headers, socket }: IncomingMessage): Promise<Answer> {
    const source = this.#source;
    const refusal = source.refusalOf?.(socket.remoteAddress ?? '') ?? null;
    if (refusal !== null) return [403, `${refusal}\n`];
    const [path] = url.split('?');
    if (path === '/ready') {
      const reason = await source.notReadyReason();
      return reason === null ? [200, 'ready\n'] : [503, `not ready: ${reason}\n`];
    }
    if (path !== '/metrics') return [404, '/metrics and /ready are here\n'];
    if (source.verify?.(...loginOf(headers.authorization)) === false) {
      const challenge = { 'www-authenticate': 'Basic realm="slotmesh", charset="UTF-8"' };
      return [401, '/metrics needs the name and password of a user that may run INFO\n', challenge];
    }
    return [200, await source.metrics(), { 'content-type': METRICS_CONTENT_TYPE }];
  }
}

function loginOf(authorization = ''): [user: Uint8Array, password: Uint8Array] {
  const login = Buffer.from(/^basic +(\S+)$/i.exec(authorization)?.[1] ?? '', 'base64');
  const colon = login.includes(':') ? login.indexOf(':') : login.length;
  return [login.subarray(0, colon), login.subarray(colon + 1)];
}
