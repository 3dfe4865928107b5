// Keys that clients wait for, and which of them have changed.

import { NameQueue } from '../../names/name-queue.ts';
import { ClientsByName, type NameMemory } from '../../sessions/clients-by-name.ts';
import type { Session } from '../../sessions/session.ts';
import type { WaitForKeys } from './waits.ts';

export interface AwaitedKey {
  readonly database: number;
  readonly key: Uint8Array;
}

export class AwaitedKeys {
  /** Tags are the numbers of databases. The value of a pair is 1 if the wait wakes on a removal. */
  readonly table: ClientsByName;
  /** The key that changed first comes first. */
  readonly #changed: NameQueue;
  /** Changed keys with clients that could not be served yet, because their commands are held back. */
  readonly #postponed: NameQueue;

  /** Waits whose commands run again if a key is removed. */
  #removalWatchers = 0;

  constructor(memory: NameMemory) {
    this.table = new ClientsByName('awaited', memory);
    this.#changed = new NameQueue(memory.probe);
    this.#postponed = new NameQueue(memory.probe);
  }

  get watchesRemovals(): boolean {
    return this.#removalWatchers > 0;
  }

  /** How many keys wake a client if they are removed. */
  get removalKeyCount(): number {
    const { table } = this;
    let count = 0;
    const countOnce = (_session: Session, pair: number): boolean => {
      count += table.valueAt(pair);
      return table.valueAt(pair) === 0;
    };
    if (this.watchesRemovals)
      for (let id = 0; id < table.names.end; id++) table.visit(id, countOnce);
    return count;
  }

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  add(session: Session, { database, args, firstKey, lastKey, wakesOnRemoval }: WaitForKeys): void {
    if (wakesOnRemoval) this.#removalWatchers++;
    const { buffer, starts, ends } = args;
    for (let i = firstKey; i <= lastKey; i++) {
      this.table.add(session, database, buffer, starts[i], ends[i], Number(wakesOnRemoval));
    }
  }

  remove(session: Session, { wakesOnRemoval }: WaitForKeys): void {
    if (wakesOnRemoval) this.#removalWatchers--;
    this.table.forget(session);
  }

  /** Calls `visit` for the clients of a key in the order in which they began to wait, until it returns false. */
  visitClients({ database, key }: AwaitedKey, visit: (session: Session) => boolean): void {
    this.table.visit(this.table.names.find(database, key, 0, key.length), visit);
  }

  changed(database: number, bytes: Uint8Array, start: number, end: number): void {
    if (this.table.names.includes(database, bytes, start, end)) {
      this.#changed.add(database, bytes, start, end);
    }
  }

  /** All keys of a database may have changed; -1 = of all databases. */
  databaseChanged(database: number): void {
    const { names } = this.table;
    for (let id = 0; id < names.end; id++) {
      if (names.has(id) && (database < 0 || names.tagOf(id) === database)) this.#mark(id);
    }
  }

  /** A database has been emptied; -1 = all. Most clients have waited for keys that did not exist, and wait on. */
  databaseEmptied(database: number): void {
    if (this.watchesRemovals) this.databaseChanged(database);
  }

  /** All keys of these slots may have changed. */
  slotsChanged(slots: Iterable<number>): void {
    if (this.table.size === 0) return;
    for (const slot of slots) for (const id of this.table.namesIn(slot)) this.#mark(id);
  }

  #mark(id: number): void {
    const { names } = this.table;
    this.#changed.add(names.tagOf(id), names.buffer, names.startOf(id), names.endOf(id));
  }

  /** The next key that has changed, valid until the next call; null if there is none. */
  takeChanged(): AwaitedKey | null {
    const name = this.#changed.take();
    return name && { database: name.tag, key: name.bytes };
  }

  /** The key counts as changed again after {@link resumePostponed}. */
  postpone({ database, key }: AwaitedKey): void {
    this.#postponed.add(database, key, 0, key.length);
  }

  resumePostponed(): void {
    for (let name = this.#postponed.take(); name !== null; name = this.#postponed.take()) {
      this.changed(name.tag, name.bytes, 0, name.bytes.length);
    }
  }
}
