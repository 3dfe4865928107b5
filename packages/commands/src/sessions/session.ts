// What the server knows of one client. Pure state: the host owns the connection, makes a Session when a client connects,
// hands it to the `CommandProcessor` with each command and sends what gathers in `reply`.

import type { User } from '@slotmesh/acl';
import type { Command } from '@slotmesh/command-table';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { ReplyWriter } from '@slotmesh/resp';
import type { KeptArguments } from '../bytes/kept-arguments.ts';
import { type NameKind, noNames, type OwnNames } from '../names/own-names.ts';
import type { ReceiptState } from './receipt-state.ts';
import type { TrackingState } from './tracking-state.ts';
import type { Transaction, Watch } from './transaction.ts';

/** The kinds of definitions that a cluster can keep equal. */
export type DefinitionKind = 'users' | 'functions';

/** What a session asks of the connection that carries it. Implemented by the host. */
export interface SessionTransport {
  /**
   * Something is written into this session's `reply` that does not answer its own input, such as a published message: have
   * it sent at the end of the turn.
   */
  wake(): void;
  /** As {@link wake}, but now, and not at the end of the turn. */
  flush(): void;
  /** Closes the connection at once, without sending what `reply` still holds (CLIENT KILL). */
  close(): void;
  /**
   * The client was waiting (`session.isWaiting`) and waits no more. When the turn is over, because another client's command may be
   * running now, execute what the client has sent meanwhile: call `CommandProcessor.readBatch` until it returns false, also
   * if the decoder holds nothing. The first batches are commands that were decoded before the client began to wait.
   * Without this method, the processor executes them itself, at its next `execute` or `tick`.
   */
  resume?(): void;
  /** The client acts as a replica, or as the source of a migration. Returns the error to answer if this connection may not. */
  actAsNode?(): string | null;
  /** Whether the connection itself proves that the client is a node of this cluster. @internal */
  isOfNode?(): boolean;
  /** @deprecated Never called: the host goes on reading from a client that waits. Implement `resume`. */
  setReading?(on: boolean): void;
  /** Bytes received and not yet executed. */
  readonly inputBytes: number;
  /** Bytes of replies taken from the writer and not yet accepted by the socket. */
  readonly outputBytes: number;
  /** Bytes read from the connection since it was opened, and bytes written to it. */
  readonly receivedBytes?: number;
  readonly sentBytes?: number;
  /** The socket's file descriptor, or -1 where the platform does not tell. */
  readonly descriptor: number;
}

/** What is known of a client when it connects. */
export interface SessionOptions {
  /** Unique and increasing over the life of the server; the first client is 1 or greater. */
  readonly id: number;
  /** The client's end, `host:port` (IPv6 in brackets), or `path:0` on a unix socket. */
  readonly address: string;
  /** The server's end, in the same form. */
  readonly localAddress: string;
  /** From this machine: a loopback address or a unix socket (`enable-debug-command local` asks). */
  readonly isLocal: boolean;
  readonly isUnixSocket: boolean;
  /** The connection is TLS: redirections then name TLS ports. */
  readonly isTls: boolean;
  /** Wall clock, Unix milliseconds. */
  readonly nowMs: number;
  /** False where the default user has a password: only HELLO, AUTH and QUIT and the like run until it is given. */
  readonly authenticated: boolean;
  readonly reply: ReplyWriter;
  readonly transport: SessionTransport;
  /** The link to this node's primary: its commands come by `CommandProcessor.executeFromPrimary`. */
  readonly isPrimaryLink?: boolean;
}

const RULES: OptionRules<SessionOptions> = {
  id: option.number,
  nowMs: option.number,
  address: option.text,
  localAddress: option.text,
  isLocal: option.flag,
  isUnixSocket: option.flag,
  isTls: option.flag,
  authenticated: option.flag,
  isPrimaryLink: option.flag,
  reply: option.object,
  transport: option.object,
};

/** CLIENT REPLY: `skipNext` turns into `skip` for the command that follows, which then turns it `on`. */
export type ReplyMode = 'on' | 'off' | 'skipNext' | 'skip';

/** Why replies have to wait until the cluster's table is on the disk: they show it, or they acknowledge a change of it. */
export type AwaitedSave = 'nothing' | 'shown' | 'changed';

/** What a client waits for. */
export interface Wait {
  readonly kind: 'pause' | 'transit' | 'transfer' | 'save' | 'replicas' | 'keys' | 'script';
  /** Wall clock, Unix milliseconds; infinite where the client waits for ever. */
  readonly deadlineMs: number;
  /** Writes the reply of a wait that was in vain: its time is over, or CLIENT UNBLOCK ends it. */
  giveUp(reply: ReplyWriter): void;
}

/** A command that has blocked its client. The statistics count it when it is answered. */
export interface BlockedCall {
  readonly command: Command;
  readonly args: KeptArguments;
  /** How long it has run before it blocked; negative if it was not timed. */
  readonly tookUs: number;
  /** Adds the call to the statistics of its slot. */
  readonly countInSlot: (() => void) | undefined;
}

/** Reads and replaces the keys that a client watches. */
interface WatchList {
  listOf(session: Session): Watch[];
  replace(session: Session, watches: readonly Watch[]): void;
}

/** One client. Commands change the writable fields; the host only reads them, except where a field says otherwise. */
export class Session {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly isLocal: boolean;
  readonly isUnixSocket: boolean;
  readonly isTls: boolean;
  readonly createdAtMs: number;
  readonly transport: SessionTransport;
  /** Replies gather here; the host takes them after each batch of commands. `reply.protocol` is the session's protocol. */
  readonly reply: ReplyWriter;

  /** Wall clock at the last command. */
  lastCommandAtMs: number;
  /** The last command's name as CLIENT LIST prints it, `client|list` or `NULL`. */
  lastCommand = 'NULL';
  /** CLIENT SETNAME: printable ASCII without spaces; empty = none. */
  name = '';
  libraryName = '';
  libraryVersion = '';
  authenticated: boolean;
  /** The name of its user, a character per byte. Changed by access.ts only, like {@link rights}. */
  user = 'default';
  /** It has proven to be a node of this cluster, so no user limits it. @internal */
  isProvenNode = false;
  /** Its user; null if that may do everything. */
  rights: User | null = null;
  database = 0;
  /** READONLY was sent: a replica may serve this client's reads. */
  readonly = false;
  /** CLIENT CAPA REDIRECT: a replica outside of a cluster sends this client to its primary. */
  followsRedirects = false;
  /** It has sent a command that only clients of a cluster send. @internal */
  knowsCluster = false;
  /** CLIENT IMPORT-SOURCE: in `import-mode` this client sees expired keys, and decides when they are deleted. */
  isImportSource = false;
  /** A primary's link whose commands have first run on slotmesh. @internal */
  isFromSlotmesh = false;
  /** Commands that have finished, with those of transactions and scripts. */
  commandCount = 0;
  /** ASKING was sent: holds for the next command. */
  asking = false;
  replyMode: ReplyMode = 'on';
  noEvict = false;
  /** The client's memory as it was last counted for `maxmemory-clients`. Changed by client-eviction.ts only. */
  countedBytes = 0;
  /** The same for `maxmemory`. Changed by memory-meter.ts only. */
  measuredBytes = 0;
  /** What the client holds of the memory budget, beside its {@link names}. Changed by client-budget.ts only. */
  heldBytes = 0;
  noTouch = false;
  /** It gets Upstash's variants of commands. @internal */
  isUpstash = false;
  /** Set by QUIT, by CLIENT KILL of the client itself, and by the host: send `reply`, then close; execute nothing more. */
  closeAfterReply = false;
  /** Set when the transport was told to close: later input is not executed. */
  closed = false;

  // What the replies wait for: one position in each source. The sources are nodes.conf, the append-only file, the members of a shard
  // with durable writes, and the definitions that the cluster keeps equal.

  /**
   * Set by commands whose reply acknowledges or shows something that has to be on the disk first, such as the cluster's
   * table. The host then saves before it sends what is in `reply`, and clears this field.
   */
  awaitsSave: AwaitedSave = 'nothing';
  /**
   * The position in the append-only file that the replies written so far depend on: that of the client's last write. While the port
   * holds reads, it also covers the writes that the client may have seen. It only grows.
   */
  awaitedPosition = 0;
  /**
   * Set by commands whose reply lets another node delete its keys. The host then syncs the file up to {@link awaitedPosition} before it
   * sends what is in `reply`, whatever `appendfsync` says, and clears this field.
   */
  awaitsSync = false;
  /** With durable writes: the replication offset that the shard's members must have before `reply` is sent. The host clears it to 0. */
  awaitedOffset = 0;
  /** The same for reads: the offset that the members must have applied, unless the leader has a lease. @internal */
  awaitedMark = 0;
  /** Set by commands that change users or libraries which the cluster keeps equal. The host holds the reply, and clears this field. */
  awaitedDefinitions: Set<DefinitionKind> | null = null;

  /** Between MULTI and EXEC; else null. */
  transaction: Transaction | null = null;
  /** Set by the registry of watched keys, for {@link watches}. */
  watchList: WatchList | null = null;
  /** A watched key has changed: EXEC will do nothing. */
  watchBroken = false;
  /** CLIENT TRACKING is on. Changed by the registry of tracking clients only. */
  tracking: TrackingState | null = null;

  /** Set if a proxy has asked for receipts on this connection. @internal */
  receipts: ReceiptState | null = null;

  readonly isPrimaryLink: boolean;
  /** The connection of a replica of this node: PSYNC or SYNC was sent. */
  isReplica = false;
  /** The connection of an atomic migration of slots to this node, or from it. */
  migrationLink: 'import' | 'export' | null = null;
  /** How far the replication stream went after the last command of this client: what WAIT waits for. */
  replicationOffset = 0;

  /** The client whose script runs its commands in this session; null: the session is that of a client. */
  caller: Session | null = null;

  /** MONITOR was sent. Changed by the registry of monitors only. */
  isMonitor = false;
  /** Null while the client is ready. Changed by the registry of waiting clients only. */
  waitsFor: Wait | null = null;
  /** The command that waits for keys or replicas, if any. */
  blockedCall: BlockedCall | null = null;
  /** The client has stopped waiting, and `CommandProcessor.readBatch` has not gone on with it yet. */
  isUnblocked = false;
  /** Commands that were decoded and have not run, because the client began to wait. They run first when it is ready again. */
  kept: KeptArguments[] = [];

  /** Its subscriptions, and the keys that it watches, tracks or waits for. */
  readonly names: Readonly<Record<NameKind, OwnNames>> = noNames();
  /** Channels, patterns and shard channels together. Changed by the PubSub registry only. */
  subscriptionCount = 0;

  constructor(given: SessionOptions) {
    const options = readOptions(RULES, given);
    this.id = options.id;
    this.address = options.address;
    this.localAddress = options.localAddress;
    this.isLocal = options.isLocal;
    this.isUnixSocket = options.isUnixSocket;
    this.isTls = options.isTls;
    this.createdAtMs = options.nowMs;
    this.lastCommandAtMs = options.nowMs;
    this.authenticated = options.authenticated;
    this.reply = options.reply;
    this.transport = options.transport;
    this.isPrimaryLink = options.isPrimaryLink ?? false;
  }

  /** The client is paused or blocked: nothing that it sends is executed yet. */
  get isWaiting(): boolean {
    return this.waitsFor !== null;
  }

  /** A copy of its subscriptions, a character per byte. So are {@link patterns} and {@link shardChannels}. */
  get channels(): Set<string> {
    return new Set(this.names.channels.texts());
  }

  get patterns(): Set<string> {
    return new Set(this.names.patterns.texts());
  }

  get shardChannels(): Set<string> {
    return new Set(this.names.shardChannels.texts());
  }

  /** A copy of the keys that WATCH named. */
  get watches(): Watch[] {
    return this.watchList?.listOf(this) ?? [];
  }

  set watches(watches: Watch[]) {
    this.watchList?.replace(this, watches);
  }
}
