// Lets a script or a transaction be taken back as if it had not begun. A script need not declare its keys, so it may meet a key that has
// moved to another node after it has changed others. While keys move, the gate therefore opens this log before a script starts:
//
//   - Each key is saved before its first change. That takes constant time for a large collection, whose blocks are shared.
//   - What others would see of the changes is deferred: the replication stream, notifications, invalidations and published messages.

import { releaseTrees, shareTrees } from '@slotmesh/collections';
import { type ExpiryTime, type Keyspace, ValueKind } from '@slotmesh/keyspace';
import { latin1Bytes } from '../bytes/bytes.ts';
import { keyName } from '../sessions/sessions-by-name.ts';

/** Blocks that are freed for each saved collection, so that replaced blocks do not pile up under load. */
const RECLAIMED_PER_KEY = 8;

interface SavedValue {
  readonly kind: ValueKind;
  readonly bytes: Uint8Array;
  readonly expireAtMs: ExpiryTime;
}

interface KeyPlace {
  /** Only nodes of a cluster use the log, so SWAPDB has not changed the numbers. */
  readonly database: number;
  readonly slot: number;
  /** As latin1. */
  readonly key: string;
}

interface SavedKey {
  readonly place: KeyPlace;
  /** Null: the key did not exist. */
  readonly value: SavedValue | null;
}

export class UndoLog {
  /** Changes can be taken back, and their effects have to go through {@link defer}. */
  isOpen = false;
  readonly #keyspace: Keyspace;
  /** By {@link keyName}. */
  readonly #saved = new Map<string, SavedKey>();
  #deferred: (() => void)[] = [];

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  open(): void {
    this.isOpen = true;
  }

  /** To be called before a command uses a key. A command that only reads may still delete the expired fields of a hash. */
  save(place: KeyPlace, mayChange: boolean, nowMs: number): void {
    const { slot, key } = place;
    const savedAs = keyName(place.database, key);
    if (this.#saved.has(savedAs)) return;
    const keyspace = this.#keyspace;
    const database = keyspace.databases[place.database];
    const name = latin1Bytes(key);
    const { touchOnFind } = database;
    database.touchOnFind = false;
    const exists = database.find(slot, name, 0, name.length, nowMs);
    database.touchOnFind = touchOnFind;
    const { foundKind: kind, foundExpireAtMs: expireAtMs } = database;
    if (!mayChange && !(exists && kind === ValueKind.hash)) return;
    if (!exists) {
      this.#saved.set(savedAs, { place, value: null });
      return;
    }
    const bytes = new Uint8Array(
      database.foundBytes.subarray(database.foundStart, database.foundEnd),
    );
    if (kind !== ValueKind.string) shareTrees(keyspace.collections.blocks, bytes, 0);
    this.#saved.set(savedAs, { place, value: { kind, bytes, expireAtMs } });
  }

  /** Whether {@link rollBack} restores the key. */
  has(database: number, key: string): boolean {
    return this.#saved.has(keyName(database, key));
  }

  /** Runs `effect` at {@link commit}, or never. */
  defer(effect: () => void): void {
    this.#deferred.push(effect);
  }

  /** Runs a change that stays in any case, such as the expiry of a key that was not saved. Its effects are not deferred. */
  bypass<T>(change: () => T): T {
    const { isOpen } = this;
    this.isOpen = false;
    try {
      return change();
    } finally {
      this.isOpen = isOpen;
    }
  }

  /** The changes stay. */
  commit(): void {
    const keyspace = this.#keyspace;
    for (const { value } of this.#saved.values()) {
      if (value === null || value.kind === ValueKind.string) continue;
      releaseTrees(keyspace.collections.blocks, value.bytes, 0);
      keyspace.collections.blocks.reclaim(RECLAIMED_PER_KEY);
    }
    for (const effect of this.#close()) effect();
  }

  /** Restores the saved keys. Nothing happens if the log is not open. */
  rollBack(nowMs: number): void {
    const keyspace = this.#keyspace;
    const { databases, expiredKeys } = keyspace;
    keyspace.expiredKeys = 'keep';
    for (const { place, value } of this.#saved.values()) {
      const { slot, key } = place;
      const database = databases[place.database];
      const name = latin1Bytes(key);
      const end = name.length;
      if (value === null) {
        database.delete(slot, name, 0, end, nowMs);
        continue;
      }
      const { kind, bytes, expireAtMs } = value;
      if (kind === ValueKind.string) {
        database.setValue(slot, name, 0, end, bytes, 0, bytes.length, expireAtMs);
      } else database.setCollection(slot, name, 0, end, kind, bytes, 0, bytes.length, expireAtMs);
    }
    keyspace.expiredKeys = expiredKeys;
    this.#close();
  }

  /** Returns the deferred effects. */
  #close(): (() => void)[] {
    const deferred = this.#deferred;
    this.isOpen = false;
    this.#saved.clear();
    this.#deferred = [];
    return deferred;
  }
}
