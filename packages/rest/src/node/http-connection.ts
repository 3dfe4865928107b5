// Hot path: per request. One HTTP connection: passes its requests to a session, and ends it when it stalls.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RestBackend, RestPipe } from '../contract.ts';
import type { Budget } from '../limits.ts';
import { tokenOf } from '../request.ts';
import type { RestSession } from '../session.ts';
import { EventStream } from './event-stream.ts';
import type { TokenWatch } from './token-watch.ts';
import { HeldOutput, SMALL_BYTES_MAX, type UnsentOutput } from './unsent-output.ts';

export const TICK_MS = 5000;
/** For the first request with a valid token. */
const LOGIN_MS_MAX = 15_000;
/** For a body, and between requests. Load balancers give up an idle connection sooner, so their next request does not meet our close. */
const IDLE_MS_MAX = 620_000;
/** Requests that a client sends before it has read the earlier responses. */
const PIPELINED_MAX = 128;

export interface ConnectionOwner {
  readonly eventBudget: Budget;
  readonly unsent: UnsentOutput;
  readonly tokens: TokenWatch;
  readonly isDraining: boolean;
  warn(message: string): void;
}

export class HttpConnection {
  /** After a handshake, the TLS socket. */
  socket: Socket;
  hasToken = false;
  readonly backend: RestBackend;
  readonly #session: RestSession;
  readonly #owner: ConnectionOwner;
  /** The first one is being served. */
  readonly #requests: (readonly [IncomingMessage, ServerResponse])[] = [];
  readonly #held = new HeldOutput(() =>
    this.#cutOff('the unsent output of all HTTP clients is too large'),
  );
  #events: EventStream | null = null;
  #unwatchToken: (() => void) | null = null;
  #leftMs = LOGIN_MS_MAX;
  #isClosed = false;

  constructor(socket: Socket, session: RestSession, owner: ConnectionOwner, backend: RestBackend) {
    this.backend = backend;
    this.socket = socket;
    this.#session = session;
    this.#owner = owner;
  }

  get isIdle(): boolean {
    return this.hasToken && this.#requests.length === 0;
  }

  /** The memory of the output that the socket has not taken yet. */
  get unsentBytes(): number {
    return this.#held.bytes + (this.#events?.backlogBytes ?? 0);
  }

  /** Closes the socket, and drops the unsent output. */
  abort(): void {
    this.#owner.unsent.release(this.#held);
    this.socket.destroy();
  }

  #cutOff(reason: string): void {
    this.#owner.warn(`Closing the HTTP client at ${this.socket.remoteAddress}: ${reason}`);
    this.abort();
  }

  add(request: IncomingMessage, response: ServerResponse): void {
    const count = this.#requests.push([request, response]);
    if (count > PIPELINED_MAX) this.socket.destroy();
    else if (count === 1) this.#serve(request, response);
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    if (this.#isClosed) return;
    response.on('finish', this.#next);
    const body = this.#session.request(request, {
      respond: (status, headers, bytes) => this.#respond(response, status, headers, bytes),
      stream: (headers) => this.#stream(response, headers),
    });
    // Node.js discards the body of a refused request. A reset would make the client send it again.
    if (body === null) return;
    this.hasToken = true;
    this.#leftMs = IDLE_MS_MAX;
    request.on('data', body.write).on('end', () => {
      if (!response.headersSent) this.#leftMs = Number.POSITIVE_INFINITY;
      this.#owner.unsent.whenRoom(body.close);
    });
  }

  readonly #next = (): void => {
    this.#requests.shift();
    if (this.#requests.length > 0 && this.socket.writable) this.#serve(...this.#requests[0]);
  };

  #respond(response: ServerResponse, status: number, headers: string[], bytes: Uint8Array): void {
    this.#leftMs = Math.min(this.#leftMs, status === 503 ? LOGIN_MS_MAX : IDLE_MS_MAX);
    headers.push('content-length', String(bytes.length));
    if (this.#owner.isDraining) headers.push('connection', 'close');
    response.writeHead(status, headers);
    if (bytes.length > SMALL_BYTES_MAX) {
      this.#send(response, bytes);
      response.end();
      return;
    }
    // A string leaves in one piece with the headers.
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    response.end(text, 'latin1');
  }

  #send(response: ServerResponse, bytes: Uint8Array, done?: () => void): void {
    const { unsent } = this.#owner;
    if (this.socket.destroyed) return;
    if (bytes.length <= SMALL_BYTES_MAX) response.write(Buffer.from(bytes), done);
    else {
      response.write(unsent.hold(this.#held, bytes), () => {
        unsent.sent(this.#held);
        done?.();
      });
    }
  }

  #stream(response: ServerResponse, headers: string[]): RestPipe {
    response.writeHead(200, [...headers, 'connection', 'close']);
    this.#events = new EventStream(
      response,
      this.#owner.eventBudget,
      (bytes, done) => this.#send(response, bytes, done),
      () => this.#cutOff('it leaves too many messages unread'),
    );
    if (response.req.method === 'HEAD') this.#events.close();
    else if (!this.#isClosed)
      this.#unwatchToken ??= this.#owner.tokens.add(tokenOf(response.req), this);
    return this.#events;
  }

  tick(): void {
    this.#events?.keepAlive();
    this.#leftMs -= TICK_MS;
    if (this.#leftMs < 0) this.close();
  }

  /** A running request gets an error status first, because clients repeat a write after a network error. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#unwatchToken?.();
    const { socket } = this;
    // A request that has not begun may safely be repeated elsewhere.
    if (this.#requests[0]?.[0].readableEnded === false) socket.destroy();
    this.#session.close();
    if (socket.destroyed || !socket.writableLength) socket.destroy();
    else socket.setTimeout(TICK_MS, () => socket.destroy()).destroySoon();
  }
}
