/**
 * | name | what it does |
 * |---|---|
 * | `Connection`, `listenTcp`, `listenUnix` | one socket, accepted or opened: a shared read buffer, writes that go to the system at once, `unsentBytes` for backpressure, half-close, one typed reason at the end |
 * | `readTlsFiles`, `TlsClient`, `TlsServer`, `TlsAcceptor` | TLS for such a connection, with certificates or with a shared secret. Handshakes are limited in time and number. Needs Node.js 20.16 |
 * | `replaceFile`, `replaceFileSync` | replace a file atomically: temporary file, fsync, rename, fsync of the directory. The content may be made while it is written |
 * | `nodeFileSystem`, `smallFileSystem` | what `replaceFile` works with: all in the thread pool, or for small files only what waits for the disk |
 * | `temporaryPath`, `removeLeftovers` | names for temporary files, and the deletion of those that a crash has left |
 * | `Logger`, `logWriter` | a log in the format of redis-server, to a file that may be moved away, or to standard output |
 * | `reportToParent`, `endWithParent` | for a process that another program has started: it reports its start, and ends with that program |
 * | `StatusServer` | `/metrics` and `/ready` over HTTP, with limits on connections, headers and time. Needs Node.js 20.16 |
 * | `memoryBudgetBytes` | the working memory that the process can afford, from the limits of its heap and its container |
 * | `FileLock` | a lock that the kernel ends with its process or thread, also across containers |
 *
 * @packageDocumentation
 */

export {
  type FileContent,
  type ReplaceOptions,
  replaceFile,
  replaceFileSync,
} from './atomic-file.ts';
export type { ConnectionHandler, Target, TlsPeer } from './connection.ts';
export { Backoff, type BackoffOptions, DEFAULT_BACKOFF } from './deprecated/backoff.ts';
export {
  BufferedConnection,
  type CloseReason,
  type OutputSource,
} from './deprecated/buffered-connection.ts';
export { ClusterClock, StallDetector, systemTime, type TimeSource } from './deprecated/clock.ts';
export { DurableFile } from './deprecated/durable-file.ts';
export { removeLeftovers } from './deprecated/leftovers.ts';
export { NO_OUTPUT_LIMITS, type OutputLimits, OutputMeter } from './deprecated/output-meter.ts';
export {
  type LinkHandler,
  type LinkOptions,
  type LinkState,
  ReconnectingLink,
} from './deprecated/reconnecting-link.ts';
export { listenTcp, listenUnix, PublicConnection as Connection } from './deprecated/sockets.ts';
export { type Flushable, TurnEnd } from './deprecated/turn.ts';
export {
  errorCode,
  FileError,
  FileLockedError,
  type FileStep,
  ListenError,
  TlsError,
} from './errors.ts';
export { FileLock } from './file-lock.ts';
export {
  type FileSystem,
  type Maybe,
  nodeFileSystem,
  nodeFileSystemSync,
  type OpenFile,
  smallFileSystem,
} from './file-system.ts';
export {
  type Accept,
  type Listener,
  listenForSockets,
  type TcpListenOptions,
  type UnixListenOptions,
} from './listener.ts';
export { Logger, type LoggerOptions, type LogLevel, logWriter, timestamp } from './logger.ts';
export { memoryBudgetBytes } from './memory-limits.ts';
export { endWithParent, reportToParent, type StartReport } from './parent.ts';
export { readSmallFile } from './small-file.ts';
export { receiveSockets, SocketSender } from './socket-passing.ts';
export { StatusServer, type StatusSource } from './status-server.ts';
export { temporaryPath } from './temporary-files.ts';
export { TlsAcceptor, type TlsAcceptorOptions, type TlsPort } from './tls/acceptor.ts';
export { TlsClient, type TlsClientOptions } from './tls/client.ts';
export type { TlsCiphers } from './tls/context.ts';
export { readTlsFiles, type TlsFiles, type TlsMaterial } from './tls/material.ts';
export { TlsServer, type TlsServerOptions } from './tls/server.ts';
