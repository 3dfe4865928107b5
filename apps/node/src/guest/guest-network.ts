// The sockets of a guest: at most one port, on loopback. The port is open before the server starts, so that the OS can choose it.

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Connection } from '@slotmesh/io/internal';
import type { ConnectionHandler, ConnectionTarget, HostNetwork, Service } from '@slotmesh/server';

export const LOOPBACK = '127.0.0.1';

export class GuestNetwork implements HostNetwork {
  readonly #listener = createServer({ pauseOnConnect: true }, (socket) => this.#accept(socket));
  /** One promise for each open connection, which resolves when it has closed. */
  readonly #closings = new Set<Promise<void>>();
  readonly #run: (work: () => void) => void;
  #service: Service | undefined;

  /** `run` keeps exceptions from the program. */
  constructor(run: (work: () => void) => void) {
    this.#run = run;
  }

  /** Resolves to the port; 0 asks for a free one. Only a chosen port keeps the process alive, because other processes know it. */
  async open(port: number, backlog: number): Promise<number> {
    const listener = this.#listener;
    listener.listen({ host: LOOPBACK, port, backlog, exclusive: true });
    await once(listener, 'listening');
    // Without a free descriptor, the OS refuses that one connection.
    listener.on('error', () => undefined);
    if (port === 0) listener.unref();
    return (listener.address() as AddressInfo).port;
  }

  listen(services: readonly Service[]): null {
    [this.#service] = services;
    return null;
  }

  connect({ host, port }: ConnectionTarget, handler: ConnectionHandler): Connection {
    return this.#track(Connection.open({ host, port }, this.#guarded(handler)));
  }

  /** To be called when the server has ended its connections. Resolves when they have closed. */
  async close(): Promise<void> {
    if (this.#listener.listening) this.#listener.close();
    await Promise.all(this.#closings);
  }

  #accept(socket: Socket): void {
    const service = this.#service;
    if (service === undefined) socket.destroy();
    else this.#track(Connection.accepted(socket, (one) => this.#guarded(service.accept(one))));
  }

  #track(connection: Connection): Connection {
    const closing = new Promise<void>((resolve) => connection.whenClosed(resolve));
    this.#closings.add(closing);
    connection.whenClosed(() => this.#closings.delete(closing));
    return connection;
  }

  #guarded(handler: ConnectionHandler): ConnectionHandler {
    const run = this.#run;
    return {
      onOpened: () => run(() => handler.onOpened?.()),
      onData: (chunk) => run(() => handler.onData(chunk)),
      ...(handler.onFinished && { onFinished: () => run(() => handler.onFinished?.()) }),
      onDrained: () => run(() => handler.onDrained?.()),
      onClosed: (reason) => run(() => handler.onClosed(reason)),
    };
  }
}
