// The keyspace in memory: its databases, and what concerns all of them, such as expiry, memory and eviction.

import {
  Arena,
  announceReleasedMemory,
  type HashKey,
  KeyProbe,
  SEGMENTS_MAX,
} from '@slotmesh/arena';
import { Collections } from '@slotmesh/collections';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { BlockCompactor } from './block-compactor.ts';
import { EmptiedStores } from './emptied-stores.ts';
import { AccessClock, Xorshift } from './entries/access-clock.ts';
import { Evictor } from './evictor.ts';
import { hasHeadroom, isFarFromLimit } from './headroom.ts';
import {
  type Database,
  DEFAULT_MEMORY_LIMIT,
  type ExpiredKeys,
  type FieldExpirer,
  type Keyspace,
  type MemoryLimit,
  type RemovalListener,
} from './keyspace.ts';
import { MemoryDatabase } from './memory-database.ts';
import type { Shared } from './shared.ts';
import { SnapshotMemory } from './snapshot-memory.ts';
import { TYPE_NAMES } from './value-kind.ts';

/** Entries of deleted slots, and blocks of deleted collections, that one call frees before it evicts keys: about a millisecond. */
const RECLAIMED_PER_CALL = 512;
/** Compaction copies about this many bytes in the time that it needs for one entry. */
const BYTES_PER_ENTRY = 2048;
/** Under a memory limit, memory returns to the OS in pieces of this share of the limit. */
const PIECE_SHARE = 1 / 64;
const PIECE_BYTES_MIN: number = 4 * 1024 * 1024;
const PIECE_BYTES_MAX: number = 64 * 1024 * 1024;

/** How keys are stored, for the life of the keyspace. */
export interface KeyspaceOptions {
  /** Number of databases. One that has never had a key takes about 10 KB. */
  readonly databases: number;
  /** Whether keys are stored by hash slot. Otherwise all keys are in slot 0. */
  readonly bySlot: boolean;
  /** Two random words that clients cannot know. Without them, a client could choose keys with equal hashes. */
  readonly hashKey: HashKey;
  /** Segments of 256 KiB for each database, and for all collections together. The default is the maximum, 131,072. */
  readonly segmentsMax?: number;
  /** The most address space to reserve at once for collections. Without it, up to 1 GiB. */
  readonly regionBytesMax?: number | undefined;
}

const RULES: OptionRules<KeyspaceOptions> = {
  databases: option.amount,
  segmentsMax: option.amount,
  regionBytesMax: option.amount,
  bySlot: option.flag,
  hashKey: option.object,
};

/** A {@link Keyspace} in memory. */
export class MemoryKeyspace implements Keyspace {
  readonly databases: readonly Database[];
  readonly collections: Collections;
  /** @internal */
  readonly typeNames: string[] = [...TYPE_NAMES];
  readonly snapshotMemory: SnapshotMemory = new SnapshotMemory({
    retainedBytes: () => this.#retainedBytes,
    maxMemoryBytes: () => this.#memoryLimit.maxMemoryBytes,
    roomBytes: () =>
      Math.max(0, this.#memoryLimit.maxMemoryBytes - this.otherBytes - this.countedBytes),
  });
  readonly #databases: MemoryDatabase[] = [];
  readonly #slotCount: number;
  readonly #shared: Shared;
  readonly #evictor: Evictor;
  readonly #blockCompactor: BlockCompactor;
  readonly #regionBytesMax: number | undefined;
  #memoryLimit: MemoryLimit = DEFAULT_MEMORY_LIMIT;
  otherBytes = 0;
  /** The database that comes first in the next cycle. */
  #turn = 0;
  /** {@link countedBytes} at the end of the last {@link ensureRoom}. */
  #countedLast = 0;
  /** Bytes of the blocks that no key referred to when nothing waited to be freed. */
  #unkeyedLast = 0;

  constructor(given: KeyspaceOptions) {
    const options = readOptions(RULES, given);
    this.#slotCount = options.bySlot ? SLOT_COUNT : 1;
    const { low, high } = options.hashKey;
    const random = new Xorshift(low ^ (high << 1)).next;
    const segmentsMax = Math.min(options.segmentsMax ?? SEGMENTS_MAX, SEGMENTS_MAX);
    this.#regionBytesMax = options.regionBytesMax;
    const capacity = { segmentsMax, segmentsPeak: 0, regionBytesMax: options.regionBytesMax };
    this.collections = new Collections(options.hashKey, new Arena(capacity));
    this.#shared = {
      capacity,
      blocks: this.collections.blocks,
      clock: new AccessClock(random),
      collections: this.collections,
      emptied: new EmptiedStores(),
      probe: new KeyProbe(options.hashKey),
      typeNames: this.typeNames,
      expired: 0,
      evicted: 0,
      changes: 0,
      expiredKeys: 'delete',
      onRemoval: null,
      onFieldsDue: null,
    };
    this.growDatabases(options.databases);
    this.databases = this.#databases;
    this.#evictor = new Evictor(this.#databases, random);
    this.#blockCompactor = new BlockCompactor(this.collections.blocks, this.#databases);
  }

  /** @internal */
  growDatabases(count: number): void {
    const databases = this.#databases;
    while (databases.length < count) {
      databases.push(this.createDatabase(databases.length, this.#slotCount, this.#shared));
    }
  }

  protected createDatabase(number: number, slotCount: number, shared: Shared): MemoryDatabase {
    return new MemoryDatabase(number, slotCount, shared);
  }

  get expiredCount(): number {
    return this.#shared.expired;
  }

  get evictedCount(): number {
    return this.#shared.evicted;
  }

  resetCounts(): void {
    this.#shared.expired = 0;
    this.#shared.evicted = 0;
  }

  get changeCount(): number {
    return this.#shared.changes;
  }

  get usedBytes(): number {
    let bytes = this.collections.blocks.arena.usedBytes + this.#shared.emptied.usedBytes;
    for (const database of this.#databases) bytes += database.usedBytes;
    return bytes;
  }

  get heldBytes(): number {
    const { arena } = this.collections.blocks;
    let bytes = arena.heldBytes + arena.slabs.gapBytes + this.#shared.emptied.heldBytes;
    for (const database of this.#databases) bytes += database.heldBytes;
    return bytes;
  }

  get countedBytes(): number {
    let bytes = this.collections.blocks.keyedBytes;
    for (const { store } of this.#databases) {
      if (!store.isBlank) bytes += store.usedBytes + store.fieldTimers.bytes;
    }
    return bytes;
  }

  /** Blocks that wait to be freed cannot be told from those of snapshots. While there are any, the last exact figure is the maximum. */
  get #retainedBytes(): number {
    const { blocks, emptied } = this.#shared;
    const unkeyed = this.#unkeyedBytes;
    return (
      emptied.usedBytes + (blocks.isReclaiming ? Math.min(unkeyed, this.#unkeyedLast) : unkeyed)
    );
  }

  get #unkeyedBytes(): number {
    const { blocks } = this.#shared;
    if (!blocks.hasUnkeyedValues) return 0;
    let bytes = blocks.arena.usedBytes - blocks.keyedBytes;
    for (const { store } of this.#databases) bytes -= store.fieldTimers.bytes;
    return Math.max(0, bytes);
  }

  get onRemoval(): RemovalListener | null {
    return this.#shared.onRemoval;
  }

  set onRemoval(listener: RemovalListener | null) {
    this.#shared.onRemoval = listener;
  }

  get onFieldsDue(): FieldExpirer | null {
    return this.#shared.onFieldsDue;
  }

  set onFieldsDue(expirer: FieldExpirer | null) {
    this.#shared.onFieldsDue = expirer;
  }

  get expiredKeys(): ExpiredKeys {
    return this.#shared.expiredKeys;
  }

  set expiredKeys(mode: ExpiredKeys) {
    this.#shared.expiredKeys = mode;
  }

  get memoryLimit(): MemoryLimit {
    return this.#memoryLimit;
  }

  set memoryLimit(limit: MemoryLimit) {
    const { clock } = this.#shared;
    clock.countsAccesses = limit.policy.endsWith('lfu');
    clock.logFactor = limit.lfuLogFactor;
    clock.decayMinutes = limit.lfuDecayMinutes;
    if (limit.policy !== this.#memoryLimit.policy) this.#evictor.reset();
    this.#memoryLimit = limit;
    const { capacity, blocks } = this.#shared;
    const pieceBytes = Math.max(PIECE_BYTES_MIN, limit.maxMemoryBytes * PIECE_SHARE);
    capacity.regionBytesMax =
      limit.maxMemoryBytes === 0
        ? this.#regionBytesMax
        : Math.min(pieceBytes, this.#regionBytesMax ?? pieceBytes);
    blocks.arena.slabs.slabBytes = capacity.regionBytesMax ?? PIECE_BYTES_MAX;
    this.#countedLast = this.countedBytes;
  }

  hasRoom(bytes: number, hasBegun: boolean): boolean {
    return isFarFromLimit(this.#shared.capacity, bytes) || this.#allHaveRoom(bytes, hasBegun);
  }

  /** All databases count, because MOVE and COPY write to another one. */
  #allHaveRoom(bytes: number, hasBegun: boolean): boolean {
    const { capacity, blocks } = this.#shared;
    const fits = (arena: Arena) => hasHeadroom(arena, capacity, bytes, hasBegun);
    return fits(blocks.arena) && this.#databases.every(({ store }) => fits(store.arena));
  }

  /** @internal */
  noteTime(nowMs: number): void {
    this.#shared.clock.set(nowMs);
  }

  ensureRoom(nowMs: number): boolean {
    this.#shared.clock.set(nowMs);
    const { maxMemoryBytes } = this.#memoryLimit;
    if (maxMemoryBytes === 0) return true;
    const bytesMax = maxMemoryBytes - this.otherBytes;
    const { blocks } = this.#shared;
    // Writes free what they have deleted, so that it cannot pile up between two slices of upkeep.
    if (blocks.isReclaiming && this.usedBytes > bytesMax) this.#reclaimBlocks(RECLAIMED_PER_CALL);
    const countedBefore = this.#countedLast;
    this.#countedLast = this.countedBytes;
    if (this.#countedLast <= bytesMax) return true;
    // Entries of dropped slots count until they are freed, so no key is evicted before. The evictor relies on that too.
    const isReleasing = this.#databases.some(({ store }) => store.isReleasing);
    const released = isReleasing ? this.#releaseSlots(RECLAIMED_PER_CALL) : 0;
    if (released >= RECLAIMED_PER_CALL) return true;
    const measureExcess = (): number => {
      this.#countedLast = this.countedBytes;
      return this.#countedLast - bytesMax;
    };
    const excessBytes = isReleasing ? measureExcess() : this.#countedLast - bytesMax;
    if (excessBytes <= 0) return true;
    if (this.#memoryLimit.keepsKeys) return false;
    const oldExcessBytes = Math.max(0, Math.min(countedBefore - bytesMax, excessBytes));
    return this.#evictor.run(this.#memoryLimit, measureExcess, oldExcessBytes);
  }

  /** The databases take turns to come first, so that each gets its share of a small limit. */
  expireCycle(nowMs: number, limit: number): number {
    if (this.#shared.expiredKeys !== 'delete') return 0;
    this.#shared.clock.set(nowMs);
    return this.#inTurns(limit, (database, left) => database.expireCycle(nowMs, left));
  }

  compact(limit: number): number {
    const { arena } = this.collections.blocks;
    // Each kind of memory gets work in every call, so that changes in one cannot hold up the others.
    const share = Math.ceil(limit / 3);
    const counts = [
      this.#blockCompactor.step(share, this.usedBytes),
      arena.moveSegment() ? share : 0,
      this.#compactSlabs(share),
    ];
    const count = counts.reduce((sum, one) => sum + one);
    const left = Math.max(share, limit - count);
    const entries = this.#inTurns(left, (database, rest) => database.compact(rest));
    const hasMore = entries >= left || counts.some((one) => one >= share);
    return hasMore ? limit : Math.min(limit - 1, count + entries);
  }

  #compactSlabs(limit: number): number {
    const { slabs } = this.collections.blocks.arena;
    let count = 0;
    while (count < limit) {
      const bytes = slabs.compact();
      if (bytes === 0) break;
      count += Math.ceil(bytes / BYTES_PER_ENTRY);
    }
    return count;
  }

  returnMemory(nowMs: number): void {
    // Each announcement costs a garbage collection. Without a limit, more memory may wait for it.
    const pieceBytes = this.#shared.capacity.regionBytesMax ?? PIECE_BYTES_MAX / 2;
    const urgentBytes = Math.min(2 * pieceBytes, PIECE_BYTES_MAX);
    announceReleasedMemory(nowMs, this.#forgetMemory, urgentBytes);
  }

  readonly #forgetMemory = (): void => {
    this.collections.forgetMemory();
    for (const { store } of this.#databases) store.fieldTimers.forgetMemory();
  };

  reclaim(limit: number): number {
    this.#shared.emptied.dropIdle();
    const count = this.#releaseSlots(limit);
    return count < limit ? count + this.#reclaimBlocks(limit - count) : count;
  }

  #releaseSlots(limit: number): number {
    return this.#inTurns(limit, (database, left) => database.reclaim(left));
  }

  #reclaimBlocks(limit: number): number {
    const { blocks } = this.#shared;
    const count = blocks.reclaim(limit);
    if (!blocks.isReclaiming) this.#unkeyedLast = this.#unkeyedBytes;
    return count;
  }

  #inTurns(limit: number, step: (database: MemoryDatabase, left: number) => number): number {
    const total = this.#databases.length;
    let count = 0;
    for (let i = 0; i < total && count < limit; i++) {
      count += step(this.#databases[(this.#turn + i) % total], limit - count);
    }
    this.#turn = (this.#turn + 1) % total;
    return count;
  }
}
