/**
 * `arena.bytes` and `arena.views` show the same memory as bytes and for unaligned access.
 *
 * ## How it works
 *
 * - A segment of 256 KiB holds blocks of one size. Sizes up to 512 bytes are exact, larger ones at most an eighth apart. A
 *   block above 85 KiB has a segment of its own.
 * - Segments of blocks up to 168 bytes are SharedArrayBuffers: V8 does not count them, so their growth causes no garbage
 *   collections. V8 copies longer ranges several times as fast in ordinary memory, so the other segments lie there, in a few
 *   large buffers.
 * - `retire`, `retireSparse` and `moveSegment` help a caller that can move its blocks to close gaps. The memory of empty segments
 *   returns to the OS.
 * - `Slabs` holds values above 85 KiB side by side, in buffers that return to the OS as a whole.
 *
 * @packageDocumentation
 */

export { Arena, type ArenaCapacity, ArenaFullError, FREE_HEAD, SEGMENTS_MAX } from './arena.ts';
export {
  clearBytes,
  compareBytes,
  copyBytes,
  sameBytes,
  sameWords,
  writeBytes,
  writeWords,
} from './bytes.ts';
export { integerLength, parseInteger, writeInteger } from './integers.ts';
export { type HashKey, KeyProbe, PROBE_WORDS } from './key-probe.ts';
export { mappedSharedBuffer } from './mapped-buffers.ts';
export { QUEUE_BUFFERS, type QueueBuffers } from './queue-buffers.ts';
export {
  announceReleasedMemory,
  noteReleasedMemory,
} from './released-memory.ts';
export {
  BLOCK_UNITS_MAX,
  PAGE_UNITS_MAX,
  SEGMENT_UNITS,
  UNIT_BITS,
  UNIT_BYTES,
  UNIT_MASK,
  UNIT_WORDS,
} from './size-classes.ts';
export { Slabs } from './slabs.ts';
export { viewOf } from './views.ts';
