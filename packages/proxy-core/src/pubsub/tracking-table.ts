// Hot path: per changed key, while a client has CLIENT TRACKING. Which clients may have a copy of which key.
//
// The nodes cannot know that, because clients share connections. Names of keys have one character per byte.

import type { MemoryBudget } from '@slotmesh/machine';
import { TextMap } from '@slotmesh/machine/internal';
import type { Cluster } from '../nodes/cluster.ts';
import { ChangeFeed, type ChangeListener } from './change-feed.ts';
import { PrefixIndex } from './prefix-index.ts';

/** The heap for one use of a key, without its name. */
const USE_BYTES = 400;
const BUDGET_SHARE = 1 / 8;
/** A full table invalidates its oldest keys down to this part. */
const KEPT_SHARE = 3 / 4;
export const MESSAGE_KEYS_MAX = 1024;
/** More names at once could exceed the limit on a client's unread messages. */
const NAMED_KEYS_MAX = 64 * 1024;

export interface CacheHolder {
  /** Only the table changes it. */
  readonly cached: Set<TrackedKey>;
  /** With BCAST. Only the table changes them. */
  readonly prefixes: string[];
  /** Null stands for all keys. */
  invalidate(names: readonly string[] | null): void;
}

export interface TrackedKey {
  readonly name: string;
  readonly holders: Set<CacheHolder>;
  /** Its holders, and the commands in flight that name it. */
  useCount: number;
  changeCount: number;
}

/** The name under which clients know a stored key. Null for the proxy's own keys. */
export type NameOfKey = (key: Uint8Array) => string | null;

export class TrackingTable implements ChangeListener {
  readonly feed: ChangeFeed;
  readonly nameOf: NameOfKey;
  readonly #budget: MemoryBudget;
  readonly #holders: Set<CacheHolder> = new Set();
  readonly #broadcasting: Set<CacheHolder> = new Set();
  readonly #byPrefix: PrefixIndex<CacheHolder> = new PrefixIndex();
  readonly #byName: TextMap<TrackedKey> = new TextMap();
  #heldBytes = 0;

  constructor(cluster: Cluster, budget: MemoryBudget, nameOf: NameOfKey) {
    this.feed = new ChangeFeed(cluster, this);
    this.#budget = budget;
    this.nameOf = nameOf;
  }

  get isInUse(): boolean {
    return this.#holders.size > 0;
  }

  join(holder: CacheHolder, isBroadcast: boolean): void {
    this.#holders.add(holder);
    if (isBroadcast) this.#broadcasting.add(holder);
    this.feed.start();
  }

  addPrefix(holder: CacheHolder, prefix: string): void {
    holder.prefixes.push(prefix);
    this.#byPrefix.add(prefix, holder);
  }

  leave(holder: CacheHolder): void {
    this.#holders.delete(holder);
    this.#broadcasting.delete(holder);
    for (const prefix of holder.prefixes) this.#byPrefix.delete(prefix, holder);
    for (const key of holder.cached) this.forget(holder, key);
  }

  /** Counts the changes of a key until {@link release}. Null if there is no room. */
  use(stored: Uint8Array): TrackedKey | null {
    const limitBytes = this.#budget.limitBytes * BUDGET_SHARE;
    const bytes = USE_BYTES + stored.length;
    if (this.#heldBytes + bytes > limitBytes) this.#evict(limitBytes * KEPT_SHARE);
    const name = this.#heldBytes + bytes > limitBytes ? null : this.nameOf(stored);
    if (name === null) return null;
    const key: TrackedKey = this.#byName.get(name) ?? {
      name,
      holders: new Set(),
      useCount: 0,
      changeCount: 0,
    };
    if (key.useCount === 0) this.#byName.set(name, key);
    this.#retain(key);
    return key;
  }

  release(key: TrackedKey): void {
    this.#heldBytes -= USE_BYTES + key.name.length;
    this.#budget.release(USE_BYTES + key.name.length);
    if (--key.useCount === 0) this.#byName.delete(key.name);
  }

  /** The holder gets a message at the next change of a key that is in use. */
  remember(holder: CacheHolder, key: TrackedKey): void {
    if (key.holders.has(holder)) return;
    key.holders.add(holder);
    holder.cached.add(key);
    this.#retain(key);
  }

  /** Returns whether the holder had the key. */
  forget(holder: CacheHolder, key: TrackedKey): boolean {
    if (!key.holders.delete(holder)) return false;
    holder.cached.delete(key);
    this.release(key);
    return true;
  }

  keysChanged(keys: Iterable<Uint8Array>): void {
    const names: string[] = [];
    for (const stored of keys) {
      const name = this.nameOf(stored);
      if (name === null) continue;
      const key = this.#byName.get(name);
      if (key !== undefined) this.#changed(key);
      if (names.push(name) === MESSAGE_KEYS_MAX) this.#broadcast(names.splice(0));
    }
    this.#broadcast(names);
  }

  /**
   * Names the keys where it can. At a message for all keys, node-redis loses sight of its reads in flight. It then misses the invalidation
   * that follows such a reply, and keeps the stale value for good.
   */
  changesMissed(): void {
    for (const holder of this.#holders) {
      const isNamed = !this.#broadcasting.has(holder) && holder.cached.size <= NAMED_KEYS_MAX;
      const names = isNamed ? Array.from(holder.cached, ({ name }) => name) : [];
      for (const key of holder.cached) this.forget(holder, key);
      if (!isNamed) holder.invalidate(null);
      for (let i = 0; i < names.length; i += MESSAGE_KEYS_MAX)
        holder.invalidate(names.slice(i, i + MESSAGE_KEYS_MAX));
    }
    for (const key of this.#byName.values()) key.changeCount++;
  }

  #changed(key: TrackedKey): void {
    key.changeCount++;
    for (const holder of key.holders) {
      this.forget(holder, key);
      holder.invalidate([key.name]);
    }
  }

  #broadcast(names: readonly string[]): void {
    if (this.#broadcasting.size === 0) return;
    for (const [holder, wanted] of this.#byPrefix.match(names)) {
      // An earlier message may have disconnected the holder.
      if (this.#broadcasting.has(holder)) holder.invalidate(wanted);
    }
  }

  #retain(key: TrackedKey): void {
    key.useCount++;
    this.#heldBytes += USE_BYTES + key.name.length;
    this.#budget.hold(USE_BYTES + key.name.length);
  }

  #evict(keptBytes: number): void {
    for (const key of this.#byName.values()) {
      if (this.#heldBytes <= keptBytes) return;
      this.#changed(key);
    }
  }
}
