// WATCH: which transactions a changed key aborts.

import { type Database, type Keyspace, ValueKind } from '@slotmesh/keyspace';
import { latin1Bytes } from '../bytes/bytes.ts';
import type { Session } from '../sessions/session.ts';
import { keyName, SessionsByName } from '../sessions/sessions-by-name.ts';
import type { Watch } from '../sessions/transaction.ts';

export class WatchedKeys {
  readonly #byKey = new SessionsByName();
  /** Clients that watch something. */
  readonly #watchers = new Set<Session>();

  /** How many clients watch keys. */
  get size(): number {
    return this.#watchers.size;
  }

  /** How many different keys they watch. */
  get keyCount(): number {
    return this.#byKey.size;
  }

  add(session: Session, watch: Watch): void {
    const { database, key } = watch;
    if (session.watches.some((other) => other.database === database && other.key === key)) return;
    session.watches.push(watch);
    this.#watchers.add(session);
    this.#byKey.add(keyName(database, key), session);
  }

  /** The client watches nothing any more. */
  forget(session: Session): void {
    if (session.watches.length === 0) return;
    for (const { database, key } of session.watches) {
      this.#byKey.remove(keyName(database, key), session);
    }
    session.watches = [];
    this.#watchers.delete(session);
  }

  touch(database: number, key: string): void {
    for (const session of this.#byKey.of(keyName(database, key))) session.watchBroken = true;
  }

  /** A database has been emptied (-1 = all): keys that did not exist have not changed. */
  touchAll(database: number): void {
    this.touchWhere((watch) => watch.existed && (database < 0 || watch.database === database));
  }

  /** Aborts the transactions with a watched key that may have changed. */
  touchWhere(mayHaveChanged: (watch: Watch) => boolean): void {
    for (const session of this.#watchers) {
      if (session.watches.some(mayHaveChanged)) session.watchBroken = true;
    }
  }

  /** Two databases are about to change places: a key that exists in either of them changes. */
  swapping(databases: readonly Database[], first: number, second: number, nowMs: number): void {
    for (const session of this.#watchers) {
      for (const { database, key, slot } of session.watches) {
        if (database !== first && database !== second) continue;
        const bytes = latin1Bytes(key);
        const exists = (number: number): boolean =>
          databases[number].find(slot, bytes, 0, bytes.length, nowMs);
        if (exists(first) || exists(second)) session.watchBroken = true;
      }
    }
  }

  /** Whether a key, or a field of a hash, has expired since the client began to watch it. */
  hasExpired(
    session: Session,
    server: { keyspace: Keyspace; databases: readonly Database[] },
    nowMs: number,
  ): boolean {
    const { hashes } = server.keyspace.collections;
    return session.watches.some(({ database, key, slot, existed, sinceMs = nowMs }) => {
      if (!existed) return false;
      const keys = server.databases[database];
      const bytes = latin1Bytes(key);
      if (!keys.find(slot, bytes, 0, bytes.length, nowMs)) return true;
      if (keys.foundKind !== ValueKind.hash) return false;
      hashes.open(keys.foundCell, sinceMs);
      const { count } = hashes;
      hashes.open(keys.foundCell, nowMs);
      return hashes.count < count;
    });
  }
}
