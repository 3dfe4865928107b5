// Hot path (per write command and per turn). Takes the changes of the data, and decides when their replies may leave:
//
//   always     when the write is synced. Reads that may have seen it wait as well.
//   everysec   when it is written, so the death of the process loses nothing. If the fsyncs fall two seconds behind, when it is synced.
//   no         when it is written.
//
// After its first slow write, only the clients that wait for a reply notice a slow disk. If too many bytes wait, writes are paused.
// No reply waits for the writes of a replica, so it collects them until the next beat. That saves a seal and a thread's wake-up for each.

import type { AofHistory } from '@slotmesh/aof';
import type { ReplicationFeed, Session } from '@slotmesh/commands';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { Arguments } from '@slotmesh/resp';
import { type HeldReplies, PositionWaits } from '../../replies/position-waits.ts';
import type { ReplySource } from '../../replies/reply-barrier.ts';
import type { Clocks } from '../../runtime/clocks.ts';
import { errorText, fileFailureText } from '../../runtime/error-text.ts';
import type { Heartbeat } from '../../runtime/heartbeat.ts';
import type { HostTime, Log } from '../../runtime/host.ts';
import type { Stage, Turn } from '../../runtime/turn.ts';
import { Appender, type AppenderOwner, type AppenderStart } from './appender.ts';
import { type Steps, waitFor } from './steps.ts';

export type SyncPolicy = 'always' | 'everysec' | 'no';

/** `no` syncs as often as Linux does by itself, because unsynced bytes are kept in memory. */
const SYNC_INTERVALS_MS = { always: 0, everysec: 1000, no: 30_000 };
/** For how long writes are acknowledged while an earlier one is not synced. `everysec` leaves the replies time to be sent. */
const LAGS_MS_MAX = { always: -1, everysec: 1950, no: Number.POSITIVE_INFINITY };
/** Writes are paused above this many unsynced bytes, until half of them are synced. */
export const UNSYNCED_BYTES_MAX: number = 64 * 1024 * 1024;
/** An fsync starts when this share of `maxmemory` is unsynced, within these limits. Without `maxmemory` the upper one applies. */
const SYNC_SHARE = 1 / 64;
const SYNC_BYTES_MIN: number = 4 * 1024 * 1024;
const SYNC_BYTES_MAX: number = 16 * 1024 * 1024;
/** A replica writes before the next beat if it has collected this much. */
const BATCH_BYTES: number = 64 * 1024;

export interface WritePathParts {
  readonly time: HostTime;
  /** See `HostProcess.isGuest`. */
  readonly isGuest: boolean;
  readonly clocks: Clocks;
  readonly log: Log;
  readonly turn: Turn;
  readonly heartbeat: Heartbeat;
  readonly processor: () => CommandProcessor;
  readonly history: () => AofHistory | null;
  /** See `OwnPosition.commandEnd`. */
  readonly commandEnd: () => number;
  readonly lastChange: () => number;
  readonly isReplica: () => boolean;
  /** This replica is about to replace its primary, and waits until it has synced everything. */
  readonly isTakingOver: () => boolean;
  /** More is synced. */
  readonly synced: () => void;
  /** A replica has more unsynced bytes than it may keep. It cannot pause its primary. */
  readonly overflowed: () => void;
}

export class WritePath implements ReplicationFeed, ReplySource, Stage, AppenderOwner {
  readonly time: HostTime;
  readonly history: () => AofHistory | null;
  /** `appendonly yes`. */
  isActive = false;
  isPending = false;
  policy: SyncPolicy = 'everysec';
  hasTimestamps = false;
  maxMemoryBytes = 0;
  writeDelayMs = 0;
  /** Counts the commands. */
  position = 0;
  /** -1 until the manifest names files with the present data. */
  syncedPosition = -1;
  failure: string | null = null;
  /** How often replies were held for a slow fsync. */
  delayedCount = 0;
  /** Null while there is no file to append to. The commands are dropped then: the next base will have their effects. */
  appender: Appender | null = null;
  readonly #parts: WritePathParts;
  /** Replies wait for the file. False from CONFIG SET until the first base is complete. */
  #isPromised = false;
  #released = 0;
  /** The last position for which a client of a replica has waited. */
  #heldPosition = 0;
  /** Files that get no more commands and are not closed yet, the oldest first. */
  readonly #retired: Appender[] = [];
  readonly #waits = new PositionWaits();
  /** Replies that wait for an fsync under any policy, and the position of the last of them. */
  readonly #syncWaits = new PositionWaits();
  #urgentPosition = -1;
  #isDelayed = false;
  #isPaused = false;

  constructor(parts: WritePathParts) {
    this.#parts = parts;
    this.time = parts.time;
    this.history = parts.history;
    parts.turn.setStage('appendOnly', this);
  }

  lastChange(): number {
    return this.#parts.lastChange();
  }

  get isPromised(): boolean {
    return this.#isPromised;
  }

  /** A replica may be stale anyway, so its reads do not wait. */
  get holdsReads(): boolean {
    return this.#isPromised && this.policy === 'always' && !this.#parts.isReplica();
  }

  get syncIntervalMs(): number {
    const isUrgent = this.#urgentPosition > this.syncedPosition || this.#parts.isTakingOver();
    return isUrgent ? 0 : SYNC_INTERVALS_MS[this.policy];
  }

  get syncBytes(): number {
    if (this.maxMemoryBytes === 0) return SYNC_BYTES_MAX;
    return Math.min(Math.max(SYNC_BYTES_MIN, this.maxMemoryBytes * SYNC_SHARE), SYNC_BYTES_MAX);
  }

  /** A restart would load other data, those from before a full synchronization. */
  get hasOtherData(): boolean {
    return this.#isPromised && this.syncedPosition < 0;
  }

  /** Whether a restart would find all that was promised. */
  get isAllSynced(): boolean {
    return !this.#isPromised || this.syncedPosition >= this.position;
  }

  /** How far the file has got, while replies or paused writes wait for it; otherwise null. */
  get blockedAt(): number | null {
    if (this.#isPaused) return this.syncedPosition;
    return this.#isPromised && this.position > this.#released ? this.#released : null;
  }

  get unsyncedBytes(): number {
    let bytes = this.appender?.unsyncedBytes ?? 0;
    for (const retired of this.#retired) bytes += retired.unsyncedBytes;
    return bytes;
  }

  /** A file that has to be closed. */
  get retired(): Appender | null {
    return this.#retired.at(0) ?? null;
  }

  command(database: number, args: Arguments): void {
    this.position++;
    const { clocks, commandEnd } = this.#parts;
    const timeMs = this.hasTimestamps ? clocks.wallMs() : null;
    this.appender?.command(database, args, timeMs, commandEnd());
    if (!this.isPending) this.schedule();
  }

  schedule(): void {
    this.isPending = true;
    this.#parts.turn.schedule();
  }

  settle(): void {
    this.isPending = false;
    if (this.appender !== null && !this.#collects) this.#flush(this.appender);
    this.#parts.heartbeat.noteEvent();
    if (this.#isPaused || this.unsyncedBytes <= UNSYNCED_BYTES_MAX) return;
    if (this.#parts.isReplica()) this.#parts.overflowed();
    else this.#pause(true);
  }

  #flush(appender: Appender): void {
    const { prefersInline, isSyncing } = appender;
    // These replies need the next fsync anyway, so all commands until then share one seal and one write.
    if (prefersInline && isSyncing && this.policy === 'always') return;
    if (prefersInline && !isSyncing) {
      // The replicas go first. If the disk hangs, one of them takes over, and this node may still acknowledge the writes afterwards.
      this.#parts.turn.settle();
      appender.flushInline();
    } else appender.flush();
  }

  get #collects(): boolean {
    if (!this.#parts.isReplica() || this.#heldPosition > this.#released) return false;
    return this.syncIntervalMs > 0 && (this.appender?.unwrittenBytes ?? 0) < BATCH_BYTES;
  }

  /** To be called at each beat, and after a change of the policy. */
  tick(): void {
    for (const retired of this.#retired) retired.tick();
    this.appender?.tick();
    const oldest = this.retired ?? this.appender;
    if (oldest !== null) this.progressed(oldest);
  }

  #pause(on: boolean): void {
    if (this.#isPaused === on) return;
    this.#isPaused = on;
    const { log, processor } = this.#parts;
    if (on) {
      log.warning('The disk is too slow for the append-only file: writes are paused');
      processor().pauseWrites('disk');
    } else processor().resumeWrites('disk');
  }

  // ---- replies -----------------------------------------------------------------------------------------------------

  isAwaited({ awaitedPosition, awaitsSync }: Session): boolean {
    return awaitsSync || (this.#isPromised && awaitedPosition > this.#released);
  }

  hold(replies: HeldReplies, session: Session): number {
    const { awaitedPosition: position, awaitsSync } = session;
    session.awaitsSync = false;
    if (awaitsSync && this.#isPromised && position > this.syncedPosition) {
      this.#syncWaits.hold(replies, position, true);
      this.#urgentPosition = Math.max(this.#urgentPosition, position);
    } else if (this.isAwaited(session)) {
      this.#waits.hold(replies, position, true);
      if (!this.#parts.isReplica()) return 1;
      this.#heldPosition = Math.max(this.#heldPosition, position);
    } else return 0;
    this.schedule();
    return 1;
  }

  /** Starts an fsync of the writes that may have been acknowledged without one. False if there are none; `waiter` is not called then. */
  syncAcknowledged(waiter: HeldReplies): boolean {
    if (this.isAllSynced || this.policy === 'always') return false;
    this.#syncWaits.hold(waiter, this.position, true);
    this.#urgentPosition = this.position;
    this.schedule();
    return true;
  }

  notePush(session: Session): void {
    // The replies to REPLCONF show no data. A backup begins with them, and has to work when the disk is full.
    const isHandshake = session.isReplica || session.lastCommand === 'replconf';
    if (this.holdsReads && !isHandshake) session.awaitedPosition = this.position;
  }

  // ---- files -------------------------------------------------------------------------------------------------------

  /** Appends to another file from the next command on. It continues the file so far, if there is one. */
  attach(start: Omit<AppenderStart, 'previousBytes'>): Appender {
    const previous = this.retire();
    if (previous !== null) previous.isContinued = true;
    this.appender = new Appender(this, this.position, {
      ...start,
      previousBytes: previous?.sizeBytes,
    });
    return this.appender;
  }

  /** Seals the commands so far, and drops later ones. Returns the file, which stays open until {@link closeRetired}. */
  retire(): Appender | null {
    const { appender } = this;
    if (appender === null) return null;
    appender.retire();
    this.appender = null;
    this.#retired.push(appender);
    return appender;
  }

  *closeRetired(appender: Appender): Steps {
    yield* waitFor((done) => appender.close(() => done(null)));
    this.#retired.splice(this.#retired.indexOf(appender), 1);
    if (this.appender === null) this.#pause(false);
  }

  /** The manifest names this file, and all that it continues. */
  listed(appender: Appender): void {
    appender.isListed = true;
    if (!this.isActive) return;
    if (!this.#isPromised) {
      this.#released = this.position;
      this.#isPromised = true;
      this.#parts.processor().stateChanged();
    }
    this.progressed(appender);
  }

  /** The files no longer have the present data. Replies wait for the next base. */
  invalidate(): void {
    this.syncedPosition = -1;
    this.retire();
    for (const retired of this.#retired) retired.isListed = false;
  }

  /** `appendonly no`: nothing is promised any more. */
  turnOff(): void {
    this.invalidate();
    this.isActive = false;
    this.#isPromised = false;
    this.failure = null;
    this.#pause(false);
    this.#waits.saved(this.position);
    this.#syncWaits.saved(this.position);
  }

  /** The server ends. */
  destroy(): void {
    for (const retired of this.#retired.splice(0)) retired.destroy();
    this.appender?.destroy();
    this.appender = null;
  }

  // ---- progress ----------------------------------------------------------------------------------------------------

  #isLagging(appender: Appender): boolean {
    const lagMsMax = LAGS_MS_MAX[this.policy];
    return lagMsMax < 0 || this.time.monotonicMs() - appender.unsyncedSinceMs > lagMsMax;
  }

  progressed(appender: Appender): void {
    if (this.#isPaused && this.unsyncedBytes <= UNSYNCED_BYTES_MAX / 2) this.#pause(false);
    if (!appender.isListed) return;
    if (appender === this.appender && appender.failure === null) this.#setFailure(null);
    const isLagging = this.#isLagging(appender);
    if (isLagging && !this.#isDelayed && this.policy === 'everysec') this.delayedCount++;
    this.#isDelayed = isLagging;
    this.#release(isLagging ? appender.syncedPosition : appender.writtenPosition);
    const { syncedPosition } = appender;
    if (syncedPosition <= this.syncedPosition) return;
    this.syncedPosition = syncedPosition;
    this.#syncWaits.saved(syncedPosition);
    this.#parts.synced();
  }

  #release(position: number): void {
    if (position <= this.#released) return;
    this.#released = position;
    this.#waits.saved(position);
  }

  /**
   * Later writes are refused. Those that have been executed are acknowledged as far as the policy allows a loss, but never by
   * a guest. The other clients are disconnected, which means that the outcome is unknown.
   */
  failed(failure: unknown): void {
    if (!this.#isPromised) return;
    if (this.failure === null) {
      this.#parts.log.warning(`Error writing to the AOF file: ${fileFailureText(failure)}`);
    }
    this.#setFailure(errorText(failure));
    this.#syncWaits.failed();
    const oldest = this.retired ?? this.appender;
    if (this.#parts.isGuest) this.#waits.failed();
    else if (oldest?.isListed && !this.#isLagging(oldest)) this.#release(this.position);
    else this.#waits.failed();
  }

  #setFailure(failure: string | null): void {
    if (failure === this.failure) return;
    this.failure = failure;
    if (failure === null) this.#parts.log.notice('AOF write error looks solved. Writes continue.');
    this.#parts.processor().stateChanged();
  }
}
