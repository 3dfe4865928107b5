// Lets a script or a transaction be taken back as if it had not begun. A script need not declare its keys, so it may meet a key that has
// moved to another node after it has changed others. While keys move, the gate therefore opens this log before a script starts:
//
//   - Each key is saved before its first change. That takes constant time for a large collection, whose blocks are shared.
//   - What others would see of the changes is deferred: the replication stream, notifications, invalidations and published messages.
//
// A script may change millions of keys, so both are stored off the JavaScript heap.

import type { KeyProbe } from '@slotmesh/arena';
import { releaseTrees, shareTrees } from '@slotmesh/collections';
import { type Keyspace, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue } from '../../bytes/argument-queue.ts';
import { integerOf } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { NameTable } from '../../names/name-table.ts';

/** Blocks that are freed for each saved collection, so that replaced blocks do not pile up under load. */
const RECLAIMED_PER_KEY = 8;

/** In place of the kind of a value: the key did not exist. */
const MISSING = 0;

interface KeyPlace {
  readonly slot: number;
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** Gets back what was passed to `UndoLog.defer`. The arguments are valid during the call. */
export type DeferredEffect = (args: Arguments, number: number) => void;

export class UndoLog {
  /** Changes can be taken back, and their effects have to go through {@link defer}. */
  isOpen = false;
  readonly #keyspace: Keyspace;
  /** The saved keys, tagged with their databases. Only nodes of a cluster use the log, so SWAPDB has not changed the numbers. */
  readonly #keys: NameTable;
  /** For each saved key, in the order of the ids: its value, with its kind and the slot. And its expiry, as digits. */
  #values = new ArgumentQueue();
  #expiries = new ArgumentQueue();
  readonly #digits = new CommandBuffer();
  /** The kind of a record is an index of `#effects`. */
  #deferred = new ArgumentQueue();
  #effects: DeferredEffect[] = [];
  readonly #expiresElements: (kind: ValueKind) => boolean;

  constructor(keyspace: Keyspace, probe: KeyProbe, expiresElements: (kind: ValueKind) => boolean) {
    this.#expiresElements = expiresElements;
    this.#keyspace = keyspace;
    this.#keys = new NameTable(probe);
  }

  open(): void {
    this.isOpen = true;
  }

  /** To be called before a command uses a key. A command that only reads may still delete expired elements. */
  save(number: number, key: KeyPlace, mayChange: boolean, nowMs: number): void {
    const { slot, bytes, start, end } = key;
    if (this.has(number, bytes, start, end)) return;
    const keyspace = this.#keyspace;
    const database = keyspace.databases[number];
    const { touchOnFind } = database;
    database.touchOnFind = false;
    const exists = database.find(slot, bytes, start, end, nowMs);
    database.touchOnFind = touchOnFind;
    const { foundKind: kind } = database;
    if (!mayChange && !(exists && this.#expiresElements(kind))) return;
    this.#keys.add(number, bytes, start, end);
    if (!exists) {
      this.#values.addRange(bytes, 0, 0, MISSING, slot);
      return;
    }
    const { foundBytes, foundStart, foundEnd } = database;
    this.#values.addRange(foundBytes, foundStart, foundEnd, kind, slot);
    this.#expiries.add(this.#digits.clear().integer(database.foundExpireAtMs));
    if (kind !== ValueKind.string) shareTrees(keyspace.collections.blocks, foundBytes, foundStart);
  }

  /** Whether {@link rollBack} restores the key. */
  has(database: number, bytes: Uint8Array, start: number, end: number): boolean {
    return this.#keys.includes(database, bytes, start, end);
  }

  /** Runs `effect` at {@link commit}, or never. Pass the same function each time. `number` must not be negative. */
  defer(effect: DeferredEffect, args: Arguments, number: number): void {
    const known = this.#effects.indexOf(effect);
    this.#deferred.add(args, known < 0 ? this.#effects.push(effect) - 1 : known, number);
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
    const { blocks } = this.#keyspace.collections;
    for (const value = this.#values.read(); value.next(); ) {
      if (value.kind === MISSING || value.kind === ValueKind.string) continue;
      releaseTrees(blocks, value.buffer, value.starts[0]);
      blocks.reclaim(RECLAIMED_PER_KEY);
    }
    const deferred = this.#deferred.read();
    const effects = this.#effects;
    this.#close();
    while (deferred.next()) effects[deferred.kind](deferred, deferred.number);
  }

  /** Restores the saved keys. Nothing happens if the log is not open. */
  rollBack(nowMs: number): void {
    const keyspace = this.#keyspace;
    const { databases, expiredKeys } = keyspace;
    keyspace.expiredKeys = 'keep';
    const keys = this.#keys;
    const value = this.#values.read();
    const expiry = this.#expiries.read();
    for (let id = 0; value.next(); id++) {
      const database = databases[keys.tagOf(id)];
      const key = [value.number, keys.buffer, keys.startOf(id), keys.endOf(id)] as const;
      if (value.kind === MISSING) {
        database.delete(...key, nowMs);
        continue;
      }
      expiry.next();
      const kind = value.kind as ValueKind;
      const rest = [value.buffer, value.starts[0], value.ends[0], integerOf(expiry, 0)!] as const;
      if (kind === ValueKind.string) database.setValue(...key, ...rest);
      else database.setCollection(...key, kind, ...rest);
    }
    keyspace.expiredKeys = expiredKeys;
    this.#close();
  }

  #close(): void {
    this.isOpen = false;
    this.#keys.clear();
    this.#values = new ArgumentQueue();
    this.#expiries = new ArgumentQueue();
    this.#deferred = new ArgumentQueue();
    this.#effects = [];
  }
}
