// `maxmemory-clients`: while the buffers of all clients together take more memory, the largest clients are disconnected.
//
// As in redis-server, clients are compared by the power of two of their size. Of two clients in one such class, the one that
// reached it first is disconnected first. Replicas and the link to the primary are never disconnected and do not count.
// Clients in CLIENT NO-EVICT mode are never disconnected either, but they count.

import { clientLine } from '../sessions/client-line.ts';
import { clientMemory } from '../sessions/client-memory.ts';
import type { Session } from '../sessions/session.ts';
import type { ServerState } from './server-state.ts';

export class ClientEviction {
  readonly #server: ServerState;
  #totalBytes = 0;
  /** The limit at the last check. Clients are not counted while there is none. */
  #bytesMax = 0;

  constructor(server: ServerState) {
    this.#server = server;
  }

  /** `session`: as {@link CommandProcessor.checkClientMemory} has it. */
  check(session: Session | null): void {
    const { settings } = this.#server;
    const isNewLimit = this.#bytesMax !== settings.clientMemoryMax;
    this.#bytesMax = settings.clientMemoryMax;
    if (session === null || isNewLimit) this.#countAll();
    else if (!isExempt(session)) this.#count(session);
    if (this.#totalBytes <= settings.clientMemoryMax) return;
    // Clients that were not named may have become smaller, or left.
    this.#countAll();
    if (this.#totalBytes > settings.clientMemoryMax) this.#evict(settings.clientMemoryMax);
  }

  #count(session: Session): void {
    const bytes = clientMemory(session).totalBytes;
    this.#totalBytes += bytes - session.countedBytes;
    session.countedBytes = bytes;
  }

  #countAll(): void {
    this.#totalBytes = 0;
    for (const session of this.#server.clients) {
      session.countedBytes = 0;
      if (!isExempt(session)) this.#count(session);
    }
  }

  #evict(bytesMax: number): void {
    const { clients, stats, ports } = this.#server;
    const nowMs = ports.clock.wallMs();
    const candidates = [...clients]
      .filter((session) => !session.noEvict && !isExempt(session))
      .sort((a, b) => sizeClass(b) - sizeClass(a));
    for (const session of candidates) {
      if (this.#totalBytes <= bytesMax) return;
      ports.server.clientEvicted(clientLine(session, nowMs));
      stats.clientsEvicted++;
      this.#totalBytes -= session.countedBytes;
      session.countedBytes = 0;
      this.#server.drop(session);
    }
    if (this.#totalBytes > bytesMax) ports.server.clientEvicted(null);
  }
}

function isExempt(session: Session): boolean {
  return session.closed || session.isPrimaryLink || session.isReplica;
}

function sizeClass(session: Session): number {
  return Math.floor(Math.log2(Math.max(1, session.countedBytes)));
}
