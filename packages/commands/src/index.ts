export { CommandProcessor } from './command-processor.ts';
export { DatasetCheck } from './dataset/check.ts';
export {
  DatasetError,
  type DatasetErrorCode,
} from './dataset/errors.ts';
export type { NamedSlots } from './dataset/import-fields.ts';
export { DatasetLoader, type DatasetLoaderOptions } from './dataset/loader.ts';
export { DatasetWriter, type DatasetWriterOptions } from './dataset/writer.ts';
export { CommandBatch, PendingCommand } from './engine/batch.ts';
export type { CommandWatcher } from './engine/command-watcher.ts';
export type { SlotReader } from './migration/slot-reader.ts';
export { PubSub } from './notifications/subscriptions.ts';
export type { ClusterPort } from './ports/cluster-port.ts';
export type {
  LoadingFacts,
  PersistenceFacts,
  PersistencePort,
  SaveOutcome,
} from './ports/persistence-port.ts';
export type {
  AuthPort,
  ClockPort,
  CommandFailure,
  ConfigPort,
  ConfigSetOutcome,
  DebugPort,
  Ports,
  ServerFacts,
  ServerPort,
  ShutdownRequest,
  UpkeepFacts,
} from './ports/ports.ts';
export type {
  PrimaryLinkFacts,
  ReplicaFacts,
  ReplicationFacts,
  ReplicationFeed,
  ReplicationPort,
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
