// This server as a node of a cluster: the cluster's rules, the links through which they speak, the file in which their table is
// kept, and the questions that commands ask of them. Everything that happens in one turn is one batch of the rules.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import type {
  ClusterBus,
  ClusterInput,
  ElectionPolicy,
  LocalFacts,
  OperatorCommand,
  OperatorOutcome,
  RoleEffect,
  Route,
  RouteRequest,
} from '@slotmesh/cluster-core';
import { ClusterCore, type Probe } from '@slotmesh/cluster-core/internal';
import type { DefinitionsPort, Session } from '@slotmesh/commands';
import type { ClusterPort, CutOffPort, SingleShardPort } from '@slotmesh/commands/internal';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Random } from '@slotmesh/machine';
import type { SaveState } from '@slotmesh/slot-migration';
import {
  type BusTypeCount,
  type EndpointType,
  type LinkFacts,
  type LinkId,
  NO_NODE,
  type NodeIndex,
  type Topology,
} from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import { type HeldReplies, PositionWaits } from '../replies/position-waits.ts';
import type { ReplyBarrier } from '../replies/reply-barrier.ts';
import type { Clocks } from '../runtime/clocks.ts';
import { fileFailureText } from '../runtime/error-text.ts';
import type { Guard } from '../runtime/guard.ts';
import type { Heartbeat } from '../runtime/heartbeat.ts';
import type { Connection, FileFailure, Host, Log } from '../runtime/host.ts';
import type { Instruments } from '../runtime/instruments.ts';
import { secretRandom } from '../runtime/random.ts';
import { RepeatFilter } from '../runtime/repeat-filter.ts';
import type { Stage, Turn } from '../runtime/turn.ts';
import { clusterOptions } from './cluster-options.ts';
import type { CopiesPort } from './copies-port.ts';
import { Departure } from './departure.ts';
import { type Duplicate, DuplicateWatch } from './duplicate-watch.ts';
import { EventFeed } from './event-feed.ts';
import type { DurableWrites, SelfManagement, SentinelService } from './feature-ports.ts';
import { Features, MODULE_ID } from './features.ts';
import { openBus } from './node-bus.ts';
import { namesIn, wordNotice } from './notices.ts';
import { Outbox, type OutboxActions } from './outbox.ts';
import { SavePace } from './save-pace.ts';
import type { TableFile } from './table-file.ts';

/** A PING that is not answered after this time is an event, so that the time at which the answer is missed is precise. */
const LATE_ANSWER_MS = 1000;
/** A save of nodes.conf hangs if it takes a node timeout, and at least this long. */
const SAVE_TIMEOUT_MS_MIN = 3000;
/** A failure report counts for this many node timeouts. */
const REPORT_VALIDITY = 2;
const OWN_VOTE =
  'This node has voted for its own replica, and takes no writes until it learns the outcome. If that replica is gone for good, remove it with CLUSTER FORGET';

export interface ClusterNodeParts {
  readonly host: Host;
  readonly runId: string;
  readonly config: Config;
  readonly log: Log;
  readonly guard: Guard;
  readonly clocks: Clocks;
  readonly turn: Turn;
  readonly heartbeat: Heartbeat;
  readonly random: Random;
  readonly topology: Topology;
  readonly file: TableFile;
  readonly barrier: ReplyBarrier;
  readonly facts: Required<LocalFacts>;
  readonly electionPolicy?: ElectionPolicy | undefined;
  readonly instruments: Instruments;
  /** Messages for the subscribers here, and slots that are served elsewhere now. */
  readonly deliver: OutboxActions['deliver'];
  readonly slotsLost: OutboxActions['slotsLost'];
  readonly role: OutboxActions['role'];
  /** @internal This process stands aside for another one with its id. `isCopy`: it runs on a copy of that one's files. */
  readonly displaced?: (isCopy: boolean) => void;
  /** A batch has been carried out, so the table may have changed. */
  readonly settled?: () => void;
}

/** A server as a node of a cluster. */
export class ClusterNode implements ClusterPort, Stage {
  readonly bus: ClusterBus<Connection>;
  readonly core: ClusterCore;
  readonly departure: Departure;
  readonly events: EventFeed;
  readonly runId: string;
  readonly features: Features;
  /** The features that commands ask. Set once, before the bus listens. */
  definitions: DefinitionsPort | null = null;
  durable: DurableWrites | null = null;
  cutOff: CutOffPort | null = null;
  copies: CopiesPort | null = null;
  automation: SelfManagement | null = null;
  /** @internal */
  singleShard: SingleShardPort | null = null;
  /** @internal */
  sentinel: SentinelService | null = null;
  /** @internal */
  loads: { isLoading(node: NodeIndex): boolean } | null = null;
  /** Something has happened since the last batch was settled. */
  isPending = false;
  readonly #parts: ClusterNodeParts;
  readonly #outbox: Outbox;
  /** The replies that wait for nodes.conf. */
  readonly #waits = new PositionWaits();
  readonly #repeats: RepeatFilter;
  readonly #tick = (): void => this.#onBeat();
  /** Changes of the role wait until the data are loaded, because replication starts with their history. Null afterwards. */
  #earlyRoles: RoleEffect[] | null = [];
  #isClosed = false;
  #hasFailedToSave = false;
  readonly #pace: SavePace;
  readonly #duplicates: DuplicateWatch;

  constructor(parts: ClusterNodeParts) {
    this.#parts = parts;
    this.runId = parts.runId;
    const { host, config, log, clocks, turn, topology, random, facts, instruments } = parts;
    this.#pace = new SavePace(topology);
    this.#duplicates = new DuplicateWatch(topology);
    this.#repeats = new RepeatFilter(host.time);
    this.events = new EventFeed(parts.runId, host.time);
    this.features = new Features(topology, parts.guard);
    this.core = new ClusterCore({
      topology,
      random,
      secrets: secretRandom(host),
      facts,
      nowMs: clocks.clusterNow(),
      options: { ...clusterOptions(config), electionPolicy: parts.electionPolicy },
      savesInBackground: true,
      savedAddress: parts.file.loadedAddress,
      ...(instruments.shareEntry !== undefined && { shareEntry: instruments.shareEntry }),
    });
    this.bus = openBus(parts, {
      core: this.core,
      input: (input) => this.#input(input),
      ping: (link) => this.probe(this.core.nodeOfLink(link)),
    });
    this.departure = new Departure({
      core: this.core,
      log,
      execute: (command) => this.execute(command),
      later: (task) =>
        host.time.soon(() => {
          if (!this.#isClosed) parts.guard.run('shutting down', task);
        }),
    });
    this.#outbox = new Outbox({
      save: (isAwaited) => (isAwaited ? this.save() : this.#saveSoon()),
      link: (effect) => {
        if (effect.kind === 'send') {
          instruments.cluster?.sending(effect.link, effect.message);
          this.bus.send(effect.link, effect.message);
        } else if (effect.kind === 'connect') this.bus.connect(effect.link, effect.address);
        else this.bus.disconnect(effect.link);
      },
      deliver: (effect) => {
        instruments.cluster?.delivered(effect);
        parts.deliver(effect);
      },
      slotsLost: parts.slotsLost,
      notice: (notice) => {
        parts.heartbeat.noteEvent();
        instruments.cluster?.noticed(notice);
        this.events.add(notice);
        this.#duplicates.noticed(notice);
        const [level, line] = wordNotice(notice, namesIn(topology));
        log[level](line);
        if (notice.kind === 'twinFound' && notice.standsAside)
          parts.displaced?.(notice.isCopy === true);
      },
      role: (effect) => {
        for (const feature of this.features.all) feature.beforeRole?.(effect);
        if (this.#earlyRoles === null) parts.role(effect);
        else this.#earlyRoles.push(effect);
      },
    });
    config.follow(
      () => clusterOptions(config),
      (options) => {
        this.core.options = { ...this.core.options, ...options };
        this.#schedule();
      },
    );
    parts.file.follow(topology, {
      saving: () => this.core.step(clocks.clusterNow(), { kind: 'saving' }, this.#outbox),
      additions: () => this.features.all.map((feature) => feature.saving?.()),
      saved: (position) => this.#saved(position),
      failed: (failure) => this.#saveFailed(failure),
    });
    // This source may settle the rules, which moves what the others wait for.
    parts.barrier.addFirst({
      isAwaited: (session) => session.awaitsSave !== 'nothing',
      hold: (replies, session) => this.#holdFor(session, replies),
    });
    turn.setStage('cluster', this);
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  /** The data that the server starts with are loaded; `isMissing`: there was no file; `mayBeBehind`: it may lack the last writes. To be called before {@link start}. */
  dataLoaded(isMissing: boolean, mayBeBehind = false): void {
    const nowMs = this.#parts.clocks.clusterNow();
    const early = this.#earlyRoles ?? [];
    this.#earlyRoles = null;
    for (const effect of early) this.#parts.role(effect);
    this.core.dataLoaded(nowMs, isMissing, this.#outbox, this.automation === null);
    if (mayBeBehind) this.compareCopies({});
    this.#schedule();
  }

  /** See `ClusterCore.dataMayBeBehind`. */
  compareCopies(given: Parameters<ClusterCore['dataMayBeBehind']>[2]): void {
    this.core.dataMayBeBehind(this.#parts.clocks.clusterNow(), this.#outbox, given);
    this.#schedule();
  }

  /** Saves the table for the first time in this life, then starts the ticks. `done` is told why the table cannot be saved. */
  start(done: (failure: FileFailure | null) => void): void {
    this.saveThen((failure) => {
      if (failure === null && !this.#isClosed) {
        this.#parts.heartbeat.add("looking after the cluster's rules", this.#tick);
        for (const feature of this.features.all) feature.start?.();
      }
      done(failure);
    });
  }

  /** Saves the table. `done` gets null when it is on the disk, or why it cannot be saved. */
  saveThen(done: (failure: FileFailure | null) => void): void {
    const { file } = this.#parts;
    this.#waits.hold(
      { release: () => done(null), refuse: () => done(file.failure) },
      file.save(),
      true,
    );
  }

  /** Ends the node. With `saves`, the table is written once more. */
  close(saves: boolean, done: () => void): void {
    this.#isClosed = true;
    this.#parts.heartbeat.remove(this.#tick);
    this.#outbox.dropPromises();
    this.bus.close();
    this.features.close(() => this.#parts.file.close(saves, done));
  }

  #onBeat(): void {
    this.#pace.followsReshard = false;
    if (this.#pace.isDeferred) this.#saveSoon();
    this.#parts.file.watch(Math.max(this.core.options.nodeTimeoutMs, SAVE_TIMEOUT_MS_MIN));
    if (this.#awaitsAnswer()) this.#parts.heartbeat.noteEvent();
    // Before the tick, which ends a stall of this process.
    this.events.noteLease(this.holdsLease);
    this.features.tick();
    this.#input({ kind: 'tick' });
    const isWaiting = this.core.mayHaveSuccessor && !this.core.hasSteppedDown;
    if (isWaiting && this.#repeats.passes('own vote')) this.#parts.log.warning(OWN_VOTE);
  }

  /** Whether the write lease is open, or durable writes stand in for it; null for a node without slots. */
  get holdsLease(): boolean | null {
    const { topology } = this;
    if (!topology.isVoter(topology.self)) return null;
    return this.core.reliesOnKeepers || !this.lacksLease;
  }

  /** Whether this node has slots, and no recent answers of a majority of the voters. */
  get lacksLease(): boolean {
    const { topology } = this;
    if (!topology.isVoter(topology.self)) return false;
    // The lease remembers a refusal for the rest of its millisecond. Asking about the one before keeps this look from refusing a write.
    return !this.core.mayWrite(this.#parts.clocks.clusterNow() - 1);
  }

  /** Whether a node has owed an answer for so long that it may be failing. */
  #awaitsAnswer(): boolean {
    const { topology } = this;
    const lateMs = this.#parts.clocks.clusterNow() - LATE_ANSWER_MS;
    for (const node of topology.nodes()) {
      const sentMs = topology.pingSentMs(node);
      if (sentMs !== 0 && sentMs < lateMs) return true;
    }
    return false;
  }

  // ---- saves -------------------------------------------------------------------------------------------------------

  /** Has nodes.conf saved. Returns the position that stands for the present state, or null while saving fails. */
  save(): number | null {
    const { file, heartbeat, clocks } = this.#parts;
    heartbeat.noteEvent();
    this.#pace.noteSave(clocks.clusterNow());
    const position = file.save();
    return file.failure === null ? position : null;
  }

  /** For a change that no message waits for. */
  #saveSoon(): number | null {
    if (!this.#pace.defers(this.#parts.clocks.clusterNow())) return this.save();
    this.#pace.isDeferred = true;
    this.#parts.heartbeat.noteEvent();
    return null;
  }

  #saved(position: number): void {
    const { file, log } = this.#parts;
    if (this.#hasFailedToSave) {
      this.#hasFailedToSave = false;
      log.warning(`Cluster config file ${file.path} can be saved again`);
    }
    for (const feature of this.features.all) feature.saved?.();
    this.#input({ kind: 'saved' });
    this.#outbox.saved(position);
    this.#waits.saved(position);
  }

  #saveFailed(failure: FileFailure): void {
    const { file, log } = this.#parts;
    const reason = fileFailureText(failure);
    this.#hasFailedToSave = true;
    this.#outbox.dropPromises();
    this.#waits.failed();
    this.#input({ kind: 'saveFailed', reason });
    if (!this.#repeats.passes('save')) return;
    log.warning(
      `Can't update cluster config file ${file.path}: ${reason}. ` +
        'Until it can be saved this node serves its clients, but gives no votes and takes no changes of the cluster.',
    );
  }

  #holdFor(session: Session, replies: HeldReplies): number {
    const hasChanged = session.awaitsSave === 'changed';
    session.awaitsSave = 'nothing';
    return Number(this.holdUnsaved(replies, hasChanged));
  }

  /**
   * True: the replies have to wait for a save, and will be released or refused. `hasChanged`: they acknowledge a change, and do not
   * only show the state.
   */
  holdUnsaved(replies: HeldReplies, hasChanged: boolean): boolean {
    const { saveState } = this;
    if (saveState === 'saved') return false;
    if (saveState === 'failing') {
      // Changes are refused while saving fails, but the first failure may follow a change.
      if (hasChanged) this.#parts.host.time.soon(() => replies.refuse());
      return hasChanged;
    }
    this.#waits.hold(replies, this.#parts.file.position, hasChanged);
    return true;
  }

  /** Whether nodes.conf has the present state. */
  get saveState(): SaveState {
    if (this.isPending) this.settle();
    if (this.#pace.isDeferred) this.save();
    const { failure, position, savedPosition } = this.#parts.file;
    if (failure !== null) return 'failing';
    return position === savedPosition ? 'saved' : 'pending';
  }

  /** Why nodes.conf cannot be saved; null: it can. */
  get saveError(): string | null {
    const { failure } = this.#parts.file;
    return failure === null ? null : fileFailureText(failure);
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  #input(input: ClusterInput): void {
    if (this.#isClosed || this.automation?.declines(input)) return;
    const { clocks, guard, heartbeat, instruments } = this.#parts;
    instruments.cluster?.stepping(input);
    try {
      this.core.step(clocks.clusterNow(), input, this.#outbox);
    } catch (error) {
      guard.caught("carrying out the cluster's rules", error);
    }
    if (input.kind === 'message') this.features.observe(input.link, input.message);
    // New nodes are connected to at the next beats, and a cluster that is down recovers at one. A new node just waits.
    const { linkedCount, size, clusterState } = this.topology;
    const isNew = size === 1 && this.topology.census.voters === 0;
    if (linkedCount !== size - 1 || (clusterState === 'fail' && !isNew)) heartbeat.noteEvent();
    this.#schedule();
  }

  #schedule(): void {
    if (this.isPending) return;
    this.isPending = true;
    this.#parts.turn.schedule();
  }

  /** Ends the batch. */
  settle(): void {
    this.isPending = false;
    if (this.#isClosed) return;
    this.core.settle(this.#parts.clocks.clusterNow(), this.#outbox);
    this.#parts.instruments.cluster?.settled();
    this.#outbox.flush();
    const { publishers } = this.#parts.barrier;
    if (publishers.hasWaiting && !this.bus.isCongested) publishers.release();
    for (const feature of this.features.all) feature.settle();
    this.#parts.settled?.();
    this.departure.settled();
  }

  // ---- what commands ask -------------------------------------------------------------------------------------------

  get topology(): Topology {
    return this.core.topology;
  }

  /** @internal */
  get duplicate(): Duplicate | null {
    return this.#duplicates.duplicate;
  }

  get endpointType(): EndpointType {
    return this.#parts.config.text('cluster-preferred-endpoint-type') as EndpointType;
  }

  get tlsCluster(): boolean {
    return this.#parts.file.tlsCluster;
  }

  /** Connections that the bus has, or will have when every member is connected: one in each direction. */
  get connectionCount(): number {
    return Math.max(this.bus.size, 2 * (this.topology.size - 1));
  }

  serves(slot: number, write: boolean): boolean {
    return this.core.serves(this.#parts.clocks.clusterMs(), slot, write);
  }

  mayWrite(): boolean {
    return this.core.takesWrites(this.#parts.clocks.clusterMs());
  }

  worked(ms: number): void {
    this.core.worked(ms);
  }

  isPrimaryFor(ms: number): boolean {
    return this.core.isPrimaryUntil(this.#parts.clocks.clusterNow() + ms);
  }

  route(request: RouteRequest): Route {
    return this.core.route(this.#parts.clocks.clusterMs(), request);
  }

  /** Carries a command of an operator out at once. Its reply waits for the save: see {@link holdUnsaved}. */
  execute(command: OperatorCommand): OperatorOutcome {
    if (command.kind === 'setSlot' && command.mode === 'follow') this.#pace.followsReshard = true;
    const carryOut = (order: OperatorCommand): OperatorOutcome =>
      this.core.execute(this.#parts.clocks.clusterNow(), order, this.#outbox);
    const outcome = this.features.execute(command, carryOut);
    this.#parts.instruments.cluster?.executed(command, outcome);
    this.settle();
    return outcome;
  }

  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array, isNumbered?: true): void {
    const input = { kind: 'publish', sharded, channel, message } as const;
    const send = (): void => this.#input(isNumbered ? { ...input, isNumbered } : input);
    const sizeBytes = channel.length + message.length;
    if (this.bus.isCongested) this.#parts.barrier.publishers.isPulled = true;
    if (!this.features.all.some((feature) => feature.holdPublished?.(sizeBytes, send))) send();
  }

  /** See `ClusterCore`. */
  standAside(on: boolean): void {
    this.core.standAside(this.#parts.clocks.clusterNow(), on, this.#outbox);
    this.#schedule();
  }

  /** See `ClusterCore`. */
  claimSlots(slots: SlotSet): void {
    this.core.claimSlots(slots);
    this.#schedule();
  }

  /** See `ClusterCore`. */
  yieldSlots(slots: SlotSet, owner: NodeIndex): void {
    this.core.yieldSlots(slots, owner, this.#outbox);
    this.#schedule();
  }

  /** See `ClusterCore`. */
  follow(primary: NodeIndex): void {
    this.core.follow(this.#parts.clocks.clusterNow(), primary, this.#outbox);
    this.settle();
  }

  /** See `ClusterCore`. */
  probe(node: NodeIndex): Probe {
    this.#schedule();
    return this.core.probe(this.#parts.clocks.clusterNow(), node, this.#outbox);
  }

  /** See `ClusterCore`. */
  followKeepers(isOn: boolean, skipsVotes: boolean): void {
    if (this.core.followKeepers(isOn, skipsVotes)) this.#schedule();
  }

  /** Sends a message of a feature. Returns false if that member is unknown, or cannot get one now. `onAnyLink`: see `ClusterCore`. */
  sendTo(member: string, type: number, payload: Uint8Array, onAnyLink = false): boolean {
    const node = this.topology.find(member);
    if (node === NO_NODE) return false;
    this.sendModule(node, { moduleId: MODULE_ID, type, payload }, onAnyLink);
    return this.core.reachesOwnKind(node);
  }

  /** See `ClusterCore`. */
  succeed(): void {
    this.core.succeed();
    this.#schedule();
  }

  /** Whether the data are incomplete, so that this replica must not be promoted. */
  get isLoading(): boolean {
    return this.#parts.facts.isLoading();
  }

  sendModule(
    node: NodeIndex | { readonly link: LinkId },
    content: Omit<ModuleMessage, 'kind' | 'header'>,
    onAnyLink = false,
  ): void {
    this.core.sendModule(this.#parts.clocks.clusterNow(), node, content, this.#outbox, onAnyLink);
    this.#schedule();
  }

  get replicationOffset(): number {
    return this.#parts.facts.replicationOffset();
  }

  failureReportCount(node: NodeIndex): number {
    const validMs = REPORT_VALIDITY * this.core.options.nodeTimeoutMs;
    return this.topology.failureReportCount(node, this.#parts.clocks.clusterNow() - validMs);
  }

  linkFacts(link: LinkId): LinkFacts | undefined {
    return this.bus.factsOf(link);
  }

  messageCounts(): Iterable<BusTypeCount> {
    return this.core.stats.entries();
  }

  get byteCounts(): ClusterBus<Connection>['byteCounts'] {
    return this.bus.byteCounts;
  }

  resetStats(): void {
    this.core.stats.reset();
    this.bus.resetCounts();
  }

  get linkBytes(): number {
    return this.bus.waitingBytes + this.#outbox.publishedBytes;
  }

  get linksBufferLimitExceeded(): number {
    return this.bus.bufferLimitExceeded;
  }

  killLinks(direction: 'to' | 'from' | 'all', node: NodeIndex): void {
    this.core.killLinks(this.#parts.clocks.clusterNow(), direction, node, this.#outbox);
    this.#schedule();
  }

  dropPackets(type: number): void {
    this.bus.dropFilter = type;
  }

  closeLinkOnPacketDrop(on: boolean): void {
    this.bus.closesOnDrop = on;
  }

  setDebugOption(name: 'noReconnection' | 'noRandomPing', on: boolean): void {
    this.core.options = { ...this.core.options, [name]: on };
  }
}
