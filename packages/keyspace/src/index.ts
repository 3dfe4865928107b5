export type { HashKey } from '@slotmesh/arena';
export { ArenaFullError, copyBytes, writeBytes } from '@slotmesh/arena';
export { PublicKeyspace as MemoryKeyspace } from './deprecated/keyspace.ts';
export type {
  PartVisitor,
  Structure,
  StructureHost,
  StructureImage,
  StructureType,
} from './deprecated/structures.ts';
export { GlobPattern, GlobPatternError, PATTERN_BYTES_MAX } from './glob.ts';
export {
  type Database,
  DEFAULT_MEMORY_LIMIT,
  type DetachedValue,
  type EvictionPolicy,
  type ExpiredKeys,
  type ExpiryTime,
  type FieldExpirer,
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
export { TYPE_NAMES, ValueKind } from './value-kind.ts';
