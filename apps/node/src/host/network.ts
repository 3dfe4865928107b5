// The connections of a node: plain, with certificates, or with the shared secret. The server says which.

import type { Socket } from 'node:net';
import { Connection, listenForSockets, TlsAcceptor, TlsClient, TlsServer } from '@slotmesh/io';
import type {
  Config,
  ConnectionHandler,
  ConnectionTarget,
  HostNetwork,
  Log,
  Service,
} from '@slotmesh/server';
import { NodeCertificates } from './certificates.ts';
import { Listeners } from './listeners.ts';
import { sourceAddress } from './source-address.ts';

export class NodeNetwork implements HostNetwork {
  readonly listeners: Listeners<Service>;
  readonly certificates: NodeCertificates;
  readonly #config: Config;
  /** One for each kind, so that a flood of clients does not delay the handshakes of the bus. */
  readonly #acceptors: Readonly<Record<Service['kind'], TlsAcceptor>>;
  readonly #secretServers = new WeakMap<Service, TlsServer>();
  #secretClient: { readonly secret: string; readonly client: TlsClient } | null = null;
  #services: readonly Service[] = [];

  constructor(config: Config, log: Log) {
    this.#config = config;
    this.certificates = new NodeCertificates(config);
    this.#acceptors = { clients: this.#newAcceptor('clients'), bus: this.#newAcceptor('bus') };
    this.listeners = new Listeners(config, log, (place) =>
      listenForSockets(place, (socket) => this.#accept(socket, place.port)),
    );
  }

  connect({ host, port, tls, secret }: ConnectionTarget, handler: ConnectionHandler): Connection {
    const localAddress = sourceAddress(this.#config);
    const target = {
      ...{ host, port },
      ...(localAddress !== '' && { localAddress }),
      ...(tls && { tls: this.certificates.context('outgoing') }),
      ...(secret !== undefined && { tls: this.#clientWith(secret) }),
    };
    return Connection.open(target, handler);
  }

  listen(services: readonly Service[]): Service | null {
    const failed = this.listeners.listen(services);
    if (failed !== null) return failed;
    this.#services = services;
    for (const [kind, acceptor] of Object.entries(this.#acceptors)) {
      if (!services.some((service) => service.kind === kind)) acceptor.close();
    }
    return null;
  }

  #accept(socket: Socket, port: number): void {
    const service = this.#services.find((one) => one.port === port) as Service;
    const { kind, tls, secrets, allowsPlain = false, accept } = service;
    if (tls) {
      this.#acceptors[kind].accept(socket, { server: this.certificates.context(kind) }, accept);
    } else if (secrets !== undefined) {
      const server = this.#secretServers.get(service) ?? TlsServer.withSecrets(secrets);
      this.#secretServers.set(service, server);
      this.#acceptors[kind].accept(socket, { server, allowsPlain }, accept);
    } else {
      Connection.accepted(socket, accept);
    }
  }

  #newAcceptor(kind: Service['kind']): TlsAcceptor {
    const service = () => this.#services.find((one) => one.kind === kind);
    return new TlsAcceptor({
      handshakesMax: () => service()?.handshakesMax?.() ?? 1,
      handshakesPerTurn: () => this.#config.number('max-new-tls-connections-per-cycle'),
      onFailure: (code, address) => service()?.onRefused?.(code, address),
    });
  }

  #clientWith(secret: string): TlsClient {
    if (this.#secretClient?.secret !== secret) {
      this.#secretClient = { secret, client: TlsClient.withSecret(secret) };
    }
    return this.#secretClient.client;
  }
}
