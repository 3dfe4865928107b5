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
export { viewOf } from './views.ts';
