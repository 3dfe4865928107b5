// Keys that clients wait for, and which of them have changed.

import type { Session } from '../sessions/session.ts';
import { keyName, SessionsByName } from '../sessions/sessions-by-name.ts';
import type { WaitForKeys } from './waits.ts';

export interface AwaitedKey {
  readonly database: number;
  /** The key's bytes as latin1. */
  readonly key: string;
}

export class AwaitedKeys {
  readonly #clients = new SessionsByName();
  /** By {@link keyName}, the key that changed first comes first. */
  readonly #changed = new Map<string, AwaitedKey>();

  /** Waits whose commands run again if a key is removed. */
  #removalWatchers = 0;

  get size(): number {
    return this.#clients.size;
  }

  get watchesRemovals(): boolean {
    return this.#removalWatchers > 0;
  }

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  add(session: Session, { database, keys, wakesOnRemoval }: WaitForKeys): void {
    if (wakesOnRemoval) this.#removalWatchers++;
    for (const key of keys) this.#clients.add(keyName(database, key), session);
  }

  remove(session: Session, { database, keys, wakesOnRemoval }: WaitForKeys): void {
    if (wakesOnRemoval) this.#removalWatchers--;
    for (const key of keys) this.#clients.remove(keyName(database, key), session);
  }

  /** In the order in which they began to wait. */
  clientsOf({ database, key }: AwaitedKey): ReadonlySet<Session> {
    return this.#clients.of(keyName(database, key));
  }

  changed(database: number, key: string): void {
    const name = keyName(database, key);
    if (this.#clients.has(name)) this.#changed.set(name, { database, key });
  }

  /** All keys of a database may have changed; -1 = of all databases. */
  databaseChanged(database: number): void {
    for (const name of this.#clients.names()) {
      const space = name.indexOf(' ');
      const number = Number(name.slice(0, space));
      if (database < 0 || number === database) this.changed(number, name.slice(space + 1));
    }
  }

  /** The next key that has changed; null if there is none. */
  takeChanged(): AwaitedKey | null {
    for (const [name, key] of this.#changed) {
      this.#changed.delete(name);
      return key;
    }
    return null;
  }
}
