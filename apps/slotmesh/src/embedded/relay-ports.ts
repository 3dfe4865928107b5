// Ports whose clients are passed on to a stream. They serve where the server's own port cannot: for a later opener that wants another
// port, and for a shared folder, whose server moves between processes.

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

export const LOOPBACK = '127.0.0.1';

/** Passes the bytes of a client to the server and back. The client still gets what the server has sent before it ended. */
export function relay(client: Socket, server: Duplex): void {
  client.pipe(server).pipe(client);
  client.on('close', () => server.destroy());
  client.on('finish', () => client.destroy());
  server.on('error', () => undefined).on('close', () => client.end());
  if (client.destroyed) server.destroy();
}

export class RelayPorts {
  readonly #open: () => Promise<Duplex>;
  readonly #listeners = new Map<number, Server>();
  #freePort: number | undefined;

  constructor(open: () => Promise<Duplex>) {
    this.#open = open;
  }

  /** Resolves to the port, which may be open already. 0 asks for a free one. */
  async listen(wanted: number, keepsAlive = false): Promise<number> {
    const listener =
      this.#listeners.get(wanted || (this.#freePort ?? 0)) ?? (await this.#bind(wanted));
    const { port } = listener.address() as AddressInfo;
    this.#listeners.set(port, listener);
    if (wanted === 0) this.#freePort = port;
    if (keepsAlive) listener.ref();
    return port;
  }

  async #bind(port: number): Promise<Server> {
    const listener = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      socket.on('error', () => undefined);
      this.#open().then(
        (stream) => relay(socket, stream),
        () => socket.destroy(),
      );
    });
    await once(listener.listen({ host: LOOPBACK, port, exclusive: true }), 'listening');
    // Without a free descriptor, the OS refuses that one connection.
    return listener.on('error', () => undefined).unref();
  }

  /** Clients stay until their streams end. */
  close(): void {
    for (const listener of this.#listeners.values()) listener.close();
    this.#listeners.clear();
  }
}
