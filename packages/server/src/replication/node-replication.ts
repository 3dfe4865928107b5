// Replication of this server: the rules of the replication package, with connections, the keyspace and files around them, and what
// commands and the cluster's rules ask of it. What the commands of one turn have written goes to the replicas at its end.

import type { ReplicationFacts, ReplicationFeed, Session } from '@slotmesh/commands';
import type { CommandProcessor, ReplicationPort } from '@slotmesh/commands/internal';
import type { Millis } from '@slotmesh/machine';
import type {
  Membership,
  ReplicaDrop,
  ReplicationNotice,
  SavedHistory,
  SnapshotContent,
} from '@slotmesh/replication';
import {
  formatPosition,
  Replication,
  type ReplicationEffect,
  type ReplicationInput,
} from '@slotmesh/replication/internal';
import type { Arguments } from '@slotmesh/resp';
import { hostOf } from '../clients/address.ts';
import { fileFailureText } from '../runtime/error-text.ts';
import type { Stage } from '../runtime/turn.ts';
import { Failover } from './failover.ts';
import { LinkLog } from './link-log.ts';
import { OwnPosition } from './own-position.ts';
import { ReplicaConnections } from './replica-connections.ts';
import { ReplicaIdentities } from './replica-identities.ts';
import { portFacts } from './replication-facts.ts';
import { replicationOptions } from './replication-options.ts';
import type { NodeReplicationParts } from './replication-parts.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import { StreamFiles } from './stream-files.ts';
import { Upstream } from './upstream.ts';
import { historyInRefusal } from './withheld-data.ts';
import { WriteRescue } from './write-rescue.ts';

/** A replica that was dropped for one of these does not read, so output for it would wait for ever. */
const STUCK: ReadonlySet<ReplicaDrop> = new Set([
  'outputHardLimit',
  'outputSoftLimit',
  'ackTimeout',
  'sendTimeout',
]);

/** What durable writes add to replication. */
interface DurableReplication extends Membership {
  /** Sees a client's REPLCONF, SYNC or PSYNC first. Returns true if it has answered the command. */
  intercept(session: Session, args: Arguments): boolean;
}

interface FollowOptions {
  /** In a cluster: the node that has to answer at the address. */
  readonly nodeId?: string | undefined;
  /** See the input `follow`. */
  readonly promotes?: boolean;
}

/** What the guard of better copies adds to replication in a cluster. */
interface CopyRules extends Pick<DurableReplication, 'intercept'> {
  stamp(randomId: string): string;
}

/** Where commands append their changes. */
class Feed implements ReplicationFeed {
  isActive = false;
  readonly #append: (database: number, args: Arguments) => void;

  constructor(append: (database: number, args: Arguments) => void) {
    this.#append = append;
  }

  command(database: number, args: Arguments): void {
    this.#append(database, args);
  }
}

export class NodeReplication implements ReplicationPort, Stage {
  readonly feed: Feed;
  readonly failover: Failover;
  copies: CopyRules | null = null;
  role: 'primary' | 'replica' = 'primary';
  isLinkUp = false;
  isTorn = false;
  goodReplicaCount = 0;
  /** Bytes to replicas. */
  outputBytes = 0;
  /** Something has happened since the last {@link settle}. */
  isPending = false;
  readonly #parts: NodeReplicationParts;
  readonly #replicas = new ReplicaConnections();
  /** @internal */
  readonly identities: ReplicaIdentities;
  /** @internal */
  readonly position: OwnPosition;
  /** @internal */
  readonly rescue: WriteRescue;
  readonly #upstream: Upstream;
  readonly #linkLog: LinkLog;
  readonly #sender: SnapshotSender;
  readonly #streamFiles: StreamFiles;
  #machine: Replication;
  #processor!: CommandProcessor;
  /** A snapshot that begins when the script that is paused is over; 0 = none. */
  #awaitedSnapshot = 0;
  /** The history that the present primary has named when it refused this replica. */
  #primaryHistoryId: string | null = null;
  readonly #effects: ReplicationEffect[] = [];
  #isCarryingOut = false;
  #isClosed = false;
  /** It has started as a replica, and has no address to follow yet. It must not change its data, for example by expiry. */
  #awaitsPrimary = false;
  /** The cluster may change this node's role while its data are loading. The last such order is carried out by {@link start}. */
  #earlyOrder: (() => void) | null = null;
  #hasStarted = false;
  /** With durable writes: the stream waits for the next turn. */
  #isGrouping = false;
  /** Nothing waits for room behind these bytes, so their departure needs no turn of its own. The next one reports it. */
  #isSendingLittle = false;
  #membership: DurableReplication | null = null;
  readonly #tick = () => {
    // A replica that stands aside for another process with its id cannot be elected, so it must confirm nothing.
    const isAside = this.role === 'replica' && this.#parts.members()?.duplicate?.standsAside;
    if (isAside) this.#upstream.disconnect();
    else this.#input({ kind: 'tick' });
    this.failover.check();
  };

  constructor(parts: NodeReplicationParts) {
    this.#parts = parts;
    const { host, config, log, turn, persistence, dataPath } = parts;
    this.#streamFiles = new StreamFiles({
      log,
      blockBytes: parts.streamBlockBytes,
      open: () => (config.number('maxmemory') > 0 ? host.files.temporary(dataPath()) : null),
      fetched: () => this.#schedule(),
      lost: () => this.#replicas.endAll(),
    });
    this.position = new OwnPosition(parts, this);
    this.rescue = new WriteRescue(parts, () => this.#machine.primaryAddress?.nodeId);
    this.#machine = this.#newMachine(null, false);
    this.feed = new Feed((database, args) => {
      this.#machine.appendCommand(database, args, this.position.counts(args));
      this.#schedule();
    });
    this.failover = new Failover({
      time: host.time,
      log,
      replication: this,
      processor: () => this.#processor,
    });
    this.identities = new ReplicaIdentities(parts, (client) =>
      this.#machine.announcementOf(client),
    );
    this.#linkLog = new LinkLog(log, host.time);
    this.#upstream = new Upstream(parts, {
      position: this.position,
      linkLog: this.#linkLog,
      machine: () => this.#machine,
      processor: () => this.#processor,
      input: (input) => this.#input(input),
      schedule: () => this.#schedule(),
    });
    this.#sender = new SnapshotSender({
      host,
      time: parts.snapshotTime,
      dataPath,
      input: (input) => this.#input(input),
      wants: (snapshot) => this.#machine.wantsSnapshot(snapshot),
      open: (content) => persistence.openSnapshot(content),
      keyDelayMs: persistence.keyDelayMs,
      failed: (error) => log.warning(`Snapshot for replicas failed: ${fileFailureText(error)}`),
    });
    config.follow(
      () => replicationOptions(config, parts, this.#streamFiles),
      (options) => {
        this.#machine.options = options;
      },
    );
    turn.setStage('replicas', this);
  }

  #newMachine(saved: SavedHistory | null, startsAsReplica: boolean): Replication {
    const { config, random, clocks } = this.#parts;
    const options = replicationOptions(config, this.#parts, this.#streamFiles);
    Object.assign(options, { stampId: (id: string) => this.copies?.stamp(id) ?? id });
    return new Replication({ options, random, nowMs: clocks.clusterNow(), saved, startsAsReplica });
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** Sets what executes the stream. To be called before anything else. */
  attach(processor: CommandProcessor): void {
    this.#processor = processor;
  }

  /** Begins, with the history that the data file has named. */
  start(saved: SavedHistory | null, startsAsReplica: boolean): void {
    this.#machine = this.#newMachine(saved, startsAsReplica);
    this.#machine.membership = this.#membership;
    this.#machine.saveWritesBy(this.rescue.save);
    this.rescue.sourceId = startsAsReplica ? null : '';
    this.position.begin();
    this.#awaitsPrimary = startsAsReplica;
    this.refresh();
    this.#parts.heartbeat.add('looking after replication', this.#tick);
    this.#hasStarted = true;
    this.#earlyOrder?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#parts.heartbeat.remove(this.#tick);
    this.rescue.end();
    this.#sender.close();
    this.#streamFiles.close();
    this.#upstream.close();
  }

  // ---- the rules ---------------------------------------------------------------------------------------------------

  #input(input: ReplicationInput): void {
    if (this.#isClosed) return;
    this.#machine.step(this.#parts.clocks.clusterNow(), input, this.#effects);
    this.#carryOut();
    this.#schedule();
  }

  #schedule(): void {
    if (this.isPending) return;
    this.isPending = true;
    this.#parts.turn.schedule();
  }

  /** Sends the replicas what was written. */
  settle(): void {
    this.isPending = false;
    if (this.#isClosed) return;
    this.#parts.watcher?.wrote();
    // Group commit: commands that have arrived during this turn share its mark, so every node handles fewer packets.
    this.#isGrouping = this.#membership !== null && this.#machine.wantsAcks && !this.#isGrouping;
    if (this.#isGrouping) {
      this.#parts.host.time.soon(() => this.#schedule());
      return;
    }
    const { clocks, appendOnly } = this.#parts;
    const nowMs = clocks.clusterNow();
    this.#replicas.reportSent((client, bytes) => {
      this.#machine.step(nowMs, { kind: 'sent', client, bytes }, this.#effects);
    });
    if (this.isLinkUp) {
      const file = appendOnly.isOn ? appendOnly : null;
      this.#machine.step(nowMs, { kind: 'fileProgress', file }, this.#effects);
    }
    this.#machine.settle(nowMs, this.#effects);
    this.#isSendingLittle = this.#replicas.isLittle(this.#effects);
    this.#carryOut();
    this.#isSendingLittle = false;
  }

  /** Carrying an effect out may cause inputs. Their effects follow those that are there already. */
  #carryOut(): void {
    if (this.#isCarryingOut) return;
    this.#isCarryingOut = true;
    const effects = this.#effects;
    try {
      for (let i = 0; i < effects.length; i++) {
        try {
          this.#carryOutOne(effects[i]);
        } catch (error) {
          this.#parts.guard.caught('carrying out what replication asks for', error);
        }
      }
    } finally {
      effects.length = 0;
      this.#isCarryingOut = false;
    }
    this.refresh();
  }

  #carryOutOne(effect: ReplicationEffect): void {
    switch (effect.kind) {
      case 'reply':
        this.#replicas.reply(effect.client, effect.bytes);
        break;
      case 'send':
        this.outputBytes += effect.bytes.length;
        this.#replicas.send(effect.client, effect.bytes);
        break;
      case 'close':
        this.#replicas.end(effect.client, STUCK.has(effect.why));
        break;
      case 'startSnapshot':
        this.#startSnapshot(effect.snapshot, effect.framing, effect.content);
        break;
      case 'snapshotResume':
        this.#sender.resume(effect.snapshot);
        break;
      case 'cancelSnapshot':
        this.#awaitedSnapshot = 0;
        this.#sender.cancel(effect.snapshot);
        break;
      case 'notice':
        this.#noticed(effect.notice);
        break;
      case 'waitDone': // Answers an input that the server never gives.
        break;
      default:
        this.#upstream.carryOut(effect);
    }
  }

  #noticed(notice: ReplicationNotice): void {
    const { heartbeat, watcher } = this.#parts;
    heartbeat.noteEvent();
    watcher?.replicationNoticed(notice);
    const { kind } = notice;
    if (kind === 'replicaOnline' || kind === 'partialSyncGranted') {
      this.#processor.moves.openSlots.sendAll();
    } else if (kind === 'partialSyncAccepted') this.#processor.moves.openSlots.closeAll();
    if (kind === 'partialSyncGranted') this.#processor.dataset.repeatReceiptLinks();
    this.#updateMessages(kind);
    if (notice.kind === 'linkDropped' && notice.why === 'retryLater') {
      this.#primaryHistoryId = historyInRefusal(notice.reply);
    }
    if (kind === 'promoted') this.position.begin();
    if (kind === 'promoted' || kind === 'partialSyncAccepted' || kind === 'fullSyncFinished')
      this.rescue.end();
    this.#linkLog.noticed(notice, (client) => this.#replicas.name(client));
    // PSYNC FAILOVER promotes a replica without REPLICAOF.
    if (kind === 'promoted') this.#noteInConfig('');
    this.failover.noticed(notice);
  }

  /** The numbered messages of a member are those of its stream. */
  #updateMessages(kind: ReplicationNotice['kind']): void {
    const { messages } = this.#processor;
    const hasSkipped = kind === 'partialSyncAccepted' && this.#machine.hasSkipped;
    if (kind === 'replicaOnline' || kind === 'partialSyncGranted') messages.replicaJoined();
    else if (hasSkipped) messages.clear();
  }

  /** A script that is paused has to be over first. */
  #startSnapshot(snapshot: number, framing: 'eof' | 'length', content: SnapshotContent): void {
    this.#awaitedSnapshot = snapshot;
    this.#processor.availability.whenIdle(() => {
      if (this.#awaitedSnapshot !== snapshot) return;
      this.#awaitedSnapshot = 0;
      this.#sender.start(snapshot, framing, content);
    });
  }

  /** Copies the state that commands look at all the time, and reports a change of it. */
  refresh(): void {
    const machine = this.#machine;
    const role = machine.isPrimary && !this.#awaitsPrimary ? 'primary' : 'replica';
    const { isLinkUp, isTorn } = machine;
    const goodReplicaCount = machine.countGoodReplicas(this.#parts.clocks.clusterNow());
    this.feed.isActive = machine.isWriting;
    if (
      role === this.role &&
      isLinkUp === this.isLinkUp &&
      isTorn === this.isTorn &&
      goodReplicaCount === this.goodReplicaCount
    ) {
      return;
    }
    this.role = role;
    this.isLinkUp = isLinkUp;
    this.isTorn = isTorn;
    this.goodReplicaCount = goodReplicaCount;
    this.#processor.stateChanged();
  }

  // ---- orders of the cluster's rules, and of REPLICAOF -------------------------------------------------------------

  /** Becomes, or stays, a replica of the server at that address. */
  follow(host: string, port: number, options: FollowOptions = {}): 'started' | 'already' {
    const { nodeId, promotes = false } = options;
    if (!this.#hasStarted) {
      this.#earlyOrder = () => this.follow(host, port, { nodeId });
      return 'started';
    }
    this.position.update();
    this.#awaitsPrimary = false;
    const { primaryAddress } = this.#machine;
    const isSame = primaryAddress?.host === host && primaryAddress.port === port;
    const isSameNode = nodeId === undefined ? isSame : primaryAddress?.nodeId === nodeId;
    if (!isSameNode) this.#primaryHistoryId = null;
    this.#noteInConfig(`${host} ${port}`);
    this.#input({ kind: 'follow', address: { host, port, nodeId }, promotes });
    this.#reviewWaits();
    return isSame ? 'already' : 'started';
  }

  followNobody(): void {
    if (!this.#hasStarted) {
      this.#earlyOrder = () => this.followNobody();
      return;
    }
    this.#awaitsPrimary = false;
    this.#input({ kind: 'followNobody' });
    this.#noteInConfig('');
  }

  /** Outside of a cluster CONFIG REWRITE keeps what REPLICAOF has said, for the next start. */
  #noteInConfig(replicaof: string): void {
    const { config } = this.#parts;
    if (!config.isOn('cluster-enabled')) config.note('replicaof', replicaof);
  }

  /** Null unless the shard has durable writes. */
  get membership(): DurableReplication | null {
    return this.#membership;
  }

  set membership(membership: DurableReplication | null) {
    this.#membership = membership;
    this.#machine.membership = membership;
  }

  /** Makes this primary count its writes, although it may have no replica. */
  startCounting(): void {
    this.position.update();
    this.#machine.startCounting();
    this.refresh();
  }

  /** Clients' writes are paused for a failover, so the stream has to stand still as well. */
  pause(isPaused: boolean): void {
    this.#input({ kind: 'pause', isPaused });
  }

  get slotFollowerCount(): number {
    return this.#machine.slotFollowerCount;
  }

  get hasOlderReplica(): boolean {
    return this.#machine.hasOlderReplica;
  }

  /** Whether all online replicas have all of the stream. */
  get isEveryReplicaUpToDate(): boolean {
    return this.#machine.isEveryReplicaUpToDate;
  }

  // ---- questions ---------------------------------------------------------------------------------------------------

  /** The rules of replication, to be read only. */
  get machine(): Replication {
    return this.#machine;
  }

  /** Bytes from the primary. */
  get inputBytes(): number {
    return this.#upstream.inputBytes;
  }

  get offset(): number {
    return this.#machine.offset;
  }

  /** The history that {@link offset} belongs to. */
  get historyId(): string {
    return this.#machine.id;
  }

  /** The offset that counts in an election: 0 until the data are known to be of the primary's history. */
  get offsetForRank(): number {
    const { isPrimary, isSynced, id, offset } = this.#machine;
    return isPrimary || isSynced || id === this.#primaryHistoryId ? offset : 0;
  }

  /** Until when the data are known to be those of the present primary; null = never. */
  get completeUntilMs(): Millis | null {
    return this.#machine.completeUntilMs;
  }

  get selectBytes(): number {
    return this.#machine.selectBytes;
  }

  /** @internal */
  get positionText(): string {
    return formatPosition(this.position.current);
  }

  /** @internal */
  releaseHistory(id: string): void {
    if (id === this.historyId) this.rescue.note('released', true);
  }

  savedHistory(): SavedHistory | null {
    return this.position.saved;
  }

  replicasAt(offset: number): number {
    return this.#machine.countAcked(offset);
  }

  replicasSyncedAt(offset: number): number {
    return this.#machine.countSynced(offset);
  }

  facts(): ReplicationFacts {
    const { inputBytes, outputBytes } = this;
    const facts = this.#machine.facts(this.#parts.clocks.clusterNow());
    const isMakingSnapshot = this.#sender.isMaking;
    const { storedBytes } = this.#streamFiles;
    return portFacts(facts, { inputBytes, outputBytes, isMakingSnapshot, storedBytes });
  }

  requestAcks(isForWrite?: boolean): void {
    this.#machine.requestAcks(isForWrite);
    this.#schedule();
  }

  changeId(): void {
    this.#machine.changeId();
  }

  // ---- replicas ----------------------------------------------------------------------------------------------------

  replicaCommand(session: Session, args: Arguments): void {
    if (this.identities.answer(session, args)) return;
    if (!session.isReplica && this.copies?.intercept(session, args)) return;
    if (this.#membership?.intercept(session, args)) return;
    this.position.update();
    this.#replicas.add(session);
    this.#input({
      kind: 'command',
      client: session.id,
      remoteHost: hostOf(session.address),
      args: this.identities.requestOf(session, args),
      hasPendingOutput: session.reply.length > 0 || session.transport.outputBytes > 0,
    });
    session.isReplica = this.#machine.isReplicaClient(session.id);
    this.#processor.replicasAcknowledged();
    this.failover.check();
  }

  /** Whether the client has sent REPLCONF, SYNC or PSYNC. */
  isReplicaConnection(session: Session): boolean {
    return this.#replicas.has(session.id);
  }

  replicaLeft(session: Session): void {
    this.identities.forget(session);
    if (!this.#replicas.remove(session)) return;
    this.#input({ kind: 'clientClosed', client: session.id });
    this.#reviewWaits();
  }

  /** CLUSTER SETSLOT does not wait for replicas that have left. */
  #reviewWaits(): void {
    this.#parts.host.time.soon(() => {
      if (!this.#isClosed) this.#processor.replicasAcknowledged();
    });
  }

  /** Bytes came from a replica, be it only an empty line. */
  replicaHeard(session: Session): void {
    this.#input({ kind: 'clientActive', client: session.id });
  }

  /** Output for a replica has left, so there is room for more. */
  replicaDrained(): void {
    if (!this.#isSendingLittle) this.#schedule();
  }

  // ---- the link to the primary -------------------------------------------------------------------------------------

  /** The primary learns how much of its stream the append-only file has on the disk. */
  fileSynced(): void {
    if (this.isLinkUp) this.#schedule();
  }

  /** The stream had REPLCONF GETACK. */
  acknowledge(): void {
    this.#input({ kind: 'getack' });
  }

  streamFailed(command: string | null, error: string): void {
    this.#upstream.streamFailed(command, error);
  }

  /** @internal */
  admitExtension(extension: string, isPatch: boolean): string | null {
    return this.#machine.admitExtension(extension, isPatch);
  }

  /** @internal */
  admitFeature(name: string): boolean {
    return this.#machine.admitFeature(name);
  }

  streamTorn(): void {
    this.#upstream.streamTorn();
  }
}
