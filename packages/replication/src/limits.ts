// Limits on the memory that peers can make this node use, and times and sizes that are not configurable.

import type { ReplicationOptions } from './contract.ts';

/** The defaults of Redis 7.0. The caller sets the announced port. */
export const DEFAULT_REPLICATION_OPTIONS: ReplicationOptions = {
  backlogBytes: 1024 * 1024,
  backlogTtlMs: 3_600_000,
  timeoutMs: 60_000,
  pingPeriodMs: 10_000,
  disklessSync: true,
  disklessSyncDelayMs: 5000,
  disklessSyncReplicasMax: 0,
  disklessLoad: false,
  outputHardBytesMax: 256 * 1024 * 1024,
  outputSoftBytesMax: 64 * 1024 * 1024,
  outputSoftMs: 60_000,
  goodReplicaLagMs: 10_000,
  reconnectMs: 1000,
  user: null,
  password: null,
  announcePort: 6379,
  announceHost: null,
  announceNodeId: null,
};

/** Replicas and clients that have sent REPLCONF, together; further ones are refused. */
export const CLIENTS_MAX = 4096;

/** The longest host that a replica may announce, as in Redis. */
export const ANNOUNCED_HOST_BYTES_MAX = 255;

/** The longest line of a primary's replies; the real server reads 1 KiB at most. */
export const REPLY_LINE_BYTES_MAX = 1024;

/**
 * Bytes in flight to one replica. The rest waits in the log, which all replicas share, instead of in each socket's buffer.
 */
export const SEND_WINDOW_BYTES: number = 1024 * 1024;

/** The most bytes of one `send` effect of the stream. */
export const SEND_BYTES_MAX: number = 256 * 1024;

/** Bytes of the stream that may arrive while a snapshot is loaded, although the link should not be read then. */
export const LOADING_BYTES_MAX: number = 64 * 1024 * 1024;

/** Bytes of the stream that were handed out and not applied yet: a command and a transaction have to fit. */
export const UNAPPLIED_BYTES_MAX: number = 2 * 1024 * 1024 * 1024;

/** The longest wait of a stalled replica before its next attempt. */
export const RETRY_MS_MAX = 60_000;

/** The first block of the log, so that idle nodes cost little, and the size that blocks grow to. */
export const BLOCK_BYTES_MIN = 1024;
export const BLOCK_BYTES_MAX: number = 64 * 1024;

/** The interval of keepalive newlines and of acks. */
export const KEEP_ALIVE_MS = 1000;

/** The mark at the end of a streamed snapshot, and a replication id. */
export const ID_LENGTH = 40;
