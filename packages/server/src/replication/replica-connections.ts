// The connections of this server's replicas: clients that have sent REPLCONF, PSYNC or SYNC. What replication sends them leaves like
// replies. The bytes that have left are counted, because a snapshot may go on only as fast as a replica reads it.

import type { Session } from '@slotmesh/commands';
import type { ReplicationEffect } from '@slotmesh/replication/internal';

const LITTLE_BYTES_MAX: number = 128 * 1024;

interface ReplicaConnection {
  readonly session: Session;
  /** Bytes that were not reported as sent yet. */
  unreported: number;
}

export class ReplicaConnections {
  readonly #connections = new Map<number, ReplicaConnection>();

  /** To be called for each of a client's replication commands. */
  add(session: Session): void {
    if (this.#connections.has(session.id)) return;
    this.#connections.set(session.id, { session, unreported: 0 });
  }

  /** True if the client was a replica. */
  remove(session: Session): boolean {
    return this.#connections.delete(session.id);
  }

  has(client: number): boolean {
    return this.#connections.has(client);
  }

  /** The replica's address, `host:port`. */
  name(client: number): string {
    return this.#connections.get(client)?.session.address ?? `client ${client}`;
  }

  /** Sends bytes that are not counted. */
  reply(client: number, bytes: Uint8Array): void {
    const connection = this.#connections.get(client);
    if (connection === undefined) return;
    connection.session.reply.raw(bytes);
    connection.session.transport.wake();
  }

  /**
   * Sends counted bytes, which all replicas share, so they must not change any more. They leave at once: a primary that dies now
   * has told its replicas before it told its clients.
   */
  send(client: number, bytes: Uint8Array): void {
    const connection = this.#connections.get(client);
    if (connection === undefined) return;
    connection.unreported += bytes.length;
    connection.session.reply.shared(bytes);
    connection.session.transport.flush();
  }

  /** Closes a connection: at once, or when everything written has been sent. */
  end(client: number, atOnce: boolean): void {
    const session = this.#connections.get(client)?.session;
    if (session === undefined) return;
    if (atOnce) {
      session.transport.close();
      return;
    }
    session.closeAfterReply = true;
    session.transport.wake();
  }

  /** Closes all connections at once. */
  endAll(): void {
    for (const client of [...this.#connections.keys()]) this.end(client, true);
  }

  /** For each replica to which bytes have left since the last call: how many. */
  reportSent(report: (client: number, bytes: number) => void): void {
    for (const connection of this.#connections.values()) {
      if (connection.unreported === 0) continue;
      const { session } = connection;
      const waiting = session.reply.length + session.transport.outputBytes;
      const bytes = connection.unreported - waiting;
      if (bytes <= 0) continue;
      connection.unreported -= bytes;
      report(session.id, bytes);
    }
  }

  /** Whether these effects only send bytes, and too few to fill the window of a replica. */
  isLittle(effects: readonly ReplicationEffect[]): boolean {
    let bytes = 0;
    for (const effect of effects) {
      if (effect.kind !== 'send') return false;
      bytes += effect.bytes.length + (this.#connections.get(effect.client)?.unreported ?? 0);
    }
    return bytes <= LITTLE_BYTES_MAX;
  }
}
