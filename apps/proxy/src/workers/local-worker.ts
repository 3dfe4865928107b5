// The worker of this process: the logic of `@slotmesh/proxy-core` on real sockets.

import type { Socket } from 'node:net';
import { type Logger, memoryBudgetBytes, TlsAcceptor, type TlsPeer } from '@slotmesh/io';
import { Connection } from '@slotmesh/io/internal';
import {
  createProxyCore,
  type Peers,
  type Connection as ProxyConnection,
  type ProxyCore,
  type ProxyReport,
} from '@slotmesh/proxy-core';
import { nodeHost } from '../host/node-host.ts';
import { type RestClients, startRest } from '../host/rest.ts';
import { type TlsSides, tlsSidesOf, usersOf } from '../host/tls.ts';
import type { ProxySettings } from '../settings/settings.ts';
import type { Arrival, Setup, WorkerGroup, WorkerOptions } from './worker-group.ts';

/** A handshake takes about a millisecond, for which the commands of other clients wait. */
const HANDSHAKES_PER_TURN = 4;

export class LocalWorker implements WorkerGroup {
  settings: ProxySettings;
  readonly #core: ProxyCore;
  readonly #handshakes: TlsAcceptor;
  readonly #log: Logger;
  readonly #peers: Peers | undefined;
  #rest: RestClients | null = null;
  #tls: TlsSides;

  /** Without `peers`, it is the only worker. */
  constructor({ settings, tls, log, nodeId }: WorkerOptions, peers?: Peers) {
    this.#log = log;
    this.#peers = peers;
    this.settings = settings;
    this.#tls = tlsSidesOf(tls, settings);
    this.#handshakes = new TlsAcceptor({
      handshakesPerTurn: () => HANDSHAKES_PER_TURN,
      onFailure(code, address) {
        log.verbose(`The TLS handshake with ${address} has failed: ${code}`);
        peers?.clientLeft();
      },
    });
    this.#core = createProxyCore({
      host: nodeHost(() => this.#tls.client),
      settings,
      log,
      nodeId,
      memoryBudgetBytes: memoryBudgetBytes(Math.max(1, settings.workers)),
      ...(peers && { peers }),
    });
  }

  /** Includes those in their handshakes. */
  get clientCount(): number {
    return this.#core.clientCount + this.#handshakes.size + (this.#rest?.newcomers.size ?? 0);
  }

  async start(port: number): Promise<void> {
    this.#core.start(port);
    if (this.settings.restPort === undefined) return;
    this.#rest = await startRest(this.#core, () => this.settings, this.#log);
  }

  accept({ id, isTls, isRest, unixPath }: Arrival, socket: Socket): void {
    const { server } = this.#tls;
    const serve = (connection: ProxyConnection & { readonly tls: TlsPeer | undefined }) =>
      this.#core.accept(connection, id, usersOf(connection.tls, this.settings));
    if (isRest) {
      this.#rest?.accept(socket, id, isTls ? server : undefined);
      socket.once('close', () => this.#peers?.clientLeft());
    } else if (!isTls) Connection.accepted(socket, serve, unixPath);
    else if (server === undefined) socket.destroy();
    else this.#handshakes.accept(socket, { server }, serve);
  }

  changeSetup({ settings, tls }: Setup): void {
    this.settings = settings;
    this.#tls = tlsSidesOf(tls, settings);
    this.#core.changeSettings(settings);
  }

  async report(): Promise<ProxyReport> {
    return this.#core.report();
  }

  /** See {@link ProxyCore.run}. */
  run(command: Uint8Array): Uint8Array {
    return this.#core.run(command);
  }

  async stop(): Promise<void> {
    this.#handshakes.close();
    this.#rest?.drain();
    await new Promise<void>((resolve) => this.#core.stop(resolve));
    this.#rest?.close();
  }
}
