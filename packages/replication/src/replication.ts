// Replication of one node, by PSYNC2 as in Redis 7.0: the history of its data set, its replicas, and the link to its
// primary. The caller owns the sockets, the keyspace and the files, and carries out the effects.

import {
  assert,
  type EffectSink,
  type Millis,
  type Random,
  type StateMachine,
  unreachable,
} from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { Context } from './context.ts';
import type {
  Membership,
  PrimaryAddress,
  ReplicationEffect,
  ReplicationInput,
  ReplicationOptions,
  SavedHistory,
} from './contract.ts';
import type { WriteSaver } from './copies/given-up.ts';
import { unnamedId } from './copies/order.ts';
import { type CopyPosition, formatPosition, parsePosition, positionAt } from './copies/position.ts';
import { isNoteOfSlots, isWrite } from './copies/writes.ts';
import { collectFacts, type ReplicationFacts } from './facts.ts';
import type { LoadedChanges } from './history.ts';
import { PrimaryLink } from './primary-link.ts';
import { PrimarySide } from './primary-side.ts';
import type { Replica } from './replica.ts';
import { NO_ID, randomId } from './replication-id.ts';
import { Waits } from './waits.ts';

const LOAD_FAILED = 'the snapshot cannot be loaded';

/** The constructor's arguments. */
export interface ReplicationParts {
  readonly options: ReplicationOptions;
  readonly random: Random;
  readonly nowMs: Millis;
  /** The history in the RDB file that was loaded at the start; null without one. */
  readonly saved: SavedHistory | null;
  /** Whether the node starts as a replica, which can continue the saved history. `follow` must be the first input then. */
  readonly startsAsReplica: boolean;
}

/** Validates a saved history, because a file may contain anything. */
function isHistory({ id, offset, streamDb }: SavedHistory): boolean {
  const numbers = Number.isSafeInteger(offset) && offset >= 0 && streamDb >= 0;
  return numbers && /^[0-9a-f]{40}$/.test(id) && id !== NO_ID;
}

/** The replication machine. Time never goes back from one call to the next. */
export class Replication implements StateMachine<ReplicationInput, ReplicationEffect> {
  readonly #context: Context;
  readonly #side: PrimarySide;
  readonly #link: PrimaryLink;
  /** The history of a replica that was restarted: nothing was written since. */
  #isRestored = false;
  #waits: Waits | null = null;

  constructor({ options, random, nowMs, saved, startsAsReplica }: ReplicationParts) {
    const context = new Context(options, random, nowMs);
    this.#context = context;
    this.#side = new PrimarySide(context, {
      isLinkConnected: () => this.#link.state === 'connected',
      promote: () => this.#promote(),
    });
    this.#link = new PrimaryLink(context, this.#side.table);
    if (saved === null || !isHistory(saved)) return;
    const { history } = context;
    const bare = positionAt(saved.id, saved.offset);
    const position = parsePosition(formatPosition({ ...bare, ...saved })) ?? bare;
    if (startsAsReplica) {
      history.adopt(position, saved.streamDb);
      this.#isRestored = true;
    } else {
      // A primary continues the saved history under a new id, because another node may have been promoted meanwhile.
      history.continueFrom(position, saved.streamDb);
      history.openLog(options.backlogBytes, false);
    }
  }

  get options(): ReplicationOptions {
    return this.#context.options;
  }

  /** Takes effect at once for the size of the backlog, and at the next step for the rest. */
  set options(options: ReplicationOptions) {
    this.#context.options = options;
    const { log } = this.#context.history;
    if (log === null) return;
    log.sizeBytes = options.backlogBytes;
    log.trim();
  }

  /** Null unless the shard has durable writes. A primary then keeps its backlog, with or without replicas. */
  get membership(): Membership | null {
    return this.#context.membership;
  }

  set membership(membership: Membership | null) {
    this.#context.membership = membership;
  }

  /** Makes this primary count its writes from now on, although it has no replica. */
  startCounting(): void {
    this.#openLog(true);
  }

  #openLog(isNewHistory: boolean): void {
    const { history, options } = this.#context;
    if (history.log !== null) return;
    this.#isRestored = false;
    history.openLog(options.backlogBytes, isNewHistory);
  }

  step(nowMs: Millis, input: ReplicationInput, effects: EffectSink<ReplicationEffect>): void {
    this.#context.begin(nowMs, effects);
    this.#take(input);
    this.#forgetRemoved();
    this.#context.end();
    this.#waits?.settle(nowMs, effects);
  }

  #take(input: ReplicationInput): void {
    const side = this.#side;
    const link = this.#link;
    switch (input.kind) {
      case 'tick':
        link.tick();
        side.tick();
        break;
      case 'follow':
        this.#follow(input.address, input.promotes ?? false);
        break;
      case 'followNobody':
        if (!this.#context.isPrimary || this.#isRestored) this.#promote();
        break;
      case 'pause':
        side.pause(input.isPaused);
        break;
      case 'command':
        side.command(input);
        break;
      case 'clientActive':
        side.active(input.client);
        break;
      case 'sent':
        side.sent(input.client, input.bytes);
        break;
      case 'clientClosed':
        side.closed(input.client);
        break;
      case 'snapshotStarted':
        side.snapshots.started(input.snapshot);
        break;
      case 'snapshotLength':
        side.snapshots.lengthKnown(input.snapshot, input.bytes);
        break;
      case 'snapshotChunk':
        side.snapshots.chunk(input.snapshot, input.bytes);
        break;
      case 'snapshotEnd':
        side.snapshots.ended(input.snapshot);
        break;
      case 'snapshotFailed':
        side.snapshots.failed(input.snapshot);
        break;
      case 'linkUp':
        link.up(input.link);
        break;
      case 'linkData':
        link.data(input.link, input.bytes);
        break;
      case 'linkDown':
        link.down(input.link);
        break;
      case 'getack':
        link.askAck();
        break;
      case 'fileProgress':
        link.fileProgress(input.file);
        break;
      case 'loaded':
        link.loaded(input.load, input.streamDb);
        break;
      case 'loadFailed':
        link.loadFailed(input.load, input.reason ?? LOAD_FAILED, input.isUntouched ?? false);
        break;
      case 'applyFailed':
        link.applyFailed(input.reason, input.isTorn);
        break;
      case 'wait':
        this.#waits ??= new Waits(this);
        this.#waits.add(this.#context.nowMs, input);
        break;
      case 'waitCancelled':
        this.#waits?.cancel(input.waiter);
        break;
      default:
        unreachable(input);
    }
  }

  /** Once per batch of steps and of appended commands: sends replicas what is new. */
  settle(nowMs: Millis, effects: EffectSink<ReplicationEffect>): void {
    this.#context.begin(nowMs, effects);
    this.#link.settle();
    this.#side.settle();
    this.#forgetRemoved();
    this.#context.end();
    this.#waits?.settle(nowMs, effects);
  }

  #forgetRemoved(): void {
    if (this.#side.table.hasRemoved) this.#side.snapshots.removed();
  }

  #follow(address: PrimaryAddress, promotes: boolean): void {
    const { address: followed } = this.#link;
    const isSameAddress = followed?.host === address.host && followed.port === address.port;
    if (isSameAddress && followed.nodeId === address.nodeId) return;
    const { history, isPrimary } = this.#context;
    // A primary without a log has writes that its offset does not count.
    const canContinue = isPrimary && (history.log !== null || this.#isRestored);
    this.#isRestored = false;
    if (isPrimary) {
      this.#context.isPrimary = false;
      this.#side.wantsAcks = false;
      this.#side.markOffset = 0;
    }
    this.#link.follow(address, canContinue, promotes);
  }

  #promote(): void {
    const { history, nowMs } = this.#context;
    this.#link.followNobody();
    this.#context.isPrimary = true;
    history.promote();
    // A restarted replica follows no node while its primary has no address.
    if (this.#isRestored) this.#openLog(false);
    if (this.#context.membership !== null) this.#openLog(!this.#link.canContinue);
    const { id, secondId, secondOffset } = history;
    this.#context.notice({ kind: 'promoted', id, secondId, secondOffset });
    // Replicas reconnect, learn the new id, and resynchronize partially.
    this.#side.table.dropAll();
    this.#side.table.emptySinceMs = nowMs;
  }

  // ---- the stream that this node writes: hot paths
  // -------------------------------------------------------------------

  /** Whether what this node writes has to be appended: it is a primary, and has, or lately had, replicas. */
  get isWriting(): boolean {
    return this.#context.isPrimary && this.#context.history.log !== null;
  }

  /**
   * Appends a command that was executed in database `db`; -1 means any (MULTI, EXEC). Does nothing without a log. A
   * replica's own writes are not replicated, as in Redis. `countsAsWrite`: the command makes this copy better than one without it.
   */
  appendCommand(db: number, args: Arguments, countsAsWrite: boolean = isWrite(args)): void {
    if (!this.isWriting) return;
    const { history } = this.#context;
    history.select(db);
    history.appendCommand(args);
    if (countsAsWrite) history.lastWrite = history.offset;
    if (countsAsWrite || isWrite(args) || isNoteOfSlots(args)) history.lastChange = history.offset;
    this.#side.table.skippedWrites.appended(args);
  }

  /** To be called before a write of an extension's value. Returns its error reply if a replica would lose it. @internal */
  admitExtension(extension: string, isPatch: boolean): string | null {
    return this.#side.extensionWrites.admit(extension, isPatch);
  }

  /** Whether replicas may get a command that needs this feature of an extension. @internal */
  admitFeature(name: string): boolean {
    return this.#side.extensionWrites.admitFeature(name);
  }

  /** As `appendCommand`, with the bytes of whole commands as RESP arrays; none of them may be a SELECT. */
  append(db: number, bytes: Uint8Array, start = 0, end: number = bytes.length): void {
    if (!this.isWriting) return;
    const { history } = this.#context;
    history.select(db);
    history.log?.append(bytes, start, end);
    history.lastWrite = history.offset;
    history.lastChange = history.offset;
  }

  // ---- the stream that this node follows
  // -------------------------------------------------------------------

  /**
   * The next `bytes` bytes of what `apply` effects carried have been executed, to the end of a command that is not
   * within a transaction; the stream has selected `db` there. `PrimaryStream` counts them. To be called while the
   * effects are carried out, in their order. The last `quietBytes` have no write, and the last `idleBytes` change nothing at all.
   */
  applied(bytes: number, db: number, quietBytes = 0, idleBytes = 0): void {
    this.#link.applied(bytes, db, quietBytes, idleBytes);
  }

  /** Handles REPLCONF ACK without going through `command`. */
  ack(
    nowMs: Millis,
    client: number,
    offset: number,
    effects: EffectSink<Exclude<ReplicationEffect, { kind: 'waitDone' }>>,
  ): void {
    this.#context.begin(nowMs, effects);
    this.#side.ack(client, offset);
    this.#forgetRemoved();
    this.#context.end();
  }

  // ---- what there is to know
  // -------------------------------------------------------------------------------------

  get isPrimary(): boolean {
    return this.#context.isPrimary;
  }

  /** The offset of the data set (master_repl_offset); what WAIT waits for after a write. */
  get offset(): number {
    return this.#context.history.offset;
  }

  /** The size of all SELECTs that this node has appended. @internal */
  get selectBytes(): number {
    return this.#context.history.selectBytes;
  }

  get id(): string {
    return this.#context.history.id;
  }

  /** How many replicas have acknowledged `offset`. */
  countAcked(offset: number): number {
    return this.#side.table.countAcked(offset, 'ackOffset');
  }

  /** How many replicas have `offset` on the disk, in their append-only files. */
  countSynced(offset: number): number {
    return this.#side.table.countAcked(offset, 'syncedOffset');
  }

  /** How many replicas count for min-replicas-to-write. */
  countGoodReplicas(nowMs: Millis): number {
    return this.#side.table.countGood(nowMs);
  }

  /** Whether all replicas have acknowledged the whole stream; true without replicas. */
  get isEveryReplicaUpToDate(): boolean {
    const { history } = this.#context;
    return this.#side.table.followers.every(({ ackOffset }) => ackOffset === history.offset);
  }

  /**
   * How many replicas follow CLUSTER SETSLOT in the stream. 0 if any replica does not: the stream is
   * the same for all. Those that do have announced the id of their cluster node.
   */
  get slotFollowerCount(): number {
    return this.hasOlderReplica ? 0 : this.#side.table.followers.length;
  }

  /** Whether a replica has not announced the id of a cluster node, as Redis and Valkey 8 do not. */
  get hasOlderReplica(): boolean {
    return this.#side.table.followers.some(({ nodeId }) => nodeId === null);
  }

  /** Clients' writes are paused for a manual failover. */
  get isPaused(): boolean {
    return this.#side.isPaused;
  }

  /** The end of the last REPLCONF GETACK that this primary has appended. */
  get markOffset(): number {
    return this.#side.markOffset;
  }

  /** The cluster node id that a replica has announced; null if it has none, or the client is no replica. */
  nodeIdOf(client: number): string | null {
    return this.#side.table.get(client)?.nodeId ?? null;
  }

  /** What a client has announced by REPLCONF, also before its PSYNC. @internal */
  announcementOf(
    client: number,
  ):
    | Pick<Replica, 'nodeId' | 'host' | 'remoteHost' | 'listeningPort' | 'state' | 'ackMs'>
    | undefined {
    return this.#side.table.find(client);
  }

  /** Whether the cluster node with this id is connected as a replica. */
  hasReplica(id: string): boolean {
    return this.#side.table.followers.some(({ nodeId }) => nodeId === id);
  }

  /** Whether the next batch sends REPLCONF GETACK. */
  get wantsAcks(): boolean {
    return this.#side.wantsAcks && !this.#side.isPaused;
  }

  /** Sends REPLCONF GETACK with the next batch. `isForWrite`: a member may answer only when it has synced. */
  requestAcks(isForWrite = false): void {
    this.#side.isForWrites = isForWrite && (this.#side.isForWrites || !this.#side.wantsAcks);
    this.#side.wantsAcks = true;
  }

  /** DEBUG CHANGE-REPL-ID: no replica can continue with the old id. */
  changeId(): void {
    this.#context.history.changeId();
  }

  // ---- the link to the primary, for frequent callers; `facts` has the rest

  /** Null on a primary. */
  get primaryAddress(): PrimaryAddress | null {
    return this.#link.address;
  }

  get isLinkUp(): boolean {
    return this.#link.state === 'connected';
  }

  /** Whether the data set is, or was lately, that of the primary that is followed now. */
  get isSynced(): boolean {
    return this.#link.isSynced;
  }

  /** Whether the data set has a part of a transaction. It must not be served, saved or elected until a snapshot replaces it. */
  get isTorn(): boolean {
    return this.#link.isTorn;
  }

  /** The time up to which the data are known to be complete: the last input from the primary, or the end of its stream. */
  get completeUntilMs(): Millis | null {
    const { isSynced, downSinceMs, lastIoMs } = this.#link;
    if (!isSynced) return null;
    return this.isLinkUp ? lastIoMs : downSinceMs;
  }

  isReplicaClient(client: number): boolean {
    return this.#side.table.get(client) !== undefined;
  }

  /** Whether the snapshot's next chunk may be fed. After false, wait for `snapshotResume`. */
  wantsSnapshot(snapshot: number): boolean {
    return this.#side.snapshots.wants(snapshot);
  }

  /**
   * The history to store in a snapshot that is taken now. Null on a primary that never had a replica, and on a replica
   * without data of its primary.
   */
  savedHistory(): SavedHistory | null {
    const { history, isPrimary } = this.#context;
    const isKnown = isPrimary ? history.log !== null || this.#isRestored : this.#link.canContinue;
    if (!isKnown) return null;
    return { id: history.id, offset: history.offset, streamDb: Math.max(history.db, 0) };
  }

  /** The position of the data, also where {@link savedHistory} has none. @internal */
  get position(): CopyPosition & SavedHistory {
    const { id, offset, db, lastWrite, line } = this.#context.history;
    return { id, offset, streamDb: Math.max(db, 0), lastWrite, line };
  }

  /** @deprecated The smallest offset that is known to have the same data. Use `position.lastWrite`. @internal */
  quietFrom({ id, offset }: SavedHistory): number {
    const own = this.position;
    return id === own.id && offset === own.offset ? Math.max(own.lastWrite, 0) : offset;
  }

  /** To be called before the first input. Replicas that lack only these changes need no snapshot. @internal */
  noteLoaded(saved: SavedHistory, changes: LoadedChanges): void {
    if (isHistory(saved)) this.#context.history.noteLoaded(changes, saved.id, saved.streamDb);
  }

  /** The data are the same at every offset from this one on. @internal */
  get lastChange(): number {
    return this.#context.history.lastChange;
  }

  /** The offset to which this copy has gone back since the last call; null if it has not. @internal */
  takeRewind(): number | null {
    const { inflow } = this.#link;
    const offset = inflow.rewoundTo;
    inflow.rewoundTo = null;
    return offset;
  }

  /** The length and the destination of the bridge with which the stream begins, until it is executed. @internal */
  get bridge(): { readonly bridgeBytes: number; readonly offset: number } | null {
    return this.#link.inflow.bridged;
  }

  /** Whether this replica has left out bytes of the stream when it continued last. @internal */
  get hasSkipped(): boolean {
    return this.#link.inflow.hasSkipped;
  }

  /** Whether a replica has got further in its synchronization or in the stream since that time. @internal */
  hasReplicaAdvancedSince(sinceMs: Millis): boolean {
    return this.#side.table.hasAdvancedSince(sinceMs);
  }

  /** From now on no snapshot replaces writes until `saver` has them. @internal */
  saveWritesBy(saver: WriteSaver): void {
    this.#context.saver = saver;
  }

  /** The data have changed outside of the stream. `unnamed`: there are some, and no history has led to them. @internal */
  noteData(change: 'written' | 'unnamed' | 'emptied'): void {
    const { history, random } = this.#context;
    if (change === 'written') history.countWrite();
    else if (change === 'unnamed') history.nameData(unnamedId(randomId(random)));
    else history.forgetWrites();
  }

  facts(nowMs: Millis): ReplicationFacts {
    return collectFacts(this.#context, this.#side, this.#link, nowMs);
  }

  // ---- for tests and logs
  // --------------------------------------------------------------------------------------

  /** Stops with an AssertionError where the tables contradict each other. */
  invariants(): void {
    this.#context.history.invariants();
    this.#side.invariants();
    this.#link.invariants();
    assert(
      !this.#isRestored || this.#context.history.log === null,
      'a restored history that was written to',
    );
  }

  /** One stable line about this node's replication. */
  describe(): string {
    const { history, isPrimary } = this.#context;
    const { log } = history;
    const replicas = this.#side.table.attached.map(
      ({ client, state, sentOffset, ackOffset }) => `${client}:${state}@${sentOffset}/${ackOffset}`,
    );
    return [
      isPrimary ? 'primary' : `replica(${this.#link.state})`,
      `id=${history.id.slice(0, 8)}`,
      `second=${history.secondOffset < 0 ? '-' : history.secondId.slice(0, 8)}@${history.secondOffset}`,
      `offset=${history.offset}`,
      `log=${log === null ? '-' : `${log.first}..${log.end}`}`,
      `db=${history.db}`,
      `unapplied=${this.#link.inflow.unapplied.length}`,
      `replicas=[${replicas.join(' ')}]`,
    ].join(' ');
  }
}
