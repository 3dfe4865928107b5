// A proxy: listens for clients, and gives them to its workers.

import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { resolve } from 'node:path';
import { type Listener, type Logger, listenForSockets, StatusServer } from '@slotmesh/io';
import { Connection, listenForUnixSockets, requireUnusedSocket } from '@slotmesh/io/internal';
import { refuseClient } from '@slotmesh/proxy-core';
import { resolveBind } from './host/resolve-bind.ts';
import { checkRest } from './host/rest.ts';
import { loadTls } from './host/tls.ts';
import { createLog } from './log.ts';
import {
  changeSettings,
  checkSettings,
  NO_PORT,
  type ProxySettings,
  withDefaults,
} from './settings/settings.ts';
import { LocalWorker } from './workers/local-worker.ts';
import type { Arrival, WorkerGroup } from './workers/worker-group.ts';
import { WorkerProcesses } from './workers/worker-processes.ts';

type PortKind = Omit<Arrival, 'id'>;

/** A running proxy. Several may run in one process. */
export class RedisProxy {
  settings: ProxySettings;
  readonly log: Logger;
  readonly #workers: WorkerGroup;
  readonly #listeners: Listener[] = [];
  #port: number | null = null;
  #tlsPort: number | null = null;
  #restPort: number | null = null;
  #lastId = 0;
  readonly #status: StatusServer;
  #statusListener: Listener | null = null;
  #isStopping = false;

  private constructor(settings: ProxySettings) {
    checkSettings(settings);
    const tls = loadTls(settings);
    this.settings = settings;
    this.log = createLog(() => this.settings);
    const options = { settings, tls, log: this.log, nodeId: randomBytes(20).toString('hex') };
    this.#workers = settings.workers > 1 ? new WorkerProcesses(options) : new LocalWorker(options);
    this.#status = new StatusServer({
      metrics: async () => (await this.#workers.report()).metrics,
      notReadyReason: () => this.#notReadyReason(),
      failed: (error) => this.log.warning(`Error while answering an HTTP request: ${error}`),
    });
  }

  /**
   * Starts a proxy. Clients can connect when this resolves. Their commands wait until the cluster answers.
   *
   * Settings that are not given have their defaults; `cluster` has none. Rejects with a SettingsError, with a ListenError if a port or
   * the unix socket is taken, or with a WorkerError.
   */
  static async start(settings: Partial<ProxySettings>): Promise<RedisProxy> {
    const proxy = new RedisProxy(withDefaults(settings));
    try {
      await proxy.#open();
    } catch (error) {
      await proxy.stop();
      throw error;
    }
    return proxy;
  }

  /** The port for clients; the TLS port if there is no other, and -1 with only a unix socket. */
  get port(): number {
    return this.#port ?? this.#tlsPort ?? NO_PORT;
  }

  /** Null without the setting `tlsPort`. */
  get tlsPort(): number | null {
    return this.#tlsPort;
  }

  /** Null without the setting `restPort`. */
  get restPort(): number | null {
    return this.#restPort;
  }

  get clientCount(): number {
    return this.#workers.clientCount;
  }

  async #open(): Promise<void> {
    const { bind, metricsPort, port, tlsPort, restPort, restTls = false } = this.settings;
    await checkRest(this.settings);
    const addresses = await resolveBind(bind);
    if (metricsPort !== 0) {
      const place = { host: addresses[0], port: metricsPort };
      this.#statusListener = listenForSockets(place, (socket) => this.#status.accept(socket));
    }
    if (port !== NO_PORT) this.#port = this.#listen(addresses, port, { isTls: false });
    if (tlsPort !== undefined) this.#tlsPort = this.#listen(addresses, tlsPort, { isTls: true });
    await this.#workers.start(Math.max(this.port, 0));
    await this.#listenUnix();
    if (restPort !== undefined) {
      this.#restPort = this.#listen(addresses, restPort, { isTls: restTls, isRest: true });
      this.log.notice(`Serving Upstash's HTTP protocol on port ${this.#restPort}`);
    }
    if (this.port === NO_PORT) return;
    const secure = this.#port === null ? ' with TLS' : `, and with TLS on port ${this.#tlsPort}`;
    this.log.notice(
      `Ready to accept connections on port ${this.port}${this.#tlsPort === null ? '' : secure}`,
    );
  }

  /** Closing the listener removes its file. */
  async #listenUnix(): Promise<void> {
    const { unixSocket, unixSocketPerm: mode = 0 } = this.settings;
    if (!unixSocket) return;
    const path = resolve(unixSocket);
    // A proxy that lost its path would get no more clients, and would remove the other's file at its stop.
    await requireUnusedSocket(path);
    const kind = { isTls: false, unixPath: path };
    this.#listeners.push(
      await listenForUnixSockets({ path, mode }, (socket) => this.#accept(socket, kind)),
    );
    this.log.notice(`Ready to accept connections at ${path}`);
  }

  /** Returns the port. All addresses have the same one, also if any free one is taken. */
  #listen(addresses: readonly string[], wanted: number, kind: PortKind): number {
    let port = wanted;
    for (const host of addresses) {
      const listener = listenForSockets({ host, port }, (socket) => this.#accept(socket, kind));
      this.#listeners.push(listener);
      port = listener.port;
    }
    return port;
  }

  async #notReadyReason(): Promise<string | null> {
    if (this.#isStopping) return 'the proxy is shutting down';
    return (await this.#workers.report()).isReady ? null : 'no primary of the cluster is known';
  }

  #accept(socket: Socket, kind: PortKind): void {
    if (this.clientCount < this.settings.maxClients) {
      this.#workers.accept({ id: ++this.#lastId, ...kind }, socket);
    } else if (kind.isTls || kind.isRest) {
      // The error would cost a handshake, and an HTTP client tries again only without one.
      socket.destroy();
    } else Connection.accepted(socket, refuseClient);
  }

  /**
   * Takes over the settings that can change while the proxy runs, and logs which cannot. Reads the certificates again: new connections
   * use them. Throws a SettingsError, and changes nothing then.
   */
  reload(wanted: ProxySettings): void {
    const { settings, ignored } = changeSettings(this.settings, wanted);
    checkSettings(settings);
    this.#workers.changeSetup({ settings, tls: loadTls(settings) });
    this.settings = settings;
    this.log.notice('The settings were loaded again');
    if (ignored.length > 0) this.log.warning(`Only a restart changes ${ignored.join(', ')}`);
  }

  /**
   * Accepts no more clients, and gives the others `drainSeconds` to leave. Then answers the commands that have begun, and closes all
   * connections.
   */
  async stop(): Promise<void> {
    this.#isStopping = true;
    for (const listener of this.#listeners) listener.close();
    await this.#workers.stop();
    this.#statusListener?.close();
    this.#status.close();
  }
}
