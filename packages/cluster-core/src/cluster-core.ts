// The rules of a cluster node as one machine. It joins gossip and failover over one table, computes
// the cluster's state once per batch, and decides where a command is served.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { type Answering, decideAnswering, Failover } from '@slotmesh/failover/internal';
import {
  type IgnoredReason,
  isInbound,
  type MessageCounts,
  type ShareEntry,
} from '@slotmesh/gossip';
import { Agreement, Gossip, type Probe } from '@slotmesh/gossip/internal';
import type { EffectSink, Millis, Random, StateMachine, WithDefaults } from '@slotmesh/machine';
import {
  checkInvariants,
  type LinkId,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
  type Topology,
} from '@slotmesh/topology';
import { ClusterState } from './cluster-state.ts';
import type {
  ClusterEffect,
  ClusterInput,
  ClusterNotice,
  ClusterOptions,
  LocalFacts,
  OperatorCommand,
  OperatorOutcome,
  Route,
  RouteRequest,
} from './contract.ts';
import { FailoverSink } from './failover-sink.ts';
import { LateResume } from './late-resume.ts';
import { Lease } from './lease.ts';
import { comparisonWaitMs, mayHaveReplicas, recoveryWaitMs } from './loaded-data.ts';
import { needsSave, Operator } from './operator.ts';
import { clusterOptionsOf } from './options.ts';
import { decideRoute } from './route.ts';
import { SlotChanges } from './slot-changes.ts';
import { StrayKeys } from './stray-keys.ts';

/** What the machine is made of. */
export interface ClusterCoreParts {
  /** As it was saved, or with this node alone. The node's own row has the ports on which it listens. */
  readonly topology: Topology;
  readonly options: ClusterOptions;
  readonly random: Random;
  readonly facts: LocalFacts;
  readonly nowMs: Millis;
  /** For many machines in one process; see {@link ShareEntry}. */
  readonly shareEntry?: ShareEntry;
  /** Messages do not wait for saves: see `GossipParts`. */
  readonly savesInBackground?: boolean;
  /** See `GossipParts`. */
  readonly savedAddress?: NodeAddress | undefined;
  /** Source of secret tokens. It must be unpredictable in a real node. Default: `random`. */
  readonly secrets?: Random;
}

/** A bus connection with a known node. */
export interface BusLink {
  readonly link: LinkId;
  /** `to`: this node opened it. */
  readonly direction: 'to' | 'from';
  readonly node: NodeIndex;
  /** Unix milliseconds. */
  readonly createdMs: Millis;
}

/**
 * The rules of a cluster node. A batch is any number of {@link step}s and {@link execute}s,
 * followed by one {@link settle}. Then the caller carries out the effects of the batch, durable
 * saves first.
 */
export class ClusterCore implements StateMachine<ClusterInput, ClusterEffect> {
  readonly topology: Topology;
  readonly #gossip: Gossip;
  readonly #failover: Failover;
  readonly #failoverSink: FailoverSink;
  readonly #facts: Required<LocalFacts>;
  readonly #clusterState: ClusterState;
  readonly #lease: Lease;
  readonly #lateResume: LateResume;
  readonly #operator: Operator;
  readonly #slotChanges: SlotChanges;
  #options: ClusterOptions;
  #stalledUntilMs: Millis = 0;
  /** Why nodes.conf cannot be saved; null = it can be saved. */
  #saveFailure: string | null = null;
  readonly #strayKeys: StrayKeys;
  /** The state was 'fail' at the last check, so it may change with time alone. */
  #isStateCheckDue = true;
  /** The state depends on something outside the table that has changed. */
  #isStateStale = false;
  /** At the last check of the state. */
  #hasSlots = false;
  #isInDoubt = false;
  /** Of the last {@link decideAnswering}, so that a command only reads a field. */
  #needsLease = true;
  /** See {@link succeed}. */
  #predecessor: NodeIndex = NO_NODE;
  /** See {@link followKeepers}. */
  #reliesOnKeepers = false;
  #skipsVotes = false;

  constructor(parts: WithDefaults<ClusterCoreParts> & { readonly facts: Required<LocalFacts> }) {
    const { topology, random, facts, nowMs } = parts;
    const options = clusterOptionsOf(parts.options);
    this.topology = topology;
    this.#facts = facts;
    this.#options = options;
    this.#gossip = new Gossip({ ...parts, options, facts });
    this.#failover = new Failover({ topology, options, random, facts, nowMs, tellsEpochs: true });
    this.#failoverSink = new FailoverSink(this.#gossip);
    this.#clusterState = new ClusterState(nowMs, topology);
    this.#strayKeys = new StrayKeys(topology, facts, this.#gossip);
    this.#lease = new Lease(topology, this.#gossip, nowMs);
    this.#lateResume = new LateResume(this.#gossip, this.#failover, this.#lease);
    const operatorParts = {
      topology,
      facts,
      gossip: this.#gossip,
      failover: this.#failover,
      failoverSink: this.#failoverSink,
    };
    this.#slotChanges = new SlotChanges(operatorParts);
    this.#operator = new Operator(operatorParts, this.#slotChanges);
  }

  get options(): ClusterOptions {
    return this.#options;
  }

  /**
   * Replaces the configuration, as CONFIG SET does. The announced address and names are in the
   * table at once, and other nodes get them with the next {@link settle}. The rest takes effect at
   * the next step.
   */
  set options(given: ClusterOptions) {
    const options = clusterOptionsOf(given);
    this.#isStateStale ||= options.requireFullCoverage !== this.#options.requireFullCoverage;
    this.#options = options;
    this.#applyOptions();
  }

  #applyOptions(): void {
    // A candidate that cannot save its epoch sends no vote requests, but would keep other replicas
    // from winning in that epoch.
    const options =
      this.#saveFailure === null ? this.#options : { ...this.#options, replicaNoFailover: true };
    this.#gossip.options = options;
    this.#failover.options = this.#skipsVotes ? { ...options, replicaNoFailover: true } : options;
    this.#lease.invalidate();
    this.#updateAnswering();
  }

  #updateAnswering(): Answering {
    const answering = decideAnswering({
      census: this.topology.census,
      assignedSlots: this.topology.assignedSlotCount,
      options: this.#options,
      isInDoubt: this.#isInDoubt,
      holdsReplies: this.#facts.hasDurableWrites(),
      reliesOnKeepers: this.#reliesOnKeepers,
    });
    this.#needsLease = answering.needsLease;
    return answering;
  }

  #noteSave(failure: string | null): void {
    if (this.#saveFailure === failure) return;
    this.#saveFailure = failure;
    this.#applyOptions();
  }

  step(nowMs: Millis, input: ClusterInput, effects: EffectSink<ClusterEffect>): void {
    if (input.kind === 'saveFailed') {
      this.#noteSave(input.reason);
      return;
    }
    if (input.kind === 'saved') this.#noteSave(null);
    this.#gossip.step(nowMs, input, effects);
    const sink = this.#failoverSink.at(nowMs, effects);
    for (const news of this.#gossip.takeNews()) {
      this.#failover.step(nowMs, news, sink);
      if (news.kind === 'replicationCycle') this.#strayKeys.cycleBroken(effects);
    }
    // Commands may run before the batch ends, and the voters may have changed.
    if (this.#gossip.isStateDirty) this.#lease.invalidate();
    if (input.kind !== 'tick') return;
    this.#lease.tick(nowMs);
    const mayBeReplaced = this.#needsLease && this.#failover.isPaused;
    this.#failover.step(nowMs, input, mayBeReplaced ? this.#lateResume.holding(nowMs, sink) : sink);
    this.#finishImports(nowMs, effects);
    this.#isStateCheckDue = true;
    if (this.#gossip.stalledUntilMs === this.#stalledUntilMs) return;
    this.#stalledUntilMs = this.#gossip.stalledUntilMs;
    this.#lease.invalidate();
  }

  #finishImports(nowMs: Millis, effects: EffectSink<ClusterEffect>): void {
    const slots = this.#gossip.findReleasedImports(nowMs, effects);
    if (slots.length === 0 || this.#saveFailure !== null) return;
    // A primary that was replaced, and does not know it yet, would win its slots back with the new config epoch.
    if (this.topology.isPrimary(this.topology.self) && !this.mayWrite(nowMs)) return;
    this.#slotChanges.finishImports(nowMs, slots, effects);
  }

  /**
   * Ends a batch: carries on with elections, reports a new role, computes the cluster's state,
   * requests the save that the batch needs, and announces this node's news.
   */
  settle(nowMs: Millis, effects: EffectSink<ClusterEffect>): void {
    if (this.#predecessor !== NO_NODE) this.#replacePredecessor(nowMs, effects);
    this.#failover.settle(nowMs, this.#failoverSink.at(nowMs, effects));
    // The replica would claim the slots that are being handed over to another primary.
    this.#gossip.isPaused = this.#failover.isPaused && !this.#gossip.isHandingOver;
    this.#strayKeys.settle(this.#failoverSink.takePromotion(), effects);
    const isDirty = this.#gossip.takeStateDirty() || this.#isStateStale;
    this.#isStateStale = false;
    if (isDirty) this.#lease.invalidate();
    if (isDirty || (this.#isStateCheckDue && this.topology.clusterState === 'fail')) {
      this.#isStateCheckDue = false;
      this.#updateState(nowMs, effects);
    }
    this.#gossip.settle(nowMs, effects);
    this.#lateResume.settle(nowMs, effects);
  }

  #updateState(nowMs: Millis, effects: EffectSink<ClusterEffect>): void {
    const { topology } = this;
    const notify = (notice: ClusterNotice): void => void effects.push({ kind: 'notice', notice });
    const state = this.#clusterState;
    const formerReason = state.downReason;
    this.#isInDoubt = !this.#gossip.mayServe(nowMs);
    if (state.update(nowMs, topology, this.#options, this.#updateAnswering())) {
      notify({ kind: 'stateChanged', state: topology.clusterState });
    }
    const reason = state.downReason;
    if (reason !== null && reason !== formerReason) notify({ kind: 'clusterDown', reason });
    const hadSlots = this.#hasSlots;
    this.#hasSlots = topology.isVoter(topology.self);
    if (hadSlots && !this.#hasSlots && topology.isPrimary(topology.self)) {
      notify({ kind: 'lastSlotLost' });
    }
  }

  /**
   * To be called once, when the data of this process has been loaded. `isMissing`: there was
   * nothing to load. `adoptsSlots`: a primary takes the slots without an owner in which it has keys.
   * Changes are saved with the batch's {@link settle}.
   */
  dataLoaded(
    nowMs: Millis,
    isMissing: boolean,
    effects: EffectSink<ClusterEffect>,
    adoptsSlots = true,
  ): void {
    const { topology } = this;
    if (topology.isReplica(topology.self)) return;
    const waitMs =
      isMissing && this.#options.recoverySilence
        ? recoveryWaitMs(topology, this.#options.nodeTimeoutMs)
        : 0;
    if (waitMs > 0) {
      this.#gossip.stepDown(nowMs, nowMs + waitMs, effects);
      effects.push({ kind: 'notice', notice: { kind: 'dataMissing', waitMs } });
    }
    // With durable writes, the keepers tell a primary that it was replaced.
    if (!this.#reliesOnKeepers) this.#clusterState.loaded(nowMs, topology, this.#options);
    this.#strayKeys.loaded(adoptsSlots, effects);
  }

  /**
   * To be called after {@link dataLoaded} if the data may lack writes. A primary then serves nothing
   * until it knows that no replica is ahead of it, and steps down if one is. `offset` replaces its own
   * offset in that comparison, and `waitMs` the limit of a node timeout and 3 s.
   */
  dataMayBeBehind(
    nowMs: Millis,
    effects: EffectSink<ClusterEffect>,
    given: { readonly offset?: number; readonly waitMs?: number } = {},
  ): void {
    const { recoverySilence, nodeTimeoutMs } = this.#options;
    if (!recoverySilence || this.hasSteppedDown || !mayHaveReplicas(this.topology)) return;
    const waitMs = given.waitMs ?? comparisonWaitMs(nodeTimeoutMs);
    this.#gossip.compareOffsets(nowMs + waitMs, given.offset);
    effects.push({ kind: 'notice', notice: { kind: 'dataMayBeBehind', waitMs } });
  }

  /**
   * Whether the replicas of this primary have, or may have, more data than it has. Meanwhile PSYNC
   * and SYNC have to be refused with `-LOADING`, so that replicas try again. Otherwise they would
   * discard their data.
   */
  get withholdsData(): boolean {
    return this.#gossip.withholdsData;
  }

  /** Whether both this replica and its primary know the replica's present address. @internal */
  get isReachedByPrimary(): boolean {
    return this.#gossip.isReachedByPrimary;
  }

  /** Whether this primary started without all its data and leaves its place to its replicas. It then {@link withholdsData}. */
  get hasSteppedDown(): boolean {
    return this.#gossip.hasSteppedDown;
  }

  /** @deprecated Use {@link hasSteppedDown}. */
  isSilent(_nowMs: Millis): boolean {
    return this.hasSteppedDown;
  }

  /** Makes this primary step down until a replica has replaced it, however long that takes; or ends that. */
  standAside(nowMs: Millis, on: boolean, effects: EffectSink<ClusterEffect>): void {
    if (on) this.#gossip.stepDown(nowMs, Number.POSITIVE_INFINITY, effects);
    else this.#gossip.endStepDown();
  }

  /** Makes this primary the owner of slots, with a new config epoch. The caller knows that no other node can have their writes. */
  claimSlots(slots: SlotSet): void {
    // A message of the same batch may have made this node a replica.
    if (this.topology.isReplica(this.topology.self)) return;
    this.topology.assignSlots(slots, this.topology.self);
    this.#gossip.bumpEpoch();
    this.#gossip.noteOwnChange(true);
  }

  /** Gives this primary a new shard id, which its replicas inherit. @internal */
  setShardId(shardId: string): void {
    this.topology.setShardId(this.topology.self, shardId);
    this.#gossip.noteOwnChange(true);
  }

  /** Gives slots of this primary to another one, or to `NO_NODE`. Their keys stay. The caller knows that they are not this node's. */
  yieldSlots(slots: SlotSet, owner: NodeIndex, effects: EffectSink<ClusterEffect>): void {
    if (owner === NO_NODE) this.topology.unassignSlots(slots);
    else this.topology.assignSlots(slots, owner);
    this.#gossip.noteOwnChange(true);
    effects.push({ kind: 'slotsLost', slots: [...slots], deleteKeys: false });
  }

  /**
   * Has this replica replace its primary at the next {@link settle}, with a new config epoch and without votes. The caller knows that
   * no write is lost.
   */
  succeed(): void {
    this.#predecessor = this.topology.primaryOf(this.topology.self);
  }

  #replacePredecessor(nowMs: Millis, effects: EffectSink<ClusterEffect>): void {
    const predecessor = this.#predecessor;
    this.#predecessor = NO_NODE;
    // A message of the same batch may have changed the primary.
    if (this.topology.primaryOf(this.topology.self) !== predecessor) return;
    this.#failover.succeed(nowMs, this.#failoverSink.at(nowMs, effects));
    this.#gossip.noteUnvotedPromotion(nowMs, effects);
  }

  /**
   * `isOn`: this node's shard has durable writes. Its record then decides who may answer, so the shard needs neither the lease nor a
   * majority of the voters. `skipsVotes`: this replica does not ask the voters to elect it. Returns whether that is a change.
   */
  followKeepers(isOn: boolean, skipsVotes: boolean): boolean {
    if (isOn === this.#reliesOnKeepers && skipsVotes === this.#skipsVotes) return false;
    this.#isStateStale ||= isOn !== this.#reliesOnKeepers;
    this.#reliesOnKeepers = isOn;
    this.#skipsVotes = skipsVotes;
    this.#applyOptions();
    return true;
  }

  /** See {@link followKeepers}. */
  get reliesOnKeepers(): boolean {
    return this.#reliesOnKeepers;
  }

  /** Whether the links of a member have closed, and its port refuses a new one. Its process may be alive all the same. */
  isRefusedBy(node: NodeIndex): boolean {
    return this.#gossip.isRefusedBy(node);
  }

  /** See `Gossip`. @internal */
  hasLinkFrom(node: NodeIndex): boolean {
    return this.#gossip.hasLinkFrom(node);
  }

  /** Sends a member a PING, to learn whether it is at its address now. @internal */
  probe(nowMs: Millis, node: NodeIndex, effects: EffectSink<ClusterEffect>): Probe {
    return this.#gossip.probe(nowMs, node, effects);
  }

  /** Makes this node a replica of a primary, whatever keys it has. The caller knows that this primary leads its shard. */
  follow(nowMs: Millis, primary: NodeIndex, effects: EffectSink<ClusterEffect>): void {
    this.#failover.replicate(primary, this.#failoverSink.at(nowMs, effects));
  }

  /** Carries out a CLUSTER subcommand. Changes are saved with the batch's {@link settle}. */
  execute(
    nowMs: Millis,
    command: OperatorCommand,
    effects: EffectSink<ClusterEffect>,
  ): OperatorOutcome {
    if (this.#saveFailure !== null && needsSave(command)) {
      const text = `ERR The cluster configuration cannot be changed, because it cannot be saved: ${this.#saveFailure}`;
      return { ok: false, text };
    }
    return this.#operator.execute(nowMs, command, effects);
  }

  /** Decides where a command is served. Allocates nothing if it is served here. */
  route(nowMs: Millis, request: RouteRequest): Route {
    const mayWrite = !request.write || this.#mayWriteTo(nowMs, request.slot, request.hasBegun);
    return decideRoute(this.topology, this.#options, request, mayWrite);
  }

  /**
   * A fast path for most commands: whether any client's command on keys of this slot is served
   * here. If it returns false, {@link route} has to decide.
   */
  serves(nowMs: Millis, slot: number, write: boolean): boolean {
    const { topology } = this;
    return (
      topology.ownerOf(slot) === topology.self &&
      topology.clusterState === 'ok' &&
      (topology.migratingSlots.size === 0 || !topology.migratingSlots.has(slot)) &&
      (!write || this.#mayWriteTo(nowMs, slot))
    );
  }

  /**
   * A slot that this node has taken, and cannot save, stays with its former owner for all other
   * nodes. Writes to it would be lost as soon as that owner takes a new config epoch.
   */
  #mayWriteTo(nowMs: Millis, slot: number, hasBegun = false): boolean {
    const { topology } = this;
    const isUnannounced =
      this.#saveFailure !== null &&
      slot >= 0 &&
      topology.ownerOf(slot) === topology.self &&
      !this.#gossip.announces(slot);
    return !isUnannounced && (hasBegun || this.takesWrites(nowMs));
  }

  /** Whether the writes of clients may run now: by the lease, or because the shard {@link reliesOnKeepers}. */
  takesWrites(nowMs: Millis): boolean {
    return !this.#needsLease || this.mayWrite(nowMs);
  }

  /** Whether writes wait, because this primary's own vote may have elected a replica. @internal */
  get mayHaveSuccessor(): boolean {
    return this.#options.lease && this.#needsLease && this.#lease.ownVote.mayHaveWon;
  }

  /** Whether the lease of this node allows writes now. Always true if the option is off. */
  mayWrite(nowMs: Millis): boolean {
    return !this.#options.lease || this.#lease.isOpen(nowMs);
  }

  /**
   * The process has spent this many milliseconds on its own work, such as a slow script. That time is
   * no stall. It counts against the lease as any time does.
   */
  worked(ms: number): void {
    this.#gossip.worked(ms);
  }

  /**
   * Whether this primary is sure to stay the owner of its slots until then. During a manual failover
   * it is not, nor while it withholds its data.
   */
  isPrimaryUntil(ms: Millis): boolean {
    return this.mayWrite(ms) && !this.#failover.isBeingReplaced && !this.withholdsData;
  }

  /** Whether this replica is to replace a primary that is alive. It does so when its data are durable. */
  get isTakingOver(): boolean {
    return this.#failover.isTakingOver;
  }

  /** Whether this primary still waits for a replica to take its place, after the order `seekSuccessor`. */
  get seeksSuccessor(): boolean {
    return this.#failover.seeksSuccessor;
  }

  /** Messages by type, as CLUSTER INFO prints them. */
  get stats(): MessageCounts {
    return this.#gossip.counts;
  }

  /** How many messages, or parts of them, were ignored, by reason. */
  get ignored(): ReadonlyMap<IgnoredReason, number> {
    return this.#gossip.ignored;
  }

  /** The connections with known nodes, as CLUSTER LINKS shows them. */
  *links(): Generator<BusLink> {
    const { links } = this.#gossip;
    for (const link of links.ids()) {
      const node = links.nodeOf(link);
      if (node === NO_NODE) continue;
      const direction = isInbound(link) ? 'from' : 'to';
      yield { link, direction, node, createdMs: links.createdMs(link) };
    }
  }

  /** Whether the rules know this bus connection. What arrives on any other one is ignored. */
  hasLink(link: LinkId): boolean {
    return this.#gossip.links.has(link);
  }

  /** The node at the other end of a bus connection; `NO_NODE` if it is unknown. @internal */
  nodeOfLink(link: LinkId): NodeIndex {
    return this.#gossip.links.nodeOf(link);
  }

  /** Whether a bus connection belongs to a member of the cluster, as far as it is known yet. */
  isLinkOfMember(link: LinkId): boolean {
    const node = this.#gossip.links.nodeOf(link);
    return node !== NO_NODE && !this.topology.hasStatus(node, StatusBit.handshake);
  }

  /** Whether this node has an open link to a member that is a node of this project. */
  reachesOwnKind(node: NodeIndex): boolean {
    return this.#gossip.reachesOwnKind(node);
  }

  /** Makes a feature's state part of what {@link agreesWith} compares. Equal states must have equal texts. @internal */
  share(text: string): void {
    this.#gossip.agreements.own.share(text);
  }

  /** Whether a member's last message has shown the same members, failures and shared state as this node has. @internal */
  agreesWith(node: NodeIndex): boolean {
    return this.#gossip.agreements.with(node) === Agreement.full;
  }

  /** Sends such a member a module's message. Nothing is sent to other servers. `onAnyLink`: on the member's link, if this node has none. */
  sendModule(
    nowMs: Millis,
    node: NodeIndex | { readonly link: LinkId },
    content: Pick<ModuleMessage, 'moduleId' | 'type' | 'payload'>,
    effects: EffectSink<ClusterEffect>,
    onAnyLink = false,
  ): void {
    this.#gossip.sendModule(nowMs, node, content, effects, onAnyLink);
  }

  /** DEBUG CLUSTERLINK KILL. */
  killLinks(
    nowMs: Millis,
    direction: 'to' | 'from' | 'all',
    node: NodeIndex,
    effects: EffectSink<ClusterEffect>,
  ): void {
    this.#gossip.killLinks(nowMs, direction, node, effects);
  }

  /** Throws an AssertionError if the tables contradict each other. A full scan, for tests and the simulator. */
  invariants(): void {
    checkInvariants(this.topology);
    this.#gossip.invariants();
  }

  /** One line about this node's view of the cluster. */
  describe(): string {
    return this.#gossip.describe();
  }
}
