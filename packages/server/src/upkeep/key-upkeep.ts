// What the keyspace does by itself: it deletes expired keys, evicts keys where a limit was lowered, gives back the memory of deleted
// slots and large values, and closes the holes that deletions leave. The work is cut in slices of less than a millisecond, with pauses
// between them for the clients. With nothing to do it costs one look per beat.

import type { UpkeepFacts } from '@slotmesh/commands';
import type { Keyspace } from '@slotmesh/keyspace';
import type { Guard } from '../runtime/guard.ts';
import type { HostTime, Timer } from '../runtime/host.ts';

/** Keys per slice; each takes one to two microseconds. */
const KEYS_PER_SLICE = 400;
/** To give the memory of a key back takes a fraction of that time. */
const RECLAIMED_PER_KEY = 4;
/** Between two slices, so that upkeep takes a quarter of the time at most. */
const PAUSE_MS = 2;
/** An open snapshot writes each key before it expires. Then the clock is read after this many keys, and ends a slice after this long. */
const KEYS_PER_LOOK = 8;
const EXPIRY_MS = 1;
/** A busy node is late for its next slice. Compaction makes up for that with more slices in a row, for at most this long. */
const CATCH_UP_MS = 4;
const CATCH_UP_SLICES_MAX = 16;
/** The data count as shrinking if they have lost this share, and this many bytes more, since the beat before the last. */
const SHRINKING_SHARE = 1 / 64;
const SHRINKING_BYTES: number = 1024 * 1024;
/** The runtime may keep this share of `maxmemory` as garbage. */
const GARBAGE_SHARE = 1 / 64;
const GARBAGE_BYTES_MIN: number = 4 * 1024 * 1024;

export interface KeyUpkeepParts {
  readonly time: HostTime;
  readonly limitGarbage: (bytes: number) => void;
  readonly keyspace: Keyspace;
  readonly guard: Guard;
  /** Whether expired keys may be deleted now. */
  readonly expires: () => boolean;
  /** See `OwnPosition`. */
  readonly whileExpiring?: (cycle: () => number) => number;
  /** A slice has deleted expired keys. */
  readonly expired: (tookMs: number) => void;
  /** Evicts some keys if there are too many; true if there is more to do. */
  readonly evict: () => boolean;
  /** Deletes about `limit` keys of slots that another node serves now, and returns how many. */
  readonly deleteLeavingKeys: (limit: number) => number;
}

export class KeyUpkeep {
  readonly #parts: KeyUpkeepParts;
  #timer: Timer | null = null;
  #expiryMs = 0;
  #expirySlicesCut = 0;
  #compactionMs = 0;
  #compactedEntries = 0;
  #isCompacting = false;
  #compactedAtMs = 0;
  /** The size of the data at the last beat, and at the one before. */
  #lastBytes = 0;
  #earlierBytes = 0;

  constructor(parts: KeyUpkeepParts) {
    this.#parts = parts;
  }

  /** To be called at each beat. */
  beat(): void {
    const { keyspace, limitGarbage, guard } = this.#parts;
    this.#earlierBytes = this.#lastBytes;
    this.#lastBytes = keyspace.usedBytes;
    this.run();
    const { maxMemoryBytes } = keyspace.memoryLimit;
    const bytes = Math.max(GARBAGE_BYTES_MIN, maxMemoryBytes * GARBAGE_SHARE);
    guard.run('collecting garbage', () => limitGarbage(maxMemoryBytes === 0 ? 0 : bytes));
  }

  /** Does one slice, and continues by itself while there is more to do. */
  run(): void {
    this.stop();
    this.#parts.guard.run('deleting expired keys and giving memory back', () => this.#slice());
  }

  #slice(): void {
    const { time, keyspace, expires, evict, deleteLeavingKeys } = this.#parts;
    let left = KEYS_PER_SLICE;
    // In this order, because deleted keys leave memory to give back, and that leaves holes.
    const expire = (): number => this.#expire(KEYS_PER_SLICE);
    if (expires()) left -= this.#parts.whileExpiring?.(expire) ?? expire();
    if (left > 0) left -= deleteLeavingKeys(left);
    const isEvicting = left > 0 && evict();
    // These two do not wait for a free slice: keys may expire without end.
    left -= this.#reclaim(Math.max(left, KEYS_PER_SLICE / 4));
    // During a mass deletion, compaction would copy what is deleted a moment later.
    if (this.#isShrinking) this.#isCompacting = false;
    else this.#compact();
    keyspace.returnMemory(time.monotonicMs());
    if (left <= 0 || isEvicting || this.#isCompacting)
      this.#timer = time.after(PAUSE_MS, () => this.run());
  }

  get #isShrinking(): boolean {
    const lostBytes = this.#earlierBytes - this.#parts.keyspace.usedBytes;
    return lostBytes > this.#earlierBytes * SHRINKING_SHARE + SHRINKING_BYTES;
  }

  /** Returns `limit` if more keys have expired. */
  #expire(limit: number): number {
    const { time, keyspace } = this.#parts;
    const startedMs = time.monotonicMs();
    const step = keyspace.snapshotMemory?.holders.size ? KEYS_PER_LOOK : limit;
    let count = 0;
    let tookMs = 0;
    let hasMore = true;
    while (hasMore && count < limit && tookMs < EXPIRY_MS) {
      const expired = keyspace.expireCycle(time.wallMs(), step);
      count += expired;
      hasMore = expired >= step;
      tookMs = time.monotonicMs() - startedMs;
    }
    if (count === 0) return 0;
    this.#expiryMs += tookMs;
    this.#parts.expired(tookMs);
    if (!hasMore) return count;
    this.#expirySlicesCut++;
    return limit;
  }

  #reclaim(limit: number): number {
    return Math.ceil(this.#parts.keyspace.reclaim(limit * RECLAIMED_PER_KEY) / RECLAIMED_PER_KEY);
  }

  #compact(): void {
    const { time, keyspace } = this.#parts;
    const startedMs = time.monotonicMs();
    const missed = this.#isCompacting ? (startedMs - this.#compactedAtMs) / PAUSE_MS : 0;
    let slices = Math.min(Math.floor(missed), CATCH_UP_SLICES_MAX);
    let total = 0;
    do {
      const count = keyspace.compact(KEYS_PER_SLICE);
      total += count;
      this.#isCompacting = count === KEYS_PER_SLICE;
      this.#compactedAtMs = time.monotonicMs();
    } while (this.#isCompacting && --slices > 0 && this.#compactedAtMs - startedMs < CATCH_UP_MS);
    if (total === 0) return;
    this.#compactionMs += this.#compactedAtMs - startedMs;
    this.#compactedEntries += total;
  }

  facts(): UpkeepFacts {
    return {
      expiryMs: this.#expiryMs,
      expirySlicesCut: this.#expirySlicesCut,
      compactionMs: this.#compactionMs,
      compactedEntries: this.#compactedEntries,
      isCompacting: this.#isCompacting,
    };
  }

  resetCounts(): void {
    this.#expiryMs = 0;
    this.#expirySlicesCut = 0;
    this.#compactionMs = 0;
    this.#compactedEntries = 0;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }
}
