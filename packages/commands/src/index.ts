export { DatasetCheck } from './dataset/check.ts';
export {
  DatasetError,
  type DatasetErrorCode,
} from './dataset/errors.ts';
export type { NamedSlots } from './dataset/import-fields.ts';
export type { DatasetLoaderOptions } from './dataset/loader.ts';
export type { DatasetWriterOptions } from './dataset/writer.ts';
export {
  PublicDatasetLoader as DatasetLoader,
  PublicDatasetWriter as DatasetWriter,
} from './deprecated/dataset.ts';
export type {
  AuthPort,
  ClockPort,
  ClusterPort,
  PersistenceFacts,
  PersistencePort,
  Ports,
  ReplicationPort,
  ServerFacts,
  ServerPort,
} from './deprecated/ports.ts';
export {
  PublicProcessor as CommandProcessor,
  PublicPubSub as PubSub,
} from './deprecated/processor.ts';
export { CommandBatch, PendingCommand } from './engine/batch.ts';
export type { CommandWatcher } from './engine/command-watcher.ts';
export type { SlotReader } from './migration/slot-reader.ts';
export type { LoadingFacts, SaveOutcome } from './ports/persistence-port.ts';
export type {
  CommandFailure,
  ConfigPort,
  ConfigSetOutcome,
  DebugPort,
  ShutdownRequest,
  UpkeepFacts,
} from './ports/ports.ts';
export type {
  PrimaryLinkFacts,
  ReplicaFacts,
  ReplicationFacts,
  ReplicationFeed,
} from './ports/replication-port.ts';
export type { SlotExportPort, SlotMigrationFacts } from './ports/slot-export-port.ts';
export type {
  KeyTransferOutcome,
  KeyTransferRequest,
  TransferPort,
} from './ports/transfer-port.ts';
export { ClientRegistry } from './sessions/client-registry.ts';
export {
  type ReplyMode,
  Session,
  type SessionOptions,
  type SessionTransport,
} from './sessions/session.ts';
export { ServerStats } from './statistics/stats.ts';
export { REDIS_VERSION } from './version.ts';
