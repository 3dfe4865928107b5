// Makes connections of accepted sockets: plain ones, or after a TLS handshake. The main thread and the I/O threads use it alike.

import type { Socket } from 'node:net';
import {
  type Accept,
  TlsAcceptor,
  type TlsAcceptorOptions,
  type TlsMaterial,
  TlsServer,
  type TlsServerOptions,
} from '@slotmesh/io';
import { Connection } from '@slotmesh/io/internal';

/** What a port demands. It is plain data, so it can be sent to a thread. */
export type PortSecurity =
  | { readonly kind: 'plain' }
  | { readonly kind: 'secrets'; readonly secrets: readonly string[]; readonly allowsPlain: boolean }
  | {
      readonly kind: 'certificates';
      readonly material: TlsMaterial;
      readonly options: TlsServerOptions;
    };

type TlsSecurity = Exclude<PortSecurity, { kind: 'plain' }>;

const servers = new WeakMap<TlsSecurity, TlsServer>();

/** Builds the TLS context once for each object. Throws a `TlsError`. */
export function tlsServerOf(security: TlsSecurity): TlsServer {
  const server =
    servers.get(security) ??
    (security.kind === 'secrets'
      ? TlsServer.withSecrets(security.secrets)
      : TlsServer.withCertificates(security.material, security.options));
  servers.set(security, server);
  return server;
}

export class SocketAcceptor {
  readonly #handshakes: TlsAcceptor;

  constructor(options: TlsAcceptorOptions) {
    this.#handshakes = new TlsAcceptor(options);
  }

  accept(socket: Socket, security: PortSecurity, accept: Accept): void {
    if (security.kind === 'plain') {
      Connection.accepted(socket, accept);
      return;
    }
    const allowsPlain = security.kind === 'secrets' && security.allowsPlain;
    this.#handshakes.accept(socket, { server: tlsServerOf(security), allowsPlain }, accept);
  }

  /** Closes the sockets whose handshake has not finished. */
  close(): void {
    this.#handshakes.close();
  }
}
