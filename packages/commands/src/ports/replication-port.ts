// The commands' interface to replication: the feed of changes, the state for INFO, and role changes. The server implements
// it around the machine of the replication package; tests fake it.
//
// The server calls the processor in return:
//   processor.executeFromPrimary(session, args);   // one command of the primary's stream, on the session of that link
//   processor.stateChanged();                      // role, link, good replicas or loading are not what they were
//   processor.replicasAcknowledged();              // a replica has acknowledged more of the stream
//   processor.pauseWrites('failover', untilMs); processor.resumeWrites('failover');
//
// PSYNC or SYNC turns a connection into a replica's: the port sets `session.isReplica`. From then on the port writes to it,
// by `session.reply.raw(bytes); session.transport.wake()`, behind any bytes that are in `reply` already. The port also
// enforces its output limit.

import type { Arguments } from '@slotmesh/resp';
import type { Session } from '../sessions/session.ts';

/** The replication stream, to which changes are appended. */
export interface ReplicationFeed {
  /**
   * This node is a primary with a backlog, so a replica reads the stream or may reconnect for it. It is a plain field
   * because every command checks it. It may change at any time.
   */
  readonly isActive: boolean;
  /**
   * Appends one command for `database`; -1 means any (MULTI, EXEC). A SELECT is inserted if the database changes. The
   * arguments are valid only during the call. A MULTI and its EXEC are appended in the same turn.
   */
  command(database: number, args: Arguments): void;
}

/** A replica as INFO and ROLE list it. */
export interface ReplicaFacts {
  /** The announced address, or else that of the connection. */
  readonly address: string;
  readonly port: number;
  readonly state: 'wait_bgsave' | 'send_bulk' | 'online';
  /** The offset that it has acknowledged. */
  readonly offset: number;
  /** Seconds since its last acknowledgement; 0 if it sends none. */
  readonly lagS: number;
}

/** The link to the primary, as INFO and ROLE print it. */
export interface PrimaryLinkFacts {
  readonly host: string;
  readonly port: number;
  /** `connect`: waiting to connect. `handshake`: before PSYNC is answered. `sync`: receiving a snapshot. */
  readonly state: 'connect' | 'connecting' | 'handshake' | 'sync' | 'connected';
  /** Seconds since the last input; -1 if the link is down. */
  readonly lastIoSecondsAgo: number;
  /** Bytes of the stream that were received, and those of them that were executed. */
  readonly readOffset: number;
  readonly offset: number;
  /** While data are being received. `totalBytes` is 0 where the primary does not say. */
  readonly sync: {
    readonly totalBytes: number;
    readonly readBytes: number;
    readonly lastIoSecondsAgo: number;
  } | null;
  /** Seconds since the link broke; -1 if it was never up. Meaningless while it is up. */
  readonly downSinceS: number;
  /** While the replica cannot apply what the primary sends: why, how often in a row, and when it tries again. */
  readonly stall?: {
    readonly reason: string;
    readonly count: number;
    readonly retryInS: number;
  } | null;
}

/** The state of replication, as INFO and ROLE print it. */
export interface ReplicationFacts {
  /** Null at a primary. */
  readonly primaryLink: PrimaryLinkFacts | null;
  readonly replicas: readonly ReplicaFacts[];
  /** 40 hex characters each; the second is that of the history before the last change of role, or zeros. */
  readonly id: string;
  readonly secondId: string;
  /** The offset of the end of the stream. */
  readonly offset: number;
  /** The offset up to which {@link secondId} is valid; -1 without one. */
  readonly secondOffset: number;
  readonly backlog: {
    readonly isActive: boolean;
    readonly sizeBytes: number;
    readonly firstByteOffset: number;
    readonly lengthBytes: number;
  };
  /** The part of the backlog's length that is in files, and not in memory. */
  readonly storedBytes?: number;
  /** A snapshot for replicas is being made. */
  readonly isMakingSnapshot?: boolean;
  /** For INFO stats. */
  readonly fullSyncs: number;
  readonly partialSyncs: number;
  readonly refusedPartialSyncs: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
}

/** How far FAILOVER is, in the words of INFO. */
export type FailoverState = 'no-failover' | 'waiting-for-sync' | 'failover-in-progress';

/** The options of FAILOVER. */
export interface FailoverRequest {
  /** Null: the first replica that catches up. */
  readonly target: { readonly host: string; readonly port: number } | null;
  /** How long to wait for the replica to catch up; may be infinite. */
  readonly timeoutMs: number;
  /** After the timeout the target takes over although it lacks writes. */
  readonly isForced: boolean;
}

/** FAILOVER of a primary outside of a cluster. */
export interface FailoverPort {
  /** After a change to or from `failover-in-progress`, `processor.stateChanged()` is called. */
  readonly state: FailoverState;
  /** Only at a primary that has replicas and no failover. Returns why the target is unfit, or null. */
  start(request: FailoverRequest): string | null;
  /** Only during a failover. The reason is for the log. */
  abort(reason: string): void;
}

/** What commands need of replication. */
export interface ReplicationPort {
  readonly feed: ReplicationFeed;
  /** Missing: there is no FAILOVER. */
  readonly failover?: FailoverPort;

  // ---- state; after a change of any of these `processor.stateChanged()` is called --------------------------

  readonly role: 'primary' | 'replica';
  /** At a replica: the link is up and the data are those of the primary. */
  readonly isLinkUp: boolean;
  /** At a replica: the data have a part of a transaction, so clients must not see them. */
  readonly isTorn?: boolean;
  /** Online replicas that have acknowledged something within `min-replicas-max-lag`. */
  readonly goodReplicaCount: number;
  /** The size of all SELECTs that this node has put into its stream. */
  readonly selectBytes?: number;

  // ---- questions -------------------------------------------------------------------------------------------------

  /** How many replicas follow CLUSTER SETSLOT in the stream; 0 if there is one that does not. */
  readonly slotFollowerCount: number;
  /** Whether a replica does not follow the commands about slots. */
  readonly hasOlderReplica?: boolean;
  /** The position of the data as one word, by which tools compare copies. @internal */
  readonly positionText?: string;
  /** The primary that writes this history is running, so a reset of this replica loses nothing. @internal */
  releaseHistory?(id: string): void;
  /** The offset after the last appended command, which WAIT waits for. */
  readonly offset: number;
  /** How many online replicas have acknowledged the offset. Offset 0 counts all that are online. */
  replicasAt(offset: number): number;
  /** How many online replicas have the offset on the disk, in their append-only files. */
  replicasSyncedAt?(offset: number): number;
  facts(): ReplicationFacts;

  // ---- orders ----------------------------------------------------------------------------------------------------

  /** Sends REPLCONF GETACK to all replicas soon, because a client waits for their offsets. `isForWrite`: with durable writes, only the offset on their disks counts. */
  requestAcks(isForWrite?: boolean): void;
  /** REPLICAOF. The role changes within the call. Returns `already` if that is the current primary. */
  follow(host: string, port: number): 'started' | 'already';
  /** REPLICAOF NO ONE. */
  followNobody(): void;
  /** DEBUG CHANGE-REPL-ID. */
  changeId(): void;

  // ---- connections of replicas -----------------------------------------------------------------------------------

  /**
   * Handles REPLCONF, PSYNC or SYNC of a client. The port writes the reply, now or later. After PSYNC and SYNC it owns the
   * connection.
   */
  replicaCommand(session: Session, args: Arguments): void;
  /** The primary has sent REPLCONF GETACK. */
  acknowledge(): void;
  /** A session has closed that may have sent one of these commands. */
  replicaLeft(session: Session): void;

  /**
   * A command of the primary's stream has failed; null if this server does not have it. The port must end the stream, and must not
   * acknowledge the command or its transaction.
   */
  streamFailed(command: string | null, error: string): void;
  /** Follows {@link streamFailed} if the command, or its transaction, has changed data before it failed. */
  streamTorn?(): void;
  /**
   * To be called before a write of an extension's value. Returns its error reply if a replica would lose it. `isPatch`: replicas get its
   * bytes, not a command or a payload. @internal
   */
  admitExtension?(extension: string, isPatch: boolean): string | null;
  /** Whether replicas may get a command that needs this feature of an extension. @internal */
  admitFeature?(name: string): boolean;
}

/** The state of a server without replication. */
export const NO_REPLICATION_FACTS: ReplicationFacts = {
  primaryLink: null,
  replicas: [],
  id: '0'.repeat(40),
  secondId: '0'.repeat(40),
  offset: 0,
  secondOffset: -1,
  backlog: { isActive: false, sizeBytes: 0, firstByteOffset: 0, lengthBytes: 0 },
  fullSyncs: 0,
  partialSyncs: 0,
  refusedPartialSyncs: 0,
  inputBytes: 0,
  outputBytes: 0,
};
