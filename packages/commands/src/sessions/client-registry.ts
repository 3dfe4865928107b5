// Who is connected. CLIENT LIST and CLIENT KILL look through it; INFO counts it.

import type { Session } from './session.ts';

/** The clients that are connected. */
export class ClientRegistry {
  readonly #sessions = new Map<number, Session>();
  readonly #replicas = new Set<Session>();

  get size(): number {
    return this.#sessions.size;
  }

  add(session: Session): void {
    this.#sessions.set(session.id, session);
  }

  remove(session: Session): void {
    this.#sessions.delete(session.id);
    this.#replicas.delete(session);
  }

  /** @internal */
  get replicaCount(): number {
    return this.#replicas.size;
  }

  /** To be called after `isReplica` of a session may have changed. @internal */
  noteRole(session: Session): void {
    if (session.isReplica && this.#sessions.has(session.id)) this.#replicas.add(session);
    else this.#replicas.delete(session);
  }

  get(id: number): Session | undefined {
    return this.#sessions.get(id);
  }

  /** In the order in which they connected. */
  [Symbol.iterator](): Iterator<Session> {
    return this.#sessions.values();
  }
}
