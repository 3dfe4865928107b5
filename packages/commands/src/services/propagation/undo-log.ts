// Lets a script or a transaction be taken back as if it had not begun. A script need not declare its keys, so it may meet a key that has
// moved to another node after it has changed others. While keys move, the gate therefore opens this log before a script starts:
//
//   - Each key is saved before its first change. That takes constant time for a large collection, whose blocks are shared.
//   - What others would see of the changes is deferred: the replication stream, notifications, invalidations and published messages.
//
// A script may change millions of keys, so both are stored off the JavaScript heap.
//
// The handler of an extension opens the log for the commands that it runs, also inside a script. So the log has levels. An inner level
// changes only keys that the outer one has saved, and passes its effects on to it.

import type { KeyProbe } from '@slotmesh/arena';
import { releaseTrees, shareTrees } from '@slotmesh/collections';
import { type Database, type Keyspace, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue, QueueReader } from '../../bytes/argument-queue.ts';
import { integerOf } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { NameTable } from '../../names/name-table.ts';

/** References that are freed for each saved collection: a path through each of its trees. So replaced blocks do not pile up under load. */
const RECLAIMED_PER_KEY = 1024;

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

class Level {
  readonly outer: Level | null;
  inner: Level | null = null;
  /** The saved keys, tagged with their databases. */
  readonly keys: NameTable;
  /** For each saved key, in the order of the ids: its value, with its kind and the slot. And its expiry, as digits. */
  readonly values = new ArgumentQueue();
  readonly expiries = new ArgumentQueue();
  /** The kind of a record is the index of its effect. */
  readonly deferred = new ArgumentQueue();
  readonly reader = new QueueReader();

  constructor(probe: KeyProbe, outer: Level | null) {
    this.keys = new NameTable(probe);
    this.outer = outer;
  }

  clear(): void {
    this.keys.clear();
    this.values.clear();
    this.expiries.clear();
    this.deferred.clear();
    this.reader.open(null);
  }
}

interface UndoParts {
  readonly keyspace: Keyspace;
  /** By their numbers, which do not change while the log is open. */
  readonly databases: readonly Database[];
  readonly probe: KeyProbe;
}

export class UndoLog {
  /** Changes can be taken back, and their effects have to go through {@link defer}. */
  isOpen = false;
  readonly #parts: UndoParts;
  /** The innermost open level, or the first one. */
  #level: Level;
  readonly #digits = new CommandBuffer();
  readonly #effects: DeferredEffect[] = [];
  readonly #expiresElements: (kind: ValueKind) => boolean;

  constructor(parts: UndoParts, expiresElements: (kind: ValueKind) => boolean) {
    this.#expiresElements = expiresElements;
    this.#parts = parts;
    this.#level = new Level(parts.probe, null);
  }

  /** Begins a level. {@link commit} or {@link rollBack} ends it. */
  open(): void {
    if (this.isOpen) {
      this.#level.inner ??= new Level(this.#parts.probe, this.#level);
      this.#level = this.#level.inner;
    }
    this.isOpen = true;
  }

  /** To be called before a command uses a key. A command that only reads may still delete expired elements. */
  save(number: number, key: KeyPlace, mayChange: boolean, nowMs: number): void {
    const { slot, bytes, start, end } = key;
    if (this.has(number, bytes, start, end)) return;
    const { keyspace, databases } = this.#parts;
    const { keys, values, expiries } = this.#level;
    const database = databases[number];
    const { touchOnFind } = database;
    database.touchOnFind = false;
    const exists = database.find(slot, bytes, start, end, nowMs);
    database.touchOnFind = touchOnFind;
    const { foundKind: kind } = database;
    if (!mayChange && !(exists && this.#expiresElements(kind))) return;
    keys.add(number, bytes, start, end);
    if (!exists) {
      values.addRange(bytes, 0, 0, MISSING, slot);
      return;
    }
    const { foundBytes, foundStart, foundEnd } = database;
    values.addRange(foundBytes, foundStart, foundEnd, kind, slot);
    expiries.add(this.#digits.clear().integer(database.foundExpireAtMs));
    if (kind !== ValueKind.string) shareTrees(keyspace.collections.blocks, foundBytes, foundStart);
  }

  /** Whether {@link rollBack} restores the key. */
  has(database: number, bytes: Uint8Array, start: number, end: number): boolean {
    return this.#level.keys.includes(database, bytes, start, end);
  }

  /** Runs `effect` at {@link commit}, or never. Pass the same function each time. `number` must not be negative. */
  defer(effect: DeferredEffect, args: Arguments, number: number): void {
    const known = this.#effects.indexOf(effect);
    this.#level.deferred.add(args, known < 0 ? this.#effects.push(effect) - 1 : known, number);
  }

  /** Runs a change outside of the innermost level, such as the expiry of a key that was not saved. That level does not defer its effects. */
  bypass<T>(change: () => T): T {
    const { isOpen } = this;
    const level = this.#leave();
    try {
      return change();
    } finally {
      this.isOpen = isOpen;
      this.#level = level;
    }
  }

  /** The changes stay. */
  commit(): void {
    const { blocks } = this.#parts.keyspace.collections;
    const level = this.#leave();
    const { outer, reader } = level;
    for (const value = level.values.read(reader); value.next(); ) {
      if (value.kind === MISSING || value.kind === ValueKind.string) continue;
      releaseTrees(blocks, value.buffer, value.starts[0]);
      blocks.reclaim(RECLAIMED_PER_KEY);
    }
    for (const effect = level.deferred.read(reader); effect.next(); ) {
      if (outer === null) this.#effects[effect.kind](effect, effect.number);
      else outer.deferred.add(effect, effect.kind, effect.number);
    }
    level.clear();
  }

  /** Restores the saved keys. Nothing happens if the log is not open. */
  rollBack(nowMs: number): void {
    const { keyspace, databases } = this.#parts;
    const { expiredKeys } = keyspace;
    keyspace.expiredKeys = 'keep';
    const { keys, values, expiries } = this.#level;
    const value = values.read();
    const expiry = expiries.read();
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
    this.#leave().clear();
  }

  #leave(): Level {
    const level = this.#level;
    this.#level = level.outer ?? level;
    this.isOpen = level.outer !== null;
    return level;
  }
}
