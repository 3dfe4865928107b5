// Hot path: per write and per command of a stream. The keys of simulated clients. Each write creates its own key or element, which is named
// by a unique number, so the data of a node tell which writes they contain.

import { keyForSlot, keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Server } from '@slotmesh/server';
import { getOrAdd } from '../collections.ts';
import type { NodeData } from './contract.ts';
import { digestOfFound, findKey, type Keyspace } from './element-reader.ts';
import { SlotCollection, SPARE } from './slot-collections.ts';

/** Keys that begin with it are those of `applications/`. The judge of clients checks them, and {@link KeyView} leaves them out. */
export const APPLICATION_PREFIX = 'app:';

const IN_DATABASE = /^app:(\d+):/;

/** Each key has one database, which its name tells: `app:2:name`. So the model needs only one, and a key in another one is missed. */
export function databaseOf(key: string): number {
  return Number(IN_DATABASE.exec(key)?.[1] ?? 0);
}

/** What a new connection has to send before it uses a database. */
export function selecting(database: number): string[][] {
  return database === 0 ? [] : [['SELECT', `${database}`]];
}

/** Hash tags by slot. */
const TAGS = new Map<number, string>();
const COLLECTIONS = new Map<number, SlotCollection>();
const DIGIT_0 = 0x30;
const DIGIT_9 = 0x39;
const APPLICATION_FIRST: number = APPLICATION_PREFIX.charCodeAt(0);
const SPARE_FIRST: number = SPARE.charCodeAt(0);

const RECLAIMED_AT_ONCE = 100_000;
const NOTHING: ReadonlySet<number> = new Set();

export function tagOf(slot: number): string {
  return getOrAdd(TAGS, slot, () => keyForSlot(slot));
}

/** The name of the key of a write: `7{tag}`. */
export function keyOf(slot: number, value: number): string {
  return `${value}{${tagOf(slot)}}`;
}

/** A shard channel of a slot. */
export function channelOf(name: string, slot: number): Uint8Array {
  return new TextEncoder().encode(`${name}{${tagOf(slot)}}`);
}

/** The collection of a slot. */
export function collectionOf(slot: number): SlotCollection {
  return getOrAdd(COLLECTIONS, slot, () => new SlotCollection(slot, tagOf(slot)));
}

/** The number at the beginning of a key. */
function numberIn(key: Uint8Array): number {
  let value = 0;
  for (let i = 0; isDigit(key[i]); i++) value = value * 10 + key[i] - DIGIT_0;
  return value;
}

function isDigit(byte: number): boolean {
  return byte >= DIGIT_0 && byte <= DIGIT_9;
}

/** Spreads a key over 32 bits, so that sums of them tell data sets apart. */
function mix(slot: number, value: number): number {
  let hash = Math.imul(value ^ 0x9e3779b1, 0x85ebca6b) ^ Math.imul(slot + 1, 0xc2b2ae35);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return (hash ^ (hash >>> 13)) >>> 0;
}

interface SlotKeys {
  readonly keyCount: number;
  readonly values: ReadonlySet<number>;
  readonly digest: number;
}

/**
 * What is in the keyspace of a server, with keys that are hidden while they arrive. A slot is read again when its number of keys or one of
 * its keys has changed.
 */
export class KeyView implements NodeData {
  readonly #keyspace: Keyspace;
  /** What the keyspace uses without a key. */
  readonly #emptyBytes: number;
  /** Slots that clients have ever written to. */
  readonly #usedSlots: ReadonlySet<number>;
  readonly #slots = new Map<number, SlotKeys>();
  /** Slots with keys that have changed since they were read. */
  readonly #changed = new Set<number>();
  /** Slots that arrived as a whole when the keyspace was read last. The server tells nobody of changes in them. */
  #arriving: Iterable<number> = [];
  #size = 0;
  #digest = 0;
  #seenChanges = 0;

  constructor({ keyspace, processor }: Server, usedSlots: ReadonlySet<number>) {
    this.#keyspace = keyspace;
    this.#emptyBytes = keyspace.usedBytes;
    this.#usedSlots = usedSlots;
    processor.observeKeys({
      keyChanged: (bytes, start, end) => this.#changed.add(keySlotOfRange(bytes, start, end)),
      slotEmptied: (slot) => this.#changed.add(slot),
      allEmptied: () => {
        for (const slot of this.#slots.keys()) this.#changed.add(slot);
      },
    });
  }

  get size(): number {
    this.#refresh();
    return this.#size;
  }

  get digest(): number {
    this.#refresh();
    return this.#digest;
  }

  wholeDigest(): number {
    let digest = this.digest;
    for (const slot of this.#slots.keys()) digest = (digest + this.#read(slot, true).digest) | 0;
    return digest >>> 0;
  }

  slots(): IterableIterator<number> {
    this.#refresh();
    return this.#slots.keys();
  }

  keysOf(slot: number): string[] {
    const decoder = new TextDecoder();
    return this.#keysIn(slot).map((key) => decoder.decode(key));
  }

  #keysIn(slot: number): Uint8Array[] {
    return this.#keyspace.databases.flatMap((database) =>
      database.keysInSlot(slot, Number.MAX_SAFE_INTEGER, 0),
    );
  }

  valuesOf(slot: number): ReadonlySet<number> {
    this.#refresh();
    return this.#slots.get(slot)?.values ?? NOTHING;
  }

  has(slot: number, value: number): boolean {
    return this.valuesOf(slot).has(value);
  }

  drain(): number {
    for (const database of this.#keyspace.databases) database.clear();
    while (this.#keyspace.reclaim(RECLAIMED_AT_ONCE) > 0);
    // Only database 0 has its tables from the start.
    const others = this.#keyspace.databases.slice(1);
    const tableBytes = others.reduce((sum, one) => sum + one.indexBytes + one.expiryBytes, 0);
    return this.#keyspace.usedBytes - tableBytes - this.#emptyBytes;
  }

  #refresh(): void {
    const { changeCount, databases } = this.#keyspace;
    if (changeCount === this.#seenChanges) return;
    this.#seenChanges = changeCount;
    const [database] = databases;
    const changed = this.#changed;
    for (const slot of this.#arriving) changed.add(slot);
    for (const slot of database.hiddenSlots) changed.add(slot);
    this.#arriving = database.hiddenSlots;
    for (const slot of this.#usedSlots) {
      let count = 0;
      for (const one of databases) count += one.countInSlot(slot);
      if (changed.has(slot) || count !== (this.#slots.get(slot)?.keyCount ?? 0)) this.#update(slot);
    }
    changed.clear();
  }

  #update(slot: number): void {
    const former = this.#slots.get(slot);
    this.#size -= former?.values.size ?? 0;
    this.#digest = (this.#digest - (former?.digest ?? 0)) >>> 0;
    const now = this.#read(slot, false);
    if (now.keyCount === 0) {
      this.#slots.delete(slot);
      return;
    }
    this.#slots.set(slot, now);
    this.#size += now.values.size;
    this.#digest = (this.#digest + now.digest) >>> 0;
  }

  #read(slot: number, withGroups: boolean): SlotKeys {
    const keys = this.#keysIn(slot);
    const values = new Set<number>();
    let digest = 0;
    for (const key of keys) {
      if (isDigit(key[0])) {
        const value = numberIn(key);
        values.add(value);
        digest = (digest + mix(slot, value)) >>> 0;
      } else if (key[0] !== APPLICATION_FIRST) {
        digest = (digest + mix(slot, this.#readCollection(slot, key, values, withGroups))) >>> 0;
      }
    }
    return { keyCount: keys.length, values, digest };
  }

  /** Returns the digest of a collection, and adds the numbers of its elements to `values` unless it is a copy. */
  #readCollection(slot: number, key: Uint8Array, values: Set<number>, withGroups: boolean): number {
    const { collections, databases } = this.#keyspace;
    const [database] = databases;
    findKey(database, slot, key);
    const isCopy = key[0] === SPARE_FIRST;
    const digest = digestOfFound(collections, database, isCopy ? null : values, withGroups);
    return isCopy ? ~digest : digest;
  }
}
