// Evicts keys when memory is short, in the way of Redis: draws a few random keys, adds them to a pool of the sixteen best
// candidates, and evicts the best one. volatile-ttl needs no random keys, because the expiry heap knows the earliest
// expiry. The random policies need no pool.
//
// Keys of hidden slots are not evicted: a migration that brings them would end with keys missing.

import { type MemoryLimit, NO_EXPIRY } from './keyspace.ts';
import type { MemoryDatabase } from './memory-database.ts';
import { drawBelow } from './slot-index/slot-index.ts';

const POOL_SIZE = 16;
/** More samples are drawn in several batches. */
const BATCH_SAMPLES = 8;
/** More samples choose no better, and the greatest `maxmemory-samples` would stall the server for minutes. */
const SAMPLES_MAX = 1024;
/** Keys that one call evicts at most: about a millisecond, and twenty times that until the code is compiled. */
const EVICTED_PER_CALL = 128;
/** Bytes that one call evicts at most. An open snapshot writes each key before it is evicted. */
const EVICTED_BYTES_PER_CALL: number = 512 * 1024;
/** Keys at most while the call has not yet made up for the last write. Otherwise large values would outgrow the eviction of small ones. */
const EVICTED_PER_LARGE_WRITE = 2048;
/** A database counts as empty after this many random draws have hit hidden keys. */
const HIDDEN_DRAWS_MAX = 256;

interface Candidate {
  readonly database: MemoryDatabase;
  readonly slot: number;
  /** The entry is still the same key if the index lists it under this hash. */
  readonly hash: number;
  readonly ref: number;
  /** The candidate with the highest score is evicted first. */
  readonly score: number;
}

export class Evictor {
  readonly #databases: readonly MemoryDatabase[];
  readonly #random: () => number;
  /** Ordered by score, the best last. */
  #pool: Candidate[] = [];
  #turn = 0;
  /** The entries that were drawn last, and their scores. */
  readonly #refs: Int32Array = new Int32Array(BATCH_SAMPLES);
  readonly #scores: Float64Array = new Float64Array(BATCH_SAMPLES);

  constructor(databases: readonly MemoryDatabase[], random: () => number) {
    this.#databases = databases;
    this.#random = random;
  }

  /**
   * Evicts one key, and more until `excessBytes` returns 0 or less, or the limit of one call is reached. `oldExcessBytes` is what the call before
   * has left. Returns false if no key could be evicted.
   */
  run(limit: MemoryLimit, excessBytes: () => number, oldExcessBytes: number): boolean {
    const leftBytes = Math.max(0, oldExcessBytes - EVICTED_BYTES_PER_CALL);
    for (let count = 1; count <= EVICTED_PER_LARGE_WRITE; count++) {
      if (!this.#evictOne(limit)) return false;
      if (excessBytes() <= (count < EVICTED_PER_CALL ? leftBytes : oldExcessBytes)) return true;
    }
    return true;
  }

  /** Clears the pool. Scores of one policy mean nothing for another. */
  reset(): void {
    this.#pool = [];
  }

  #evictOne({ policy, samples: wanted }: MemoryLimit): boolean {
    const samples = Math.min(wanted, SAMPLES_MAX);
    switch (policy) {
      case 'noeviction':
        return false;
      case 'allkeys-random':
      case 'volatile-random':
        return this.#evictRandom(policy === 'volatile-random');
      case 'volatile-ttl':
        return this.#evictSoonest(samples);
      case 'allkeys-lru':
      case 'volatile-lru':
        return this.#evictBest(policy === 'volatile-lru', false, samples);
      case 'allkeys-lfu':
      case 'volatile-lfu':
        return this.#evictBest(policy === 'volatile-lfu', true, samples);
    }
  }

  /** Evicts from each database in turn. */
  #evictRandom(onlyExpiring: boolean): boolean {
    for (let i = 0; i < this.#databases.length; i++) {
      const database = this.#databases[this.#turn++ % this.#databases.length];
      const ref = this.#draw(database, onlyExpiring);
      if (ref === 0) continue;
      database.evict(ref);
      return true;
    }
    return false;
  }

  #evictSoonest(samples: number): boolean {
    let first: MemoryDatabase | null = null;
    let firstRef = 0;
    let time = Number.POSITIVE_INFINITY;
    for (const database of this.#databases) {
      const { entries } = database.store;
      if (entries.heap.size === 0) continue;
      const top = entries.heap.refAt(0);
      const isSampled = isHidden(database, top);
      for (let i = 0; i < (isSampled ? samples : 1); i++) {
        const ref = isSampled ? this.#draw(database, true) : top;
        if (ref === 0 || Number(entries.expireAtMsOf(ref)) >= time) continue;
        first = database;
        firstRef = ref;
        time = Number(entries.expireAtMsOf(ref));
      }
    }
    first?.evict(firstRef);
    return first !== null;
  }

  #evictBest(onlyExpiring: boolean, byFrequency: boolean, samples: number): boolean {
    for (;;) {
      let drawn = 0;
      for (const database of this.#databases) {
        for (
          let left = database.store.index.size > 0 ? samples : 0;
          left > 0;
          left -= BATCH_SAMPLES
        ) {
          const count = this.#drawSamples(database, onlyExpiring, Math.min(left, BATCH_SAMPLES));
          if (count === 0) break;
          this.#offerSamples(database, byFrequency, count);
          drawn += count;
        }
      }
      if (drawn === 0) return false;
      for (let best = this.#pool.pop(); best !== undefined; best = this.#pool.pop()) {
        const ref = this.#lookUp(best, onlyExpiring);
        if (ref === 0) continue;
        best.database.evict(ref);
        return true;
      }
    }
  }

  /** Returns how many of {@link #refs} it has filled. */
  #drawSamples(database: MemoryDatabase, onlyExpiring: boolean, count: number): number {
    const refs = this.#refs;
    if (!onlyExpiring && database.hiddenSlots.count === 0) {
      database.store.index.drawEntries(this.#random, refs, count);
      return count;
    }
    for (let i = 0; i < count; i++) {
      refs[i] = this.#draw(database, onlyExpiring);
      if (refs[i] === 0) return i;
    }
    return count;
  }

  #draw(database: MemoryDatabase, onlyExpiring: boolean): number {
    for (let i = 0; i < HIDDEN_DRAWS_MAX; i++) {
      const ref = this.#drawAny(database, onlyExpiring);
      if (ref === 0 || !isHidden(database, ref)) return ref;
    }
    return 0;
  }

  #drawAny({ store }: MemoryDatabase, onlyExpiring: boolean): number {
    if (!onlyExpiring) return store.index.drawEntry(this.#random);
    const { heap } = store.entries;
    return heap.size === 0 ? 0 : heap.refAt(drawBelow(this.#random, heap.size));
  }

  #offerSamples(database: MemoryDatabase, byFrequency: boolean, count: number): void {
    const { entries } = database.store;
    const refs = this.#refs;
    const scores = this.#scores;
    // In a loop of its own, the CPU waits for the memory of all entries at once.
    for (let i = 0; i < count; i++) scores[i] = entries.evictionScore(refs[i], byFrequency);
    for (let i = 0; i < count; i++) this.#offer(database, refs[i], scores[i]);
  }

  #offer(database: MemoryDatabase, ref: number, score: number): void {
    const { entries } = database.store;
    const pool = this.#pool;
    if (pool.length === POOL_SIZE && score <= pool[0].score) return;
    for (const other of pool) if (other.ref === ref && other.database === database) return;
    if (pool.length === POOL_SIZE) pool.shift();
    let at = pool.length;
    for (; at > 0 && pool[at - 1].score > score; at--) pool[at] = pool[at - 1];
    pool[at] = {
      database,
      slot: entries.slotOf(ref),
      hash: database.store.hashOf(ref),
      ref,
      score,
    };
  }

  /** Looks a candidate up again: it may have been deleted or moved, or may have lost its expiry. */
  #lookUp({ database, slot, hash, ref }: Candidate, onlyExpiring: boolean): number {
    const { index, entries } = database.store;
    if (!index.lists(slot, hash, ref)) return 0;
    if (onlyExpiring && entries.expireAtMsOf(ref) === NO_EXPIRY) return 0;
    return isHidden(database, ref) ? 0 : ref;
  }
}

function isHidden({ hiddenSlots, store }: MemoryDatabase, ref: number): boolean {
  return hiddenSlots.count > 0 && hiddenSlots.has(store.entries.slotOf(ref));
}
