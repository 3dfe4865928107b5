/**
 * `Keyspace` and `Database` are the interface. `MemoryKeyspace` implements it.
 *
 * ## How it works
 *
 * - **Entries** (`src/entries`) are stored in blocks of typed arrays: a header of two words, the key and the value. An expiry or a
 *   long value adds words. A 16-byte key with a 64-byte value takes 88 bytes. A value above 85 KiB is stored in a slab, beside
 *   other large values, and stays there when it gets another key.
 * - **Types** (`value-kind.ts`): an entry can be a string, list, set, sorted set, hash or stream. Collections are read and
 *   changed with `@slotmesh/collections`: small ones lie in the entry, large ones in blocks to which it refers.
 * - **The arena** allocates blocks by size class from segments of 256 KiB. The **compactor** moves blocks from segments that
 *   deletions have left sparse, a few per call, and releases the empty segments. `block-compactor.ts` does that for
 *   the blocks of collections, in passes over all keys.
 * - **Two kinds of memory.** Segments of small entries and of the index are SharedArrayBuffers (`shared-segments.ts`): V8 does
 *   not count them, so a growing database causes no garbage collections. V8 copies longer values several times as fast in
 *   ordinary memory, so segments of entries above 168 bytes lie there, in a few large buffers (`segment-regions.ts`). Memory of
 *   deleted data returns to the OS through `compact` and `returnMemory`, in smaller pieces under a memory limit.
 * - **The index** (`src/slot-index`) has a page per slot, with the hashes of the keys in sorted order. A page grows up to 8 KiB
 *   and is then split, so the index never rehashes everything at once. To count or list the keys of a slot, only that slot is
 *   read. To delete a slot, its pages are taken out of the index; `reclaim` frees them and the entries later.
 * - **Prefetching** (`prefetcher.ts`): `expect` announces keys that will be looked up soon, and `fetchExpected` prefetches
 *   their memory. In a large database a lookup waits for memory twice; with prefetching the lookups of a pipeline wait
 *   together.
 * - **Scans and snapshots** (`src/snapshots`) follow the order of slots and hashes, which growth does not change. A scan's
 *   cursor is a position in this order. Before an entry changes that an open snapshot still needs, the snapshot visits it.
 *   Without an open snapshot this costs one branch.
 * - **Expiry** (`expiry-heap.ts`) uses a heap in typed arrays. Each entry knows its place in it. Hashes with fields that expire
 *   have timers (`field-timers.ts`), and `onFieldsDue` deletes the fields.
 * - **Eviction** (`evictor.ts`) draws random keys and keeps the best candidates in a pool, as Redis does. `volatile-ttl` is
 *   exact.
 *
 * ## Guarantees
 *
 * - **Slots.** The time to count and list the keys of a slot depends only on that slot. Deleting a slot takes constant time: it
 *   is empty at once, and `reclaim` frees its memory.
 * - **Scans.** A key that exists during the whole scan is visited exactly once, whatever else changes. A cursor fits into 46
 *   bits, and any number is accepted as a cursor. As in Redis, a scan may not end while keys are added faster than it visits
 *   them.
 * - **Snapshots.** Each key that existed at the beginning is visited once, with its value and expiry at that time. This
 *   includes expired keys that were not deleted yet. Any number of snapshots may be open. After `clear` and `deleteSlot`, open
 *   snapshots continue with the deleted data, which `snapshotMemory` counts until then. A large collection is not copied: the
 *   visitor shares its blocks, and reads them in slices.
 * - **Expiry.** Expired keys are deleted by the first lookup or by `expireCycle`, which deletes the earliest first, up to a
 *   limit per call. As in Redis, a key whose expiry is exactly now still exists. Set `expiredKeys` to `hide` on a replica
 *   (expired keys are invisible, but stay), and to `keep` for commands from its primary (expired keys are visible).
 * - **Memory.** `usedBytes` includes entries and the index as the arena rounds them up, large values, collections, deleted data
 *   that are not freed yet, the expiry heap, and tables. `heldBytes` also includes free memory in segments. The limit applies
 *   to the sum of `countedBytes`, which is only what keys refer to, and `otherBytes`, which the caller sets. Memory that only
 *   snapshots hold has a bound of its own (`snapshotMemory`). `ensureRoom` frees deleted data and evicts keys before a
 *   write. The policies and their settings are those of Redis.
 * - **Patterns** match like those of Redis's KEYS, byte by byte, without recursion or regular expressions. The work is bounded
 *   by the length of the text times the length of the longest part between two stars. In ranges, bytes above 127 are unsigned;
 *   in Redis this depends on the platform.
 * - **Hash flooding.** Keys are hashed with HalfSipHash-1-3 and a secret key, which the caller draws at random.
 *
 * @packageDocumentation
 */

export type { HashKey } from '@slotmesh/arena';
export { ArenaFullError, copyBytes, QUEUE_BUFFERS, writeBytes } from '@slotmesh/arena';
export { GlobPattern, GlobPatternError, PATTERN_BYTES_MAX } from '@slotmesh/glob';
export type {
  PartVisitor,
  Structure,
  StructureHost,
  StructureImage,
  StructureType,
} from './deprecated/structures.ts';
export {
  type Database,
  DEFAULT_MEMORY_LIMIT,
  type DetachedValue,
  type EvictionPolicy,
  type ExpiredKeys,
  type ExpiryTime,
  type FieldExpirer,
  type KeyReader,
  type Keyspace,
  type KeyVisitor,
  type MemoryLimit,
  NO_EXPIRY,
  type RemovalCause,
  type RemovalListener,
  type Snapshot,
  type SnapshotEntry,
  type SnapshotVisitor,
  VALUE_BYTES_MAX,
} from './keyspace.ts';
export type { KeyspaceOptions } from './memory-keyspace.ts';
export { MemoryKeyspace } from './memory-keyspace.ts';
export type { SnapshotMemory } from './snapshot-memory.ts';
export { HeldValue } from './snapshots/held-value.ts';
export { TYPE_NAMES, ValueKind } from './value-kind.ts';
