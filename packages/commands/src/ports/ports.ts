// The interfaces through which commands reach their surroundings. The server implements them; tests fake them. All are
// synchronous. If a command's outcome must be durable, the server holds its reply back until it is on the disk.
//
// The server calls the processor in return:
//   const processor = new CommandProcessor(ports);
//   processor.connect(session); processor.disconnect(session);      // as clients come and go
//   processor.execute(session, args);                               // one command; its reply is in session.reply
//   processor.readBatch(session, decoder, onlyOne); processor.executePending(session, processor.batch.commands[i]);
//                                                                   // the same for a pipeline, read ahead
//   processor.deliver(sharded, channel, message);                   // a message published on another node
//   processor.dropShardSubscriptions(slots: SlotSet);               // slots that this node serves no more
//   processor.leaveSlots(slots);                                    // and their keys
//   processor.deleteLeavingKeys(limit);                             // from a timer, because replicas have to hear of each key
//   processor.tick();                                               // from a timer: ends of pauses and waits
// and the methods that replication-port.ts and append-only-port.ts list.

import type { Users } from '@slotmesh/acl';
import type { Keyspace } from '@slotmesh/keyspace';
import type { Session } from '../sessions/session.ts';
import type { AppendOnlyPort } from './append-only-port.ts';
import type { ClusterPort } from './cluster-port.ts';
import type { ConfigSetOutcome } from './config-outcome.ts';
import type { LostWritesPort } from './lost-writes-port.ts';
import type { PersistencePort } from './persistence-port.ts';
import type { ReplicationPort } from './replication-port.ts';
import type { SlotExportPort } from './slot-export-port.ts';
import type { SlowScriptPort } from './slow-script-port.ts';
import type { TransferPort } from './transfer-port.ts';

/** Everything that commands need of their surroundings. */
export interface Ports {
  readonly clock: ClockPort;
  /** A random uint32, for RANDOMKEY and the like. */
  readonly random: () => number;
  readonly keyspace: Keyspace;
  /** The limit of the server's `MemoryBudget`. Default: 1 GiB. */
  readonly memoryBudgetBytes?: number | undefined;
  /** What a byte of a transaction's queue counts in that budget. Default: 1. @internal */
  readonly queueWeight?: number | undefined;
  readonly auth: AuthPort;
  readonly config: ConfigPort;
  readonly server: ServerPort;
  readonly debug: DebugPort;
  /** Null where cluster-enabled is no. */
  readonly cluster: ClusterPort | null;
  /** Null or missing: the server is always a primary without replicas. */
  readonly replication?: ReplicationPort | null;
  /** Null or missing: the server opens no connections, so there is no MIGRATE. */
  readonly transfers?: TransferPort | null;
  /** Null or missing: slots cannot migrate from this server as a whole. */
  readonly exports?: SlotExportPort | null;
  /** Null or missing: data are kept in memory only. */
  readonly persistence?: PersistencePort | null;
  /** Null or missing: there is no append-only file. */
  readonly appendOnly?: AppendOnlyPort | null;
  /** Missing: LOSTWRITES is refused. @internal */
  readonly lostWrites?: LostWritesPort;
}

/** The clocks that commands read. */
export interface ClockPort {
  /** Wall clock, Unix milliseconds: key expiry follows it. May be cached for the batch that is being executed. */
  wallMs(): number;
  /** Wall clock, Unix microseconds, never cached: TIME and `server_time_usec`. */
  wallUs(): number;
  /** Monotonic microseconds, for timing commands. */
  monotonicUs(): number;
  /** The same clock, for the time at which a command begins. May be the end of the command before it, if that was timed. */
  startUs(): number;
  /** `wallMs` minus a monotonic clock. It changes when the wall clock is set. @internal */
  offsetMs?(): number;
}

/** Whether clients must log in, and whether a password is right. */
export interface AuthPort {
  /** The default user has a password, or is off. Asked before every command of a session that did not log in. */
  readonly required: boolean;
  /** Compares in constant time. `user` is `default` where the client named none. */
  verify(user: Uint8Array, password: Uint8Array): boolean;
  /** SHA-256 of each password of the default user, as hex digits; none where no password is needed. */
  passwordHashes(): readonly string[];
  /** Unpredictable bytes: ACL GENPASS makes passwords of them. */
  randomBytes(count: number): Uint8Array;
  /** Made by `newUsers`. Missing: the processor keeps the users, and asks {@link verify} for the password of `default`. */
  readonly users?: Users;
  /** `aclfile`. Null or missing: there is none. */
  readonly file?: AclFilePort | null;
}

/** The file of users. */
export interface AclFilePort {
  /** Takes the users of the file in place of all. Throws an `AclError`, and changes nothing then. */
  load(): void;
  /** Returns when the users are on the disk: null, or why that has failed. */
  save(): string | null;
}

export type { ConfigSetOutcome };

/** Directives. Names are lower case. Values are text as CONFIG GET prints it. */
export interface ConfigPort {
  /** `rename-command`: the name for clients by the true name, both in lower case; '' disables a command. Read once. */
  readonly renamedCommands?: ReadonlyMap<string, string>;
  /** The value of a directive that {@link entries} leaves out, because only its whole name finds it. */
  hiddenValue?(name: string): string | undefined;
  /** The value of one of the {@link entries}. Missing: they are searched. */
  value?(name: string): string | undefined;
  /** Every directive with its value, aliases included, in a fixed order. */
  entries(): Iterable<readonly [name: string, value: string]>;
  /**
   * Sets all of them or none, in order. Names come as the client wrote them and match in any case. A name that comes
   * twice fails with `duplicate parameter`, an immutable one with `can't set immutable config`. `isLocal`: the client is on this machine.
   */
  set(
    pairs: readonly (readonly [name: string, value: string])[],
    isLocal?: boolean,
  ): ConfigSetOutcome;
  /** Rewrites the configuration file that the server was started with. `withDefaults` also writes directives that have their default. */
  rewrite(
    withDefaults?: boolean,
  ):
    | { readonly kind: 'ok' }
    | { readonly kind: 'noFile' }
    | { readonly kind: 'failed'; readonly reason: string };
}

/** One certificate, for INFO TLS. */
export interface CertificateFacts {
  /** Hex digits. */
  readonly serial: string;
  /** Unix time. */
  readonly expiresAtMs: number;
}

/** What INFO TLS prints. */
export interface TlsFacts {
  readonly server?: CertificateFacts;
  readonly client?: CertificateFacts;
  /** The one that expires first. */
  readonly authority?: CertificateFacts;
  /** The secret is `accepted` from other nodes, also `used` for this node's own links, or `required` of all links. */
  readonly secretMode: 'off' | 'accepted' | 'used' | 'required';
  /** How many secrets are valid. */
  readonly secrets: number;
  /** The addresses of the peers that have lately refused the secret. Missing if there are none. @internal */
  readonly refusedBy?: readonly string[];
}

/** The facts of the process that INFO prints. Sizes in bytes. */
export interface ServerFacts {
  /** Own version, e.g. `0.1.0`; `redis_version` is the version that it is compatible with. */
  readonly version: string;
  /** 40 hex characters, new at every start. */
  readonly runId: string;
  readonly processId: number;
  /** The operating system, e.g. `Linux 6.1.0 x86_64`. */
  readonly operatingSystem: string;
  readonly runtime: string;
  readonly architectureBits: number;
  readonly startedAtMs: number;
  readonly tcpPort: number;
  readonly tls?: TlsFacts;
  readonly executable: string;
  /** Empty where the server was started without one. */
  readonly configFile: string;
  /** `availability-zone`; '' or missing: none. */
  readonly availabilityZone?: string;
  readonly hasIoThreads?: boolean;
  readonly hz: number;
  readonly clientsMax: number;
  readonly clusterConnections: number;
  readonly memoryResident: number;
  readonly systemMemory: number;
  /** The heap of the runtime: what is in use, and what it holds. It is no part of `used_memory`. */
  readonly heapUsed: number;
  readonly heapHeld: number;
  /** The clock that times commands, for `monotonic_clock`. */
  readonly monotonicClock: string;
  readonly connectionsReceived: number;
  readonly connectionsRejected: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
  /** Reads from clients' sockets, and writes to them. */
  readonly reads: number;
  readonly writes: number;
  /** Those among them that I/O threads have done. */
  readonly threadedReads?: number;
  readonly threadedWrites?: number;
  /** How often the buffer for a client's replies became smaller or larger. */
  readonly replyBufferShrinks: number;
  readonly replyBufferExpands: number;
  /** Clients that were closed for `client-query-buffer-limit`, and for `client-output-buffer-limit`. */
  readonly inputLimitCloses?: number;
  readonly outputLimitCloses?: number;
  /** While a shutdown waits for replicas: how long it will wait at most. */
  readonly shutdownInMs?: number | undefined;
  readonly upkeep: UpkeepFacts;
  /** Over the last second or so. */
  readonly inputBytesPerSecond: number;
  readonly outputBytesPerSecond: number;
  readonly commandsPerSecond: number;
  readonly replicationInputBytesPerSecond: number;
  readonly replicationOutputBytesPerSecond: number;
  readonly cpuUserSeconds: number;
  readonly cpuSystemSeconds: number;
  readonly cpuUserSecondsMainThread: number;
  readonly cpuSystemSecondsMainThread: number;
  /** How long the event loop has not been waiting for events. */
  readonly activeSeconds?: number;
}

/** Statistics of the background work between commands. */
export interface UpkeepFacts {
  /** Time spent deleting expired keys, and how often a slice of it ended before all of them were deleted. */
  readonly expiryMs: number;
  readonly expirySlicesCut: number;
  /** Time spent on compaction, how many entries it has moved, and whether more are left. */
  readonly compactionMs: number;
  readonly compactedEntries: number;
  readonly isCompacting: boolean;
}

/** The options of SHUTDOWN. */
export interface ShutdownRequest {
  /** `default`: as the configuration says. */
  readonly save: 'default' | 'save' | 'nosave';
  readonly now: boolean;
  readonly force: boolean;
  /** Refuse to end while this node has slots, unless `force`. */
  readonly safe?: boolean;
  /** First let a replica take this primary's place. */
  readonly failover?: boolean;
}

/** A command has thrown an error that is a bug of this server. */
export interface CommandFailure {
  /** Its full name, such as `client|list`. */
  readonly command: string;
  readonly session: Session;
  readonly error: unknown;
  /**
   * False: nothing has changed, the client gets an error and the server continues. True: data may be half changed; the
   * processor throws an error whose `code` is `ASSERTION`, and the process must exit.
   */
  readonly isFatal: boolean;
}

/** What commands need of the process: statistics for INFO, and shutdown. */
export interface ServerPort {
  /** Read when INFO asks: may cost a system call or two. */
  facts(): ServerFacts;
  /** Whether a load balancer should send clients here. Missing: INFO SLOTMESH does not say. */
  isReady?(): boolean;
  /** Starts a shutdown after this batch; no reply is sent. Returns false if it fails at once, and calls `failed` if it fails later or is aborted. */
  shutdown(request: ShutdownRequest, failed?: () => void): boolean;
  /** Aborts a pending shutdown. Returns false if there was none. */
  abortShutdown(): boolean;
  /** A command has ended with an exception, which is a bug: to be logged. */
  commandThrew(failure: CommandFailure): void;
  /** A client has sent `POST` or `Host:`: a web page is trying to run commands. Its connection is closed. */
  httpRequest(session: Session): void;
  /** The last command of a replica has a reply, which must not get into its stream. Its connection is closed. */
  replicaReplied?(session: Session): void;
  /** CONFIG RESETSTAT: resets the server's own counters. */
  resetStats(): void;
  /** MEMORY MALLOC-STATS: the runtime's report on its heap. */
  allocatorReport(): string;
  /** The bytes of the heap that count against its limit, with garbage. Called often while a script runs. Default: `heapUsed` of {@link facts}. */
  heapBytes?(): number;
  /** Forces a garbage collection: for MEMORY PURGE, and before a script is refused memory. */
  purgeMemory(): void;
  /** Runs a task in a later turn, after pending input has been read. A slow script resumes this way. */
  later(task: () => void): void;
  /** The next tick of the processor is due within this time. @internal */
  beatMs?(): number;
  /** @internal */
  readonly slowScripts?: SlowScriptPort;
  /** A script has called `redis.log`. The text has a character per byte. */
  scriptLogged(level: 'debug' | 'verbose' | 'notice' | 'warning', text: string): void;
  /** A client is being closed because of `maxmemory-clients`; `client` is its line of CLIENT LIST. Null: none is left. */
  clientEvicted(client: string | null): void;
}

/** The hooks of DEBUG, which the test suites of Redis and Valkey use. */
export interface DebugPort {
  /** `enable-debug-command`. */
  readonly allowed: 'yes' | 'no' | 'local';
  /** Blocks the whole process for the given time. */
  sleep(seconds: number): void;
  /** Writes the text to the log as a warning. */
  log(text: string): void;
  /** Stops or resumes the periodic work: timeouts, expiry, and the timers of replication and of the cluster. */
  pauseTimers?(isPaused: boolean): void;
  /**
   * Ends the server, and starts it again `delayMs` later. An orderly restart rewrites the configuration file and shuts down; the
   * other kind saves nothing. Calls `failed`, immediately or later, if the server keeps running.
   */
  restart?(isOrderly: boolean, delayMs: number, failed: () => void): void;
}
