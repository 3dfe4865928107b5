/**
 * ## Replication
 *
 * This package decides what goes into the replication stream, and executes the stream of a primary. The caller owns the
 * connections, the backlog and the files.
 *
 * - Each change is handed to `ReplicationFeed.command` in the words of redis-server 7.0.15: as it came, or rewritten (`SETEX`
 *   to `SET ... PXAT`, `EXPIRE` to `PEXPIREAT`, `INCRBYFLOAT` to `SET ... KEEPTTL`, `GETDEL` to `DEL`...), keys that expire or
 *   are evicted as `DEL` before it, several commands of one unit between `MULTI` and `EXEC`. While `feed.isActive` is false
 *   that costs one branch a command.
 * - `executeFromPrimary(session, args)` executes one command of the primary's stream, on a session made with `isPrimaryLink:
 *   true`. It is not routed, paused, refused or answered; watchers, trackers and subscribers are notified. Errors go to
 *   `ReplicationPort.streamFailed`, which must end the stream. A transaction stops at its first error; `streamTorn` says that
 *   it had written before.
 * - `stateChanged()` reads role, link, good replicas and loading anew. On a replica expired keys are hidden and stay
 *   until the primary's DEL; `expiresKeys` is false and nothing is evicted (unless `replica-ignore-maxmemory no`). A primary
 *   that becomes a replica ends the waits of its clients; a replica that becomes a primary deletes expired keys as any.
 * - A blocked or paused client has `session.isWaiting`, and `readBatch` reads nothing for it. Go on reading its socket, or you
 *   will not notice that it has gone, and keep the bytes until `transport.resume()`. `tick()` ends waits that have lasted.
 * - `pauseWrites(purpose, untilMs)` and `resumeWrites(purpose)` are for a manual failover and for a shutdown. CLIENT PAUSE has
 *   a pause of its own.
 *
 * ## The append-only file
 *
 * With `Ports.appendOnly`, every change also goes to that port's feed, on a replica too. Messages and commands about slots do
 * not. The host holds a reply until the file has `session.awaitedPosition`, and syncs first if `session.awaitsSync` is set.
 * `openReplay()` executes the commands of a file.
 *
 * ## Data sets
 *
 * `DatasetWriter` writes all databases as one RDB file as they were at one moment, in slices between commands:
 *
 * ```js
 * const writer = new DatasetWriter(keyspace.databases, keyspace.collections, { aux: [['redis-ver', '7.0.15']] });
 * while (writer.step(1000)) await send(writer.take());
 * await send(writer.take());
 * ```
 *
 * `DatasetLoader` loads such a file, ours or Redis's, as its chunks arrive. The databases must be empty, and whatever goes
 * wrong (damage, the value of a module, a library of functions with an error, a key that stands there twice) empties them
 * again, so nothing is ever half loaded. To keep the old data until the new are complete, load into a fresh keyspace.
 *
 * ## Tests against Valkey
 *
 * Some 20,000 commands, most of them wrong in some way, run here and on Valkey 9.1: in RESP2 and RESP3, alone, with a
 * password and in cluster mode. The replies are compared byte by byte, INFO by its sections and names.
 * `services/propagation/propagation.test.ts` attaches to that server as a replica and compares the two replication streams command by
 * command. Then our replica executes both, and DEBUG DIGEST must be that of the real primary.
 *
 * @packageDocumentation
 */

export type { DatasetCommandSink } from './dataset/dataset-commands.ts';
export {
  DatasetError,
  type DatasetErrorCode,
} from './dataset/errors.ts';
export type { NamedSlots } from './dataset/import-fields.ts';
export type { DatasetLoaderOptions } from './dataset/loader.ts';
export type { DatasetWriterOptions } from './dataset/writer.ts';
export {
  PublicDatasetCheck as DatasetCheck,
  PublicDatasetCommands as DatasetCommands,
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
export type { Replay, ReplaySource } from './engine/replay.ts';
export type { SlotReader } from './migration/slot-reader.ts';
export { newUsers } from './new-users.ts';
export type { AppendOnlyFacts, AppendOnlyPort } from './ports/append-only-port.ts';
export type { ClusterEvent, ClusterEvents } from './ports/cluster-port.ts';
export type {
  DefinitionKind,
  DefinitionStore,
  DefinitionsPort,
  SharedDefinitions,
} from './ports/definitions-port.ts';
export type {
  DurableMovePort,
  DurableOrder,
  DurablePort,
  IncomingSlots,
} from './ports/durable-port.ts';
export type { LoadingFacts, SaveOutcome } from './ports/persistence-port.ts';
export type {
  AclFilePort,
  CommandFailure,
  ConfigPort,
  ConfigSetOutcome,
  DebugPort,
  ShutdownRequest,
  TlsFacts,
  UpkeepFacts,
} from './ports/ports.ts';
export type {
  FailoverPort,
  FailoverRequest,
  FailoverState,
  PrimaryLinkFacts,
  ReplicaFacts,
  ReplicationFacts,
  ReplicationFeed,
} from './ports/replication-port.ts';
export type {
  SlotExportPort,
  SlotExportStep,
  SlotMigrationFacts,
} from './ports/slot-export-port.ts';
export type {
  KeyTransferOutcome,
  KeyTransferRequest,
  TransferPort,
} from './ports/transfer-port.ts';
export { isCommandName } from './served-commands.ts';
export { ServerStats } from './services/statistics/stats.ts';
export { REDIS_VERSION } from './services/version.ts';
export { ClientRegistry } from './sessions/client-registry.ts';
export {
  type ReplyMode,
  Session,
  type SessionOptions,
  type SessionTransport,
} from './sessions/session.ts';
