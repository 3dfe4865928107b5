// The open links between this node and others, each with the secret that it was opened with. When a secret is withdrawn, its links
// are closed: a peer that has stolen it must not keep them.

import type {
  CloseReason,
  Connection,
  ConnectionHandler,
  ConnectionTarget,
  HostNetwork,
} from '../runtime/host.ts';
import { NO_SECRET, type Secrets } from './secrets.ts';

/** An outgoing TLS link has ended with an error of TLS, or before its handshake had finished. */
export type ReportFailure = (target: ConnectionTarget, code: string) => void;

export class NodeLinks {
  readonly #network: HostNetwork;
  readonly #reportFailure: ReportFailure;
  readonly #open = new Map<Connection, string>();

  constructor(network: HostNetwork, reportFailure: ReportFailure) {
    this.#network = network;
    this.#reportFailure = reportFailure;
  }

  connect(target: ConnectionTarget, handler: ConnectionHandler): Connection {
    const watched = new WatchedHandler(handler, (reason) => {
      this.#open.delete(connection);
      const code = reason?.code;
      if (code === undefined || code === 'ECONNREFUSED') return;
      const isTls = target.tls === true || target.secret !== undefined;
      const isOfTls = !watched.wasOpened || code.startsWith('ERR_SSL');
      if (isTls && isOfTls) this.#reportFailure(target, code);
    });
    const connection = this.#network.connect(target, watched);
    this.#open.set(connection, target.secret ?? NO_SECRET);
    return connection;
  }

  accepted(connection: Connection, handler: ConnectionHandler): ConnectionHandler {
    this.#open.set(connection, connection.tls?.secret ?? NO_SECRET);
    return new WatchedHandler(handler, () => this.#open.delete(connection));
  }

  /** Whether the peer of an open link has presented this certificate. */
  hasCertificate(fingerprint: string): boolean {
    return [...this.#open.keys()].some(({ tls }) => tls?.fingerprint === fingerprint);
  }

  /** The owners see these links end like any other, and open new ones. */
  closeAllBut(secrets: Secrets): void {
    for (const [connection, secret] of this.#open) {
      if (!secrets.includes(secret)) connection.destroy();
    }
  }
}

class WatchedHandler implements ConnectionHandler {
  wasOpened = false;
  /** Its absence has a meaning. */
  readonly onFinished?: () => void;
  readonly #inner: ConnectionHandler;
  readonly #closed: (reason?: CloseReason) => void;

  constructor(inner: ConnectionHandler, closed: (reason?: CloseReason) => void) {
    this.#inner = inner;
    this.#closed = closed;
    if (inner.onFinished !== undefined) this.onFinished = () => inner.onFinished?.();
  }

  onOpened(): void {
    this.wasOpened = true;
    this.#inner.onOpened?.();
  }
  onData(chunk: Uint8Array): void {
    this.#inner.onData(chunk);
  }
  onDrained(): void {
    this.#inner.onDrained?.();
  }
  onClosed(reason?: CloseReason): void {
    this.#closed(reason);
    this.#inner.onClosed(reason);
  }
}
