/**
 * ## How it works
 *
 * - **Small values** are the bytes that Redis has for them: a listpack or an intset behind one byte for the form. Searching a
 *   few elements takes no longer than a hash table, and takes a fraction of the memory.
 * - **Large values** refer to trees of blocks. A block counts its owners. A copy or a snapshot is one more owner of the root.
 *   Before a block changes that has other owners, it is copied, so a change copies one path at most.
 * - **Compaction.** `TreeMover` walks down from a root and moves blocks out of sparse segments, a few per call.
 * - **Elements of hashes and sets** are stored in pages of up to 4 KiB, ordered by a keyed hash. The order never changes, so scans
 *   miss nothing. The tree counts its elements, so the one at a random position is found as fast as any other.
 * - **Fields that expire** have a second part, which other hashes do not have. Expired fields are hidden until `removeExpired`
 *   deletes them.
 *
 * @packageDocumentation
 */

export { Blocks } from './blocks.ts';
export { BufferCell } from './buffer-cell.ts';
export type { ByteRanges } from './byte-ranges.ts';
export { Collections } from './collections.ts';
export { nextFieldExpiry } from './hashes/field-times.ts';
export { Hashes } from './hashes/hashes.ts';
export { HyperLogLog } from './hyperloglog/hyperloglog.ts';
export { REGISTER_COUNT } from './hyperloglog/registers.ts';
export { DamagedHyperLogLogError } from './hyperloglog/sparse-registers.ts';
export { type CollectionLimits, DEFAULT_COLLECTION_LIMITS } from './limits.ts';
export { Listpack } from './listpack/listpack.ts';
export { List } from './lists/list.ts';
export { NewElement } from './ordered/new-element.ts';
export { OrderedTree } from './ordered/ordered-tree.ts';
export type { Element, PageForm } from './ordered/page.ts';
export { scanPositionOf } from './ordered/scan-position.ts';
export type { CollectionParts } from './parts.ts';
export { Sets } from './sets/sets.ts';
export { SortedSets } from './sorted-sets/sorted-sets.ts';
export { type Int64, plus } from './streams/int64.ts';
export type { NodeReader } from './streams/node-reader.ts';
export { type StreamGroups, UNKNOWN_READ } from './streams/stream-groups.ts';
export { StreamId } from './streams/stream-id.ts';
export { Streams, type TrimRule } from './streams/streams.ts';
export { TreeMover } from './tree-mover.ts';
export {
  addTreeMemory,
  Form,
  formOf,
  isLarge,
  LARGE_ENCODING,
  openTree,
  releaseTrees,
  saveTree,
  shareTrees,
  type TreeState,
  treeCount,
  treeMemory,
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from './value.ts';
