// Hot path (per write command and per turn). Appends to one incremental file: inline while the disk is idle and quick, otherwise off
// the event loop. One write and one fsync are in flight at most; what arrives meanwhile goes with the next one (group commit).
//
// Bytes stay in memory until they are synced. After a failed fsync the kernel may have dropped them, and a second fsync would
// succeed without them. So after any failure all unsynced bytes are written again, to the same place.

import type { AofHistory, AofWriter, SealFacts } from '@slotmesh/aof';
import type { Arguments } from '@slotmesh/resp';
import type { AppendFile, FileDone, FileFailure, HostTime } from '../../runtime/host.ts';
import { INLINE_BYTES_MAX, InlineWrites } from './inline-writes.ts';

const RETRY_MS = 1000;
/** An idle file follows the replication offset at most this often. */
const HISTORY_INTERVAL_MS = 1000;

/** Bytes that are not synced yet. */
interface Piece {
  readonly bytes: Uint8Array;
  /** Where they belong in the file. */
  readonly at: number;
  readonly endsBatch: boolean;
  /** What the file has once they are in it: commands up to this position. */
  readonly position: number;
  /** When their first command was added; infinite without commands. */
  readonly sinceMs: number;
}

/**
 * Makes one piece of the last two, if they are adjacent in memory. Thousands of pieces that live until the next fsync would make each
 * garbage collection take milliseconds.
 */
function joinLast(pieces: Piece[]): boolean {
  const { length } = pieces;
  if (length < 2) return false;
  const first = pieces[length - 2];
  const { bytes, endsBatch, position, sinceMs } = pieces[length - 1];
  const { buffer, byteOffset, length: firstLength } = first.bytes;
  if (bytes.byteOffset !== byteOffset + firstLength || bytes.buffer !== buffer) return false;
  pieces.pop();
  pieces[length - 2] = {
    bytes: new Uint8Array(buffer, byteOffset, firstLength + bytes.length),
    at: first.at,
    endsBatch,
    position,
    sinceMs: Math.min(first.sinceMs, sinceMs),
  };
  return true;
}

export interface AppenderOwner {
  readonly time: HostTime;
  /** The least time between the starts of two fsyncs. */
  readonly syncIntervalMs: number;
  /** Under every policy, an fsync starts when this much is unsynced. */
  readonly syncBytes: number;
  /** DEBUG AOF-FLUSH-SLEEP. */
  readonly writeDelayMs: number;
  /** The replication history of the data as they are now. */
  history(): AofHistory | null;
  /** See `OwnPosition.lastChange`. */
  lastChange?(): number;
  /** Has the present file flushed at the end of this turn. */
  schedule(): void;
  /** A write or an fsync has ended. */
  progressed(appender: Appender): void;
  failed(failure: FileFailure): void;
}

export interface AppenderStart {
  readonly file: AppendFile;
  readonly writer: AofWriter;
  /** The end of the file as it was loaded, which may not be on the disk. It is written again. */
  readonly tail?: readonly Uint8Array[];
  /** What the file's seals report as synced. A long tail is cut at any byte, so it begins later. */
  readonly reportedBytes?: number | undefined;
  /** The size of the file that this one continues. */
  readonly previousBytes?: number | undefined;
}

export class Appender {
  /** The manifest names the file, so a restart would load it. */
  isListed = false;
  /** The next file has recorded the size of this one, so it must not grow. */
  isContinued = false;
  /** The last command that is written, and the last one that is synced. Positions continue those of earlier files. */
  writtenPosition: number;
  syncedPosition: number;
  isSyncing = false;
  failure: FileFailure | null = null;
  readonly #owner: AppenderOwner;
  readonly #file: AppendFile;
  readonly #writer: AofWriter;
  /** Null if the host cannot write inline. */
  readonly #inline: InlineWrites | null;
  readonly #firstPosition: number;
  readonly #pieces: Piece[] = [];
  /** How many of the pieces are written. */
  #writtenCount = 0;
  #isWriting = false;
  #isRetired = false;
  #isDestroyed = false;
  #syncedBytes: number;
  /** What seals report as synced: whole batches only. A crash may still tear the rest of a batch, which must not look like damage. */
  #reportedBytes: number;
  #syncStartedMs: number;
  /** After a failure: when to begin again. Null while the disk is being used. */
  #retryAtMs: number | null = null;
  #unsealedSinceMs = Number.POSITIVE_INFINITY;
  /** The last seal, and whether a later one has to report that its commands were synced. */
  #sealedHistory: AofHistory | null = null;
  #sealedMs = 0;
  #needsWitness = false;
  #awaitedSync: { readonly bytes: number; readonly done: FileDone } | null = null;
  #whenClosed: (() => void) | null = null;

  constructor(owner: AppenderOwner, position: number, start: AppenderStart) {
    const { file, writer, tail = [], reportedBytes, previousBytes } = start;
    this.#owner = owner;
    this.#file = file;
    this.#writer = writer;
    this.#inline = file.writeInline === undefined ? null : new InlineWrites(owner.time);
    this.#firstPosition = position;
    this.writtenPosition = position;
    this.syncedPosition = position;
    this.#syncStartedMs = owner.time.monotonicMs();
    this.#syncedBytes = tail.reduce((at, { length }) => at - length, writer.position);
    this.#reportedBytes = reportedBytes ?? this.#syncedBytes;
    this.#queue(tail, this.#syncedBytes, position, Number.POSITIVE_INFINITY);
    const isNew = writer.position === 0;
    if (isNew) writer.timestamp(owner.time.wallMs());
    this.#seal({ mark: 'open', previousBytes });
    // An opening seal covers nothing, so the line of the history needs another one. A loaded file has its line already, and must get
    // nothing more before its opening seal is synced: a longer torn end would look like damage.
    const lastChange = isNew ? (owner.lastChange?.() ?? -1) : -1;
    if (lastChange >= 0) writer.unchangedSince(lastChange);
    if (isNew && (this.#sealedHistory?.line || lastChange >= 0))
      this.#seal({}, this.#sealedHistory);
    this.#needsWitness = true;
  }

  /** The size of the file when all sealed bytes are written. */
  get sizeBytes(): number {
    return this.#writer.position;
  }

  /** Bytes that are kept in memory. */
  get unsyncedBytes(): number {
    return this.#writer.unsealedBytes + this.#writer.position - this.#syncedBytes;
  }

  get unwrittenBytes(): number {
    const { unsealedBytes, position } = this.#writer;
    return unsealedBytes + position - (this.#pieces[this.#writtenCount]?.at ?? position);
  }

  /** When the oldest command that is not synced was added; infinite if there is none. */
  get unsyncedSinceMs(): number {
    return this.#pieces.find(({ sinceMs }) => sinceMs < Infinity)?.sinceMs ?? this.#unsealedSinceMs;
  }

  /** `timeMs` is for a `#TS:` line; null = none. `offset`: see `AofWriter.commandAt`. */
  command(database: number, args: Arguments, timeMs: number | null, offset = -1): void {
    if (this.#unsealedSinceMs === Infinity) this.#unsealedSinceMs = this.#owner.time.monotonicMs();
    if (timeMs !== null) this.#writer.timestamp(timeMs);
    this.#writer.commandAt(database, args, offset);
  }

  /** There are commands, and they can be written inline as soon as no fsync runs: the kernel may block a write during one. */
  get prefersInline(): boolean {
    if (this.#inline === null || this.#isRetired || !this.#writer.hasCommands) return false;
    if (this.#writtenCount < this.#pieces.length || this.failure !== null) return false;
    if (this.#writer.unsealedBytes > INLINE_BYTES_MAX || this.#owner.writeDelayMs > 0) return false;
    return this.#inline.areAllowed;
  }

  /** Like {@link flush}, but writes the commands before it returns if it can. */
  flushInline(): void {
    const pieces = this.#pieces;
    if (!this.isSyncing && this.prefersInline) {
      this.#seal({});
      while (this.#writtenCount < pieces.length) {
        const piece = pieces[this.#writtenCount];
        if (!this.#file.writeInline?.(piece.at, piece.bytes)) break;
        this.#written(piece);
      }
      if (this.#writtenCount === pieces.length && joinLast(pieces)) this.#writtenCount--;
      this.#inline?.ended(this.#sealedMs, true);
    }
    this.flush();
    this.#owner.progressed(this);
  }

  /** Starts the next write and the next fsync, if they are due. To be called between commands only. */
  flush(): void {
    if (this.#retryAtMs !== null || this.#whenClosed !== null) return;
    const pieces = this.#pieces;
    if (!this.#isWriting) {
      const isFree = this.#writtenCount === pieces.length && this.failure === null;
      if (isFree && this.#writer.hasCommands) this.#seal({});
      if (this.#writtenCount < pieces.length) this.#write(pieces[this.#writtenCount]);
    }
    if (!this.isSyncing && this.#writtenCount > 0 && this.#isSyncDue()) this.#sync();
  }

  /** To be called at each beat. */
  tick(): void {
    const nowMs = this.#owner.time.monotonicMs();
    if (this.#retryAtMs !== null) {
      if (nowMs < this.#retryAtMs || this.#isWriting || this.isSyncing) return;
      this.#retryAtMs = null;
      this.#writtenCount = 0;
    } else if (this.unsyncedBytes === 0 && !this.#isRetired) {
      if (this.#needsWitness || this.#isHistoryStale(nowMs)) this.#seal({});
    }
    this.flush();
  }

  #isHistoryStale(nowMs: number): boolean {
    if (nowMs - this.#sealedMs < HISTORY_INTERVAL_MS) return false;
    const [sealed, present] = [this.#sealedHistory, this.#owner.history()];
    return present !== null && (present.id !== sealed?.id || present.offset !== sealed.offset);
  }

  /** The replication offset in the last seal; -1 if that has none. */
  get sealedOffset(): number {
    return this.#sealedHistory?.offset ?? -1;
  }

  /** Seals the commands so far, even while the disk is busy. */
  sealNow(): void {
    if (this.#writer.hasCommands) this.#seal({});
  }

  /** Ends a synced file with a seal that reports all of it as synced. The data may have moved on, so it repeats the last history. */
  sealLast(mark?: 'close'): void {
    if (!this.isContinued) this.#seal({ mark }, this.#sealedHistory);
  }

  /** Seals the commands so far and the present history. Nothing is added afterwards, except by {@link sealLast}. */
  retire(): void {
    this.#isRetired = true;
    this.#seal({});
  }

  /** Calls `done` when all sealed bytes are synced, or at the next failure. One caller may wait at a time. */
  sync(done: FileDone): void {
    if (this.#pieces.length === 0) {
      done(null);
      return;
    }
    this.#awaitedSync = { bytes: this.#writer.position, done };
    this.flush();
  }

  /** Drops what is not written. `done` is called when no operation is in flight, so the file's name may be used again. */
  close(done: () => void): void {
    this.#whenClosed = done;
    this.#closeIfIdle();
  }

  /** The server ends. */
  destroy(): void {
    this.#isDestroyed = true;
    this.#file.close();
  }

  #seal(
    facts: Pick<SealFacts, 'mark' | 'previousBytes'>,
    history: AofHistory | null = this.#owner.history(),
  ): void {
    const writer = this.#writer;
    const { time } = this.#owner;
    const { position: at, sealedCount } = writer;
    const pieces = writer.sealInSteps({
      timeMs: time.wallMs(),
      syncedBytes: this.#reportedBytes,
      mark: facts.mark,
      previousBytes: facts.previousBytes,
      history,
    });
    // An open transaction stays behind.
    const position = this.#firstPosition + writer.sealedCount;
    this.#queue(pieces, at, position, this.#unsealedSinceMs);
    this.#unsealedSinceMs = Number.POSITIVE_INFINITY;
    this.#needsWitness = writer.sealedCount > sealedCount;
    this.#sealedHistory = history;
    this.#sealedMs = time.monotonicMs();
  }

  /** A batch counts only when its last piece is in the file. */
  #queue(batch: readonly Uint8Array[], start: number, reached: number, sinceMs: number): void {
    let at = start;
    for (let i = 0; i < batch.length; i++) {
      const endsBatch = i === batch.length - 1;
      const position = endsBatch ? reached : 0;
      this.#pieces.push({ bytes: batch[i], at, endsBatch, position, sinceMs });
      at += batch[i].length;
    }
  }

  #write(piece: Piece): void {
    const { time, writeDelayMs } = this.#owner;
    this.#isWriting = true;
    this.#writer.complete(piece.at + piece.bytes.length);
    if (writeDelayMs === 0) this.#writeNow(piece);
    else time.after(writeDelayMs, () => this.#isDestroyed || this.#writeNow(piece));
  }

  #writeNow(piece: Piece): void {
    const startedMs = this.#owner.time.monotonicMs();
    this.#file.write(piece.at, piece.bytes, (failure) => {
      this.#isWriting = false;
      this.#inline?.ended(startedMs, false);
      if (failure === null) this.#written(piece);
      this.#ended(failure);
    });
  }

  #written({ position }: Piece): void {
    this.#writtenCount++;
    this.writtenPosition = Math.max(this.writtenPosition, position);
  }

  #isSyncDue(): boolean {
    const isAllWritten = this.#writtenCount === this.#pieces.length;
    if (this.failure !== null) return isAllWritten;
    const { at, bytes } = this.#pieces[this.#writtenCount - 1];
    const end = at + bytes.length;
    if (end - this.#syncedBytes >= this.#owner.syncBytes) return true;
    if (this.#awaitedSync !== null) return end >= this.#awaitedSync.bytes;
    const { time, syncIntervalMs } = this.#owner;
    return syncIntervalMs === 0 || time.monotonicMs() - this.#syncStartedMs >= syncIntervalMs;
  }

  #sync(): void {
    const count = this.#writtenCount;
    this.isSyncing = true;
    this.#syncStartedMs = this.#owner.time.monotonicMs();
    this.#file.sync((failure) => {
      this.isSyncing = false;
      if (failure === null) this.#synced(count);
      this.#ended(failure);
    });
  }

  #synced(count: number): void {
    for (const { at, bytes, endsBatch, position } of this.#pieces.splice(0, count)) {
      this.#syncedBytes = at + bytes.length;
      if (endsBatch) this.#reportedBytes = this.#syncedBytes;
      this.syncedPosition = Math.max(this.syncedPosition, position);
    }
    this.#writtenCount -= count;
    this.#writer.recycle(this.#syncedBytes);
    if (this.#retryAtMs === null) this.failure = null;
  }

  #ended(failure: FileFailure | null): void {
    if (this.#whenClosed !== null) {
      this.#closeIfIdle();
      return;
    }
    if (failure === null) {
      // Only the end of a turn writes inline.
      if (this.prefersInline && this.#awaitedSync === null) this.#owner.schedule();
      else this.flush();
      this.#owner.progressed(this);
      this.#notify(this.#syncedBytes, null);
      return;
    }
    this.failure = failure;
    this.#retryAtMs = this.#owner.time.monotonicMs() + RETRY_MS;
    this.#owner.failed(failure);
    this.#notify(Infinity, failure);
  }

  #notify(bytes: number, failure: FileFailure | null): void {
    const awaited = this.#awaitedSync;
    if (awaited === null || awaited.bytes > bytes) return;
    this.#awaitedSync = null;
    awaited.done(failure);
  }

  #closeIfIdle(): void {
    if (this.#isWriting || this.isSyncing) return;
    this.#file.close();
    this.#whenClosed?.();
  }
}
