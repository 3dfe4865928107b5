// WATCH: which transactions a changed key aborts.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';
import { ArgumentQueue } from '../../bytes/argument-queue.ts';
import { latin1, latin1Bytes } from '../../bytes/bytes.ts';
import { ClientsByName, type NameMemory } from '../../sessions/clients-by-name.ts';
import type { Session } from '../../sessions/session.ts';
import type { Watch } from '../../sessions/transaction.ts';

/** The key did not exist when WATCH named it. Any other value of a watch is 1 more than the time of WATCH in Unix milliseconds. */
const MISSING = 0;

/** Which watches a change concerns, by whether their keys existed. */
type Concerned = 'all' | 'existing' | 'missing';

export class WatchedKeys {
  /** Tags are the numbers of databases. */
  readonly table: ClientsByName;
  /** A server gets its cluster port after this object is made. */
  readonly #isCluster: () => boolean;

  constructor(memory: NameMemory, isCluster: () => boolean) {
    this.table = new ClientsByName('watched', memory);
    this.#isCluster = isCluster;
  }

  /** How many clients watch keys. */
  get size(): number {
    return this.table.clientCount;
  }

  /** How many different keys they watch. */
  get keyCount(): number {
    return this.table.size;
  }

  /** `sinceMs` is the time of WATCH; null if the key does not exist. */
  add(
    session: Session,
    database: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    sinceMs: number | null,
  ): void {
    this.table.add(session, database, bytes, start, end, sinceMs === null ? MISSING : sinceMs + 1);
    session.watchList = this;
  }

  /** The client watches nothing any more. */
  forget(session: Session): void {
    this.table.forget(session);
  }

  /** A copy of a client's watches, for {@link restore}. */
  save(session: Session): ArgumentQueue {
    const { table } = this;
    const { names } = table;
    const saved = new ArgumentQueue();
    table.some(session, (pair) => {
      const key = table.nameOf(pair);
      const value = Math.floor(table.valueAt(pair));
      saved.addRange(names.buffer, names.startOf(key), names.endOf(key), names.tagOf(key), value);
      return false;
    });
    return saved;
  }

  restore(session: Session, saved: ArgumentQueue): void {
    for (const key = saved.read(); key.next(); ) {
      this.table.add(session, key.kind, key.buffer, key.starts[0], key.ends[0], key.number);
    }
  }

  /** For `Session.watches`. */
  listOf(session: Session): Watch[] {
    const watches: Watch[] = [];
    for (const key = this.save(session).read(); key.next(); ) {
      const bytes = key.buffer.subarray(key.starts[0], key.ends[0]);
      const existed = key.number !== MISSING;
      const watch = { database: key.kind, key: latin1(bytes), slot: this.#slotOf(bytes), existed };
      watches.push(existed ? { ...watch, sinceMs: key.number - 1 } : watch);
    }
    return watches;
  }

  /** For `Session.watches`. */
  replace(session: Session, watches: readonly Watch[]): void {
    this.forget(session);
    for (const { database, key, existed, sinceMs = session.lastCommandAtMs } of watches) {
      this.add(session, database, latin1Bytes(key), 0, key.length, existed ? sinceMs : null);
    }
  }

  // ---- changes of keys -------------------------------------------------------------------------------------------

  touch(database: number, bytes: Uint8Array, start: number, end: number): void {
    this.table.visit(this.table.names.find(database, bytes, start, end), abort);
  }

  /** A database has been emptied (-1 = all): keys that did not exist have not changed. */
  touchAll(database: number): void {
    const { table } = this;
    this.#touchWhere(
      (pair) =>
        table.valueAt(pair) !== MISSING &&
        (database < 0 || table.names.tagOf(table.nameOf(pair)) === database),
    );
  }

  /** Any key may have changed. */
  touchEvery(): void {
    this.#touchWhere(() => true);
  }

  /** Keys of these slots may have changed. */
  touchSlots(slots: Iterable<number>, concerned: Concerned): void {
    const { table } = this;
    if (table.size === 0) return;
    const touch = (session: Session, pair: number): void => {
      const existed = table.valueAt(pair) !== MISSING;
      if (concerned === 'all' || existed === (concerned === 'existing')) abort(session);
    };
    for (const slot of slots) for (const key of table.namesIn(slot)) table.visit(key, touch);
  }

  /** Two databases are about to change places: a key that exists in either of them changes. */
  swapping(databases: readonly Database[], first: number, second: number, nowMs: number): void {
    this.#touchWhere((pair) => {
      const key = this.table.nameOf(pair);
      const database = this.table.names.tagOf(key);
      if (database !== first && database !== second) return false;
      return this.#find(databases[first], key, nowMs) || this.#find(databases[second], key, nowMs);
    });
  }

  #touchWhere(mayHaveChanged: (pair: number) => boolean): void {
    for (const session of this.table.clients()) {
      if (!session.watchBroken && this.table.some(session, mayHaveChanged)) abort(session);
    }
  }

  /** Whether a key has expired since the client began to watch it. `haveElementsExpired` tells that of the elements of a found value. */
  hasExpired(
    session: Session,
    databases: readonly Database[],
    nowMs: number,
    haveElementsExpired: (database: Database, sinceMs: number) => boolean,
  ): boolean {
    const { table } = this;
    return table.some(session, (pair) => {
      if (table.valueAt(pair) === MISSING) return false;
      const key = table.nameOf(pair);
      const keys = databases[table.names.tagOf(key)];
      return !this.#find(keys, key, nowMs) || haveElementsExpired(keys, table.valueAt(pair));
    });
  }

  #find(database: Database, key: number, nowMs: number): boolean {
    const { names } = this.table;
    const start = names.startOf(key);
    const end = names.endOf(key);
    return database.find(this.#slotOf(names.buffer, start, end), names.buffer, start, end, nowMs);
  }

  #slotOf(bytes: Uint8Array, start = 0, end = bytes.length): number {
    return this.#isCluster() ? keySlotOfRange(bytes, start, end) : 0;
  }
}

function abort(session: Session): void {
  session.watchBroken = true;
}
