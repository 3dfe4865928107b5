// A port of this machine that leads to a server in memory. It stays open while the server is down, so that no other process takes it: clients
// are connected and reset then, in place of being refused.

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TestTls } from './api.ts';
import type { Security } from './secure-listener.ts';

const LOOPBACK = '127.0.0.1';

/** Undefined if `isWanted` is false. */
export async function loadSecurity(isWanted: boolean): Promise<Security | undefined> {
  return isWanted ? (await import('./secure-listener.ts')).createSecurity() : undefined;
}

export class Gateway {
  readonly port: number;
  readonly tls: TestTls | undefined;
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  /** Opens a stream to the server. */
  #open: (() => Duplex) | null = null;

  private constructor(listener: Server, security: Security | undefined) {
    this.#listener = listener;
    this.port = (listener.address() as { port: number }).port;
    this.tls = security?.tls;
    // A TLS socket cannot send a reset.
    const serve =
      security?.handshaker((socket) => this.#serve(socket, () => socket.destroy())) ??
      ((socket: Socket) => this.#serve(socket, () => socket.resetAndDestroy()));
    listener.on('connection', (socket) => {
      this.#sockets.add(socket.unref());
      socket.on('close', () => this.#sockets.delete(socket));
      serve(socket);
    });
  }

  /** Opens a port that the system chooses. */
  static async listen(security?: Security): Promise<Gateway> {
    const listener = createServer({ allowHalfOpen: true, noDelay: true });
    listener.unref();
    listener.listen({ host: LOOPBACK, port: 0, exclusive: true });
    await once(listener, 'listening');
    // Out of file descriptors: the system refuses that one connection, and the port stays open.
    listener.on('error', () => undefined);
    return new Gateway(listener, security);
  }

  /** Says where connections lead to. Until then they are reset. */
  leadTo(open: () => Duplex): void {
    this.#open = open;
  }

  #serve(socket: Socket, refuse: () => void): void {
    socket.on('error', () => undefined);
    if (this.#open === null) {
      refuse();
      return;
    }
    const stream = this.#open();
    let isRefused = false;
    stream.on('error', () => {
      isRefused = true;
    });
    stream.on('close', () => {
      if (isRefused) refuse();
      else socket.destroySoon();
    });
    socket.on('close', () => stream.destroy());
    socket.pipe(stream).pipe(socket);
  }

  /** Closes the port and all connections. */
  async close(): Promise<void> {
    const closed = once(this.#listener, 'close');
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }
}
