// The commands' interface to the append-only file. The server implements it; tests fake it.
//
// The server calls the processor in return:
//   processor.stateChanged();   // isOn, feed.isActive, holdsReads or failure has changed
//   processor.fileSynced();     // syncedPosition has grown, or isOn has changed
//   processor.openReplay();     // to execute the commands of a file
//   processor.pauseWrites('disk'); processor.resumeWrites('disk');

import type { InfoField } from '@slotmesh/metrics';
import type { ReplicationFeed } from './replication-port.ts';

/** What INFO prints about the append-only file. Times in seconds, -1 = there was none. */
export interface AppendOnlyFacts {
  readonly isRewriting: boolean;
  /** A rewrite starts as soon as it can. */
  readonly isRewriteScheduled: boolean;
  readonly lastRewriteTookS: number;
  /** How long the running rewrite has taken. */
  readonly currentRewriteS: number;
  /** The size of the base that is being written. @internal */
  readonly rewrittenBytes?: number;
  readonly lastRewriteOk: boolean;
  /** Rewrites that have started. */
  readonly rewrites: number;
  readonly consecutiveRewriteFailures: number;
  /** Of the base and the incremental files together. */
  readonly sizeBytes: number;
  /** The size after the last rewrite or load, from which growth is measured. */
  readonly baseSizeBytes: number;
  /** Bytes that were fed and are not written yet. */
  readonly waitingBytes: number;
  /** The memory of the buffers. */
  readonly bufferBytes: number;
  readonly pendingFsyncs: number;
  /** How often writes had to wait for a slow fsync. */
  readonly delayedFsyncs: number;
  /** Commands that failed during the last load. */
  readonly failedInLoad: number;
}

/** What commands need of the append-only file. A position counts what was fed; its unit is the server's choice. */
export interface AppendOnlyPort {
  /** `appendonly yes`. */
  readonly isOn: boolean;
  /**
   * Gets every change of the data, also on a replica. The server writes SELECT itself. A MULTI stays open over several turns only while
   * `processor.isBusy`. A feed that becomes inactive between MULTI and EXEC gets no EXEC.
   */
  readonly feed: ReplicationFeed;
  /** Grows with each command that is fed. It never decreases, not even when the file is rewritten or turned off. */
  readonly position: number;
  /** A restart would find everything up to this position. Negative while the file is on and its first base is not complete. */
  readonly syncedPosition: number;
  /** `appendfsync always`: `Session.awaitedPosition` also covers the writes that a read may have seen. */
  readonly holdsReads: boolean;
  /** Why the file cannot be written, or null. Writes are refused with MISCONF and this text. */
  readonly failure: string | null;
  /** BGREWRITEAOF. The snapshot opens at the end of the turn, so a transaction may call this. */
  rewrite(): 'started' | 'scheduled' | 'inProgress' | 'failed';
  /** DEBUG LOADAOF: replaces the data by those of the files. Calls `done` once, immediately or later. The client blocks until then. */
  reload(done: (error: string | null) => void): void;
  /** DEBUG AOF-FLUSH-SLEEP: each write to the file begins this much later, as on a slow disk. */
  delayWrites?(ms: number): void;
  facts(): AppendOnlyFacts;
  /** @internal */
  readonly history?: HistoryPort;
}

/** The present and the replaced files of the append-only file, for `slotmesh rewind`. @internal */
export interface HistoryPort {
  /** JSON: see docs/internals/rewind.md. */
  describe(): string;
  /** `done` gets some bytes from `offset` on, none at the end, or an error. */
  read(name: string, offset: number, done: (result: Uint8Array | string) => void): void;
  fields(): InfoField[];
}

/** The facts of a server without the port. */
export const NO_APPEND_ONLY_FACTS: AppendOnlyFacts = {
  isRewriting: false,
  isRewriteScheduled: false,
  lastRewriteTookS: -1,
  currentRewriteS: -1,
  lastRewriteOk: true,
  rewrites: 0,
  consecutiveRewriteFailures: 0,
  sizeBytes: 0,
  baseSizeBytes: 0,
  waitingBytes: 0,
  bufferBytes: 0,
  pendingFsyncs: 0,
  delayedFsyncs: 0,
  failedInLoad: 0,
};
