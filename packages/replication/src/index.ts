export type {
  LinkDrop,
  PartialRefusal,
  PrimaryAddress,
  ReplicaDrop,
  ReplicationNotice,
  ReplicationOptions,
  SavedHistory,
  SnapshotContent,
} from './contract.ts';
export {
  PublicReplication as Replication,
  type ReplicationEffect,
  type ReplicationInput,
  type WaitEnd,
} from './deprecated/replication.ts';
export type { LinkFacts, ReplicaFacts, ReplicationFacts } from './facts.ts';
export { DEFAULT_REPLICATION_OPTIONS } from './limits.ts';
export { PrimaryStream } from './primary-stream.ts';
export type { ReplicationParts } from './replication.ts';
