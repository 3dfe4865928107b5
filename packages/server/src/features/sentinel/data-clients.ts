// How a node with a Sentinel port treats the clients of its data. It cannot see which of them came through a Sentinel, so it treats
// every connection as a standalone server would, until that shows that it knows the cluster.

import type { Session } from '@slotmesh/commands';
import { hasHabit } from '../../cluster/client-libraries.ts';
import type { SentinelService } from '../../cluster/feature-ports.ts';
import type { SentinelParts } from './parts.ts';

/** A client of the cluster can say so by the start of its name. Every library can set a name, and HELLO needs no permission for it. */
const CLUSTER_CLIENT_NAME = 'slotmesh-cluster';
/** Writes that node-redis had sent before its first READONLY may arrive for this long. */
const IN_FLIGHT_MS_MAX = 1000;

export class DataClients implements SentinelService {
  readonly port: number;
  readonly listener: SentinelService['listener'];
  readonly #parts: SentinelParts;
  /** When a connection first got READONLY. Monotonic. */
  readonly #refusedAtMs = new WeakMap<Session, number>();

  constructor(parts: SentinelParts, listener: SentinelService['listener']) {
    this.listener = listener;
    this.#parts = parts;
    this.port = listener.service.port;
  }

  treatsAsStandalone(session: Session): boolean {
    const { knowsCluster, followsRedirects, name } = session.caller ?? session;
    if (knowsCluster || followsRedirects || name.startsWith(CLUSTER_CLIENT_NAME)) return false;
    return this.#parts.cluster.singleShard?.isOn === true;
  }

  drops(session: Session, refusal: string): boolean {
    if (!this.treatsAsStandalone(session)) return false;
    // A client asks its Sentinels again only when it has lost its connection.
    if (refusal.startsWith('CLUSTERDOWN')) session.closeAfterReply = true;
    return refusal.startsWith('READONLY') && this.#noteWrite(session);
  }

  /**
   * The cluster clients of redis-py and node-redis return to a former primary on a new connection, and would write there for ever. Their
   * Sentinel clients leave after READONLY, so further writes tell the two apart. Returns whether to disconnect the client.
   */
  #noteWrite(session: Session): boolean {
    const nowMs = this.#parts.host.time.monotonicMs();
    const firstMs = this.#refusedAtMs.get(session);
    if (firstMs === undefined) {
      this.#refusedAtMs.set(session, nowMs);
      return false;
    }
    const hasStayed = nowMs - firstMs > IN_FLIGHT_MS_MAX;
    if (hasStayed && hasHabit(session, 'asksAfterMoved')) session.knowsCluster = true;
    // A disconnect does no harm if it is the client of a replica after all.
    return hasHabit(session, 'asksAfterDisconnect');
  }

  /** As a Sentinel does with CLIENT KILL. The clients then ask for the primary again. */
  disconnectAll(reason: string): void {
    const { server, log } = this.#parts;
    const leaving = [...server.processor.clients].filter(
      (session) =>
        this.treatsAsStandalone(session) &&
        !session.isPrimaryLink &&
        session.migrationLink === null &&
        !server.replication.isReplicaConnection(session),
    );
    for (const session of leaving) session.transport.close();
    if (leaving.length === 0) return;
    log.notice(
      `This primary ${reason}: disconnected ${leaving.length} clients, so that they ask a Sentinel`,
    );
  }
}
