/**
 * ## What a host does
 *
 * `src/runtime/host.ts` is the interface: time, connections, files, random bytes, and facts about the process. A host
 *
 * - calls the server from its event loop only, never from inside a call that the server has made;
 * - keeps the order of the bytes within a connection, and calls `onDrained` when the other side has caught up;
 * - calls back when a file is on the disk, not before. Promises to other nodes and acknowledgements to clients depend on it.
 * - catches what the server throws. `endsProcess` is true for an `AssertionError`: the data cannot be trusted any more. After
 *   any other exception the server goes on.
 *
 * `turn.ts` lists what leaves the server at the end of a turn, and in which order.
 *
 * @packageDocumentation
 */

export type { BusCodec, ElectionPolicy } from '@slotmesh/cluster-core';
export { quoteArgument, splitArguments } from '@slotmesh/conf-file';
export { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';
export type { DirectClient } from './clients/client.ts';
export type { ClusterNode } from './cluster/cluster-node.ts';
export { Config, type Directories } from './config/config.ts';
export {
  ConfigFileError,
  type ConfigSource,
  checkConfig,
  loadConfigSources,
  loadConfigText,
  type ReadIncluded,
  type ReadIncludedFiles,
} from './config/load.ts';
export { type Directive, DirectiveError } from './config/table/directive.ts';
export { findDirective } from './config/table/index.ts';
export { errorText } from './runtime/error-text.ts';
export { endsProcess, Guard } from './runtime/guard.ts';
export type {
  AppendFile,
  ByteSource,
  CertificateLoad,
  CloseReason,
  Connection,
  ConnectionHandler,
  ConnectionTarget,
  FileDone,
  FileFailure,
  FileLock,
  FileReader,
  FolderEntry,
  Host,
  HostCertificates,
  HostFiles,
  HostFolders,
  HostNetwork,
  HostProcess,
  HostTime,
  Log,
  LogLevel,
  PieceReader,
  ProcessFacts,
  ReplaceOptions,
  Service,
  TakePiece,
  TemporaryFile,
  Timer,
  TlsPeer,
} from './runtime/host.ts';
export type {
  ClusterWatcher,
  DataWatcher,
  Instruments,
  ServedCommand,
} from './runtime/instruments.ts';
export { StartError } from './runtime/start-error.ts';
export { Server } from './server.ts';
export type { ServerOptions, ServerState, Started } from './server-parts.ts';
export { shutdownRequest } from './shutdown.ts';
