// Looks at many keys of a database: in their order, in one slot, or at random.

import { copyBytes } from '@slotmesh/arena';
import { SlotSet } from '@slotmesh/crc16-slots';
import {
  type ExpiredKeys,
  type KeyReader,
  type KeyVisitor,
  NO_EXPIRY,
  type SnapshotVisitor,
} from './keyspace.ts';
import type { Store } from './store.ts';

const HASH_BITS = 32n;
const HASH_MASK = 0xffffffffn;
/**
 * Random draws that may hit expired or hidden keys. After that an expired key is returned, because there may be no others, or
 * the first key that is not hidden.
 */
const DRAWS_MAX = 100;
const KEYS_PER_STEP = 1000;

export type Visitor = KeyVisitor | KeyReader;

export interface KeyWalkParts {
  readonly slotCount: number;
  readonly shared: { readonly expiredKeys: ExpiredKeys; readonly typeNames: readonly string[] };
  /** Another one after each `clear`. */
  readonly store: () => Store;
  /** Deletes an expired entry. */
  readonly expire: (ref: number) => void;
}

export class KeyWalk {
  hiddenSlots: SlotSet = SlotSet.EMPTY;
  readonly #parts: KeyWalkParts;

  constructor(parts: KeyWalkParts) {
    this.#parts = parts;
  }

  /** Number of keys that are not hidden. */
  get size(): number {
    const { index } = this.#parts.store();
    let { size } = index;
    if (this.hiddenSlots.count > 0) for (const slot of this.hiddenSlots) size -= index.counts[slot];
    return size;
  }

  keyOf(ref: number): Uint8Array {
    const { entries } = this.#parts.store();
    entries.openKey(ref);
    return copyBytes(entries.keyBytes, entries.keyStart, entries.keyEnd);
  }

  randomKey(random: () => number, nowMs: number): Uint8Array | null {
    if (this.size === 0) return null;
    for (let draws = 1; ; draws++) {
      const ref = this.#parts.store().index.drawEntry(random);
      if (ref === 0) return null;
      if (this.#isHidden(ref)) {
        if (draws >= DRAWS_MAX) return this.#firstKey(nowMs);
      } else if (!this.#isExpired(ref, nowMs)) return this.keyOf(ref);
      else if (this.#parts.shared.expiredKeys === 'delete') this.#parts.expire(ref);
      else if (draws >= DRAWS_MAX) return this.keyOf(ref);
    }
  }

  #firstKey(nowMs: number): Uint8Array | null {
    let first: Uint8Array | null = null;
    let cursor = 0n;
    do {
      cursor = this.scan(cursor, KEYS_PER_STEP, -1, nowMs, (key) => {
        first ??= key;
      });
    } while (first === null && cursor !== 0n);
    return first;
  }

  keysInSlot(slot: number, limit: number, nowMs: number): Uint8Array[] {
    const keys: Uint8Array[] = [];
    let hash = 0;
    let hasMore = true;
    while (hasMore && keys.length < limit) {
      hasMore = this.#visit(slot, hash, true, limit - keys.length, nowMs, (key) => keys.push(key));
      hash = this.#parts.store().nextHash;
    }
    // Keys with the same hash are visited together, so there may be too many.
    keys.length = Math.min(keys.length, limit);
    return keys;
  }

  forEachKey(nowMs: number, visit: Visitor): void {
    this.#visit(0, 0, false, Number.POSITIVE_INFINITY, nowMs, visit);
  }

  /** A cursor consists of the slot and, in the lower 32 bits, of the next hash to visit in it. */
  scan(cursor: bigint, count: number, onlySlot: number, nowMs: number, visit: Visitor): bigint {
    const cursorSlot = cursor >> HASH_BITS;
    const hash = Number(cursor & HASH_MASK);
    if (cursorSlot >= BigInt(this.#parts.slotCount)) return 0n;
    const slot = onlySlot < 0 ? Number(cursorSlot) : onlySlot;
    return this.#cursor(this.#visit(slot, hash, onlySlot >= 0, Math.max(1, count), nowMs, visit));
  }

  scanSlot(
    slot: number,
    cursor: bigint,
    count: number,
    nowMs: number,
    visit: SnapshotVisitor,
  ): bigint {
    const store = this.#parts.store();
    const hash = Number(cursor & HASH_MASK);
    return this.#cursor(
      store.walk(slot, hash, slot, count, (ref) => {
        if (!this.#isExpired(ref, nowMs)) visit(store.snapshots.show(slot, ref));
      }),
    );
  }

  /** Where the last walk goes on. */
  #cursor(hasMore: boolean): bigint {
    const { nextSlot, nextHash } = this.#parts.store();
    return hasMore ? (BigInt(nextSlot) << HASH_BITS) | BigInt(nextHash) : 0n;
  }

  /**
   * Like {@link Store.walk}, with keys instead of references, in one slot or from it to the last one. Deletes expired keys
   * afterwards.
   */
  #visit(
    slot: number,
    hash: number,
    isOneSlot: boolean,
    count: number,
    nowMs: number,
    visit: Visitor,
  ): boolean {
    const { shared, slotCount, store, expire } = this.#parts;
    const { entries } = store();
    const expired: number[] = [];
    const lastSlot = isOneSlot ? slot : slotCount - 1;
    const visitRef = (ref: number): void => {
      const type = shared.typeNames[entries.kindOf(ref)];
      if (this.#isExpired(ref, nowMs)) expired.push(ref);
      else if (typeof visit === 'function') visit(this.keyOf(ref), type);
      else {
        entries.openKey(ref);
        visit.read(entries.keyBytes, entries.keyStart, entries.keyEnd, type);
      }
    };
    const skipped = isOneSlot ? SlotSet.EMPTY : this.hiddenSlots;
    const hasMore = store().walk(slot, hash, lastSlot, count, visitRef, skipped);
    if (shared.expiredKeys === 'delete') for (const ref of expired) expire(ref);
    return hasMore;
  }

  #isHidden(ref: number): boolean {
    const { entries } = this.#parts.store();
    return this.hiddenSlots.count > 0 && this.hiddenSlots.has(entries.slotOf(ref));
  }

  /** A key whose expiry is exactly `nowMs` still exists, as in Redis. */
  #isExpired(ref: number, nowMs: number): boolean {
    if (this.#parts.shared.expiredKeys === 'keep') return false;
    const expireAtMs = this.#parts.store().entries.expireAtMsOf(ref);
    return expireAtMs !== NO_EXPIRY && nowMs > expireAtMs;
  }
}
