// Durable writes at this server: the rules of the durability package, connected to the bus, nodes.conf, replication and the replies.
// The rules settle after each batch of the cluster's rules, and before a change of the role takes effect.
//
// A node that has never heard of a shard in this mode does nothing here.

import type { OperatorCommand, OperatorOutcome, RoleEffect } from '@slotmesh/cluster-core';
import type { DurableOrder, DurablePort, Session } from '@slotmesh/commands';
import { SlotSet } from '@slotmesh/crc16-slots';
import {
  Durability,
  type DurabilityEffect,
  type DurabilityInput,
  formatMessage,
  parseMessage,
  type Register,
} from '@slotmesh/durability';
import { unreachable } from '@slotmesh/machine';
import type { InfoField } from '@slotmesh/metrics';
import type { NodesConf } from '@slotmesh/nodes-conf';
import type { Arguments } from '@slotmesh/resp';
import type { SlotCommit } from '@slotmesh/slot-migration';
import type { Duplicate } from '../../cluster/duplicate-watch.ts';
import type { ClusterFeature } from '../../cluster/features.ts';
import type { DataGuarantor, LoadedData } from '../../persistence/persistence.ts';
import { StartError, unsavedTable } from '../../runtime/start-error.ts';
import { type Acknowledges, DataIdentity, newDataId } from './data-identity.ts';
import { DiskHealth } from './disk-health.ts';
import { ServerElectionFacts } from './election-facts.ts';
import { EmptyShard } from './empty-shard.ts';
import { FreshReads } from './fresh-reads.ts';
import { MemberWaits } from './member-waits.ts';
import {
  commandRefusal,
  leavesShard,
  type OrderParts,
  orderRefusal,
  orphanedRecords,
  ownerlessRecords,
  startRefusal,
} from './orders.ts';
import type { DurableParts } from './parts.ts';
import { ReadLease } from './read-lease.ts';
import { RecordCommit } from './record-commit.ts';
import { ReplicaProtocol } from './replica-protocol.ts';
import { formatState, parseState } from './saved-state.ts';
import { brokenSetting, durableOptions, REQUIRED_SETTINGS } from './settings.ts';
import { ShardFacts } from './shard-facts.ts';
import { SlotMoves } from './slot-moves.ts';
import { renewSharedShardId } from './split-shard.ts';
import {
  membersOnlyIn,
  ownerlessField,
  stallOf,
  statusFields,
  wordChange,
  wordElection,
} from './status.ts';

const MESSAGE_TYPE = 2;

export class DurableShard implements ClusterFeature, DataGuarantor, DurablePort {
  readonly task = 'keeping the records of shards';
  readonly messageTypes: readonly number[] = [MESSAGE_TYPE];
  machine: Durability;
  readonly waits: MemberWaits;
  readonly reads: FreshReads;
  readonly lease: ReadLease;
  readonly moves: SlotMoves;
  readonly disk: DiskHealth;
  /** As commands were last told. */
  holdsReplies = false;
  isDown = false;
  /** How many members this node has dropped as a leader. */
  droppedCount = 0;
  readonly #parts: DurableParts;
  readonly #identity: DataIdentity;
  readonly #facts: ShardFacts;
  readonly #electionFacts: ServerElectionFacts;
  readonly #protocol: ReplicaProtocol;
  readonly #emptyShard: EmptyShard;
  readonly #effects: DurabilityEffect[] = [];
  /** This node has saved records or has looked at its links, so a link that it has not seen yet is a new one. */
  #tellsNewLinks: boolean;
  #standsAside = false;
  /** The replicas of a new primary have until then to connect. */
  #replicasDueMs = Number.NEGATIVE_INFINITY;
  #outdated: Duplicate | null = null;
  #isSettling = false;
  #isDue = false;
  #isClosed = false;

  /** @throws StartError */
  constructor(parts: DurableParts) {
    const state = parseState(parts.file.loadedDurable);
    if (state === null) {
      throw new StartError(
        `The pair slotmesh-durable in ${parts.file.path} is damaged. Delete the file to start as a new node.`,
      );
    }
    this.#parts = parts;
    this.#tellsNewLinks = state.registers.length > 0;
    this.#identity = new DataIdentity(parts, state.kept);
    this.disk = new DiskHealth(parts);
    this.#facts = new ShardFacts(parts, this.#identity, this.disk);
    this.#electionFacts = new ServerElectionFacts(parts, this.disk);
    this.machine = this.#newMachine(state.registers);
    if (state.registers.length > 0) this.machine.promise(parts.server.clocks.clusterNow());
    this.lease = new ReadLease(parts, this);
    this.reads = new FreshReads(parts, this);
    this.waits = new MemberWaits(parts, this);
    this.#protocol = new ReplicaProtocol(parts, this.#identity, this);
    this.#emptyShard = new EmptyShard(parts, this.#facts, this);
    this.moves = new SlotMoves(parts, this.#emptyShard, this);
    this.#watchSettings();
    parts.barrier.add(this.waits);
    parts.barrier.add(this.reads);
    parts.server.persistence.guarantor = this;
  }

  #newMachine(saved: readonly Register[]): Durability {
    const { config, clocks } = this.#parts.server;
    const options = durableOptions(config);
    const electionFacts = this.#electionFacts;
    const nowMs = clocks.clusterNow();
    return new Durability({ facts: this.#facts, electionFacts, options, saved, nowMs });
  }

  #watchSettings(): void {
    const { config } = this.#parts.server;
    // A node may have joined the shard with such a setting. It has never become a member, and starts as it ran before.
    const self = this.#facts.self().node;
    const isListed = this.machine.liveRecords.some(
      ({ slots, members }) =>
        slots.intersects(this.#facts.slots()) && members.some(({ node }) => node === self),
    );
    const broken = isListed ? brokenSetting(config) : null;
    if (broken !== null) throw new StartError(`This shard has durable writes, which ${broken}.`);
    for (const name of REQUIRED_SETTINGS.keys()) {
      config.onChange([name], () => {
        const reason = this.machine.record === null ? null : brokenSetting(config, [name]);
        return reason && `durable writes ${reason}`;
      });
    }
    config.follow(
      () => durableOptions(config),
      (options) => {
        this.machine.options = options;
      },
    );
    config.onChange(['dir'], () =>
      this.#identity.kept === null
        ? null
        : 'durable writes rely on the append-only file in this folder',
    );
  }

  // ---- life --------------------------------------------------------------------------------------------------------

  dataLoaded(data: LoadedData | null): boolean {
    const listedId = data?.isRollback ? this.#facts.listedDataId(this.machine.liveRecords) : null;
    if (listedId === null) this.#identity.loaded(data);
    else {
      this.#parts.log.warning('Durable writes: the shard goes back to the restored data');
      this.#identity.rolledBack(listedId);
    }
    this.#facts.isLoaded = true;
    this.settle();
    return this.machine.record?.phase === 'on';
  }

  /** After a crash the new file would pass for the one that nodes.conf vouches for, so the data id has to go first. */
  appendFileMissing(done: (error: Error | null) => void): void {
    if (this.#identity.kept?.historyId !== null) {
      done(null);
      return;
    }
    const { cluster, file } = this.#parts;
    this.#identity.renew();
    cluster.saveThen((failure) => done(failure && unsavedTable(file.path, failure)));
  }

  stop(isClean: boolean): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.lease.close();
    if (this.holdsReplies) this.waits.abandon();
    if (isClean && this.machine.record !== null) this.#identity.stopped();
  }

  dataDiscarded(): void {
    this.#identity.renew();
    if (this.isFormerIdSaved) this.#parts.appendOnly.dataReplaced();
  }

  get isFormerIdSaved(): boolean {
    return this.#identity.isFormerIdSaved;
  }

  beforeRole(effect: RoleEffect): void {
    if (this.machine.record === null) return;
    const { processor, replication } = this.#parts.server;
    // A script that is cut off leaves a part of its writes.
    const isTorn =
      effect.kind === 'follow' && replication.role === 'primary' && processor.availability.isBusy;
    // Another node has taken over with the later data, so the rollback must not win a later election.
    const isOverruled = effect.kind === 'follow' && this.#identity.isRolledBack;
    if (effect.kind === 'emptyData' || isTorn || isOverruled) this.dataDiscarded();
    if (effect.kind === 'follow') this.#protocol.hurry();
    this.settle();
  }

  // ---- nodes.conf --------------------------------------------------------------------------------------------------

  saving(): Partial<NodesConf> {
    this.#step({ kind: 'saving' });
    this.#identity.beginSave();
    const { kept } = this.#identity;
    const [dataId, ...laterIds] = kept === null ? [] : this.dataIds;
    const durable = formatState({
      registers: [...this.machine.registers.values()],
      kept: kept && { ...kept, dataId },
    });
    if (laterIds.length > 0) return { durable, laterDataIds: laterIds.join() };
    return durable === '' ? {} : { durable };
  }

  saved(): void {
    this.#step({ kind: 'saved' });
    this.#identity.endSave();
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  #step(input: DurabilityInput): void {
    this.machine.step(this.#parts.server.clocks.clusterNow(), input, this.#effects);
  }

  #look(): void {
    const linked = this.#facts.look(this.machine.liveRecords);
    // Its first records come from a leader that tells all nodes. If each node passed them on, each would get them from all others.
    if (this.#tellsNewLinks) for (const node of linked) this.#step({ kind: 'linked', node });
    this.#tellsNewLinks = true;
  }

  tick(): void {
    if (this.machine.registers.size === 0) return;
    this.disk.tick();
    this.#outdateDuplicate();
    this.#electionFacts.tick();
    this.#look();
    this.#step({ kind: 'tick' });
    const { machine } = this;
    // A leader that lacks replicas may be waiting for the very node that it is tied with.
    const isCurrent =
      machine.isLeading && (!machine.isDown || machine.stall?.cause === 'min-replicas');
    if (isCurrent && this.#facts.mayLead() && this.#facts.isTied()) {
      this.#parts.cluster.claimSlots(this.#facts.slots());
    }
    if (isCurrent) renewSharedShardId(this.#parts, machine);
    this.#emptyShard.tick();
  }

  /** Another process has inherited this node's data id, and must not be elected by it after this one has ended. */
  #outdateDuplicate(): void {
    const { duplicate } = this.#parts.cluster;
    if (duplicate === null || duplicate.standsAside || duplicate === this.#outdated) return;
    this.#outdated = duplicate;
    this.#identity.branch();
  }

  receive(from: string, _type: number, payload: Uint8Array): void {
    const message = parseMessage(new TextDecoder().decode(payload));
    // A primary that campaigns waits for the offers of its replicas.
    if (message?.kind === 'ask' && from === this.#electionFacts.primary()) this.#protocol.hurry();
    if (message === null) this.#parts.log.verbose(`Bad message about durable writes from ${from}`);
    else this.#step({ kind: 'message', from, message });
  }

  fileSynced(): void {
    if (this.holdsReplies) this.waits.advance();
  }

  holdPublished(sizeBytes: number, send: () => void): boolean {
    if (!this.holdsReplies) return false;
    this.waits.publish(sizeBytes, send);
    return true;
  }

  /** Hot path in the mode. */
  noteRead(session: Session, offset: number): void {
    this.waits.noteRead(session, offset);
    this.reads.noteRead(session);
  }

  noteMark(args: Arguments): boolean {
    return this.#protocol.noteMark(args);
  }

  /** Hot path in the mode. */
  acknowledged(input: DurabilityInput): void {
    this.#step(input);
    if (this.machine.hasNewcomers) this.settle();
    if (this.holdsReplies) this.waits.advance();
  }

  settle(): void {
    const { replication } = this.#parts.server;
    if (this.#isClosed || (this.machine.registers.size === 0 && replication.membership === null)) {
      return;
    }
    // A reply that is released may end the cluster's batch, which comes back here.
    this.#isDue = true;
    if (this.#isSettling) return;
    this.#isSettling = true;
    try {
      while (this.#isDue) this.#settleOnce();
    } finally {
      this.#isSettling = false;
    }
  }

  #settleOnce(): void {
    const { machine } = this;
    const { clocks, heartbeat, replication } = this.#parts.server;
    this.#isDue = false;
    if (replication.isTorn && this.isMember) this.dataDiscarded();
    machine.settle(clocks.clusterNow(), this.#effects);
    this.#facts.share(machine.registers);
    replication.membership = machine.record === null ? null : this.#protocol;
    for (const effect of this.#effects.splice(0)) this.#carryOut(effect);
    if (this.#facts.isLoaded) this.#followRules();
    if (machine.holdsReplies && machine.moves === null) this.lease.awaitPromise();
    if (machine.needsTicks || this.waits.size > 0) heartbeat.noteEvent();
  }

  #carryOut(effect: DurabilityEffect): void {
    const { cluster, server, log } = this.#parts;
    switch (effect.kind) {
      case 'send':
        cluster.sendTo(
          effect.to,
          MESSAGE_TYPE,
          new TextEncoder().encode(formatMessage(effect.message)),
          // A primary may be unable to serve just because it can open no links, or gets none. It has to resign under the newest record.
          effect.message.kind === 'resign' || effect.message.kind === 'tell',
        );
        break;
      case 'persist':
        cluster.save();
        break;
      case 'mark':
        server.replication.requestAcks();
        break;
      case 'abandon':
        this.waits.abandon();
        if (effect.dropsData) this.#startEmpty();
        break;
      case 'release':
        this.waits.releaseAll();
        break;
      case 'claim':
        this.moves.claim(effect.slots);
        break;
      case 'yield':
        this.moves.yield(effect.slots);
        break;
      case 'succeed':
        log.notice(`Durable writes: ${wordElection(effect.cause)}`);
        cluster.succeed();
        break;
      case 'chosen': {
        const { record, previous } = effect;
        if (record.phase === 'off') server.processor.dataset.releaseReceipts(record.shard);
        if (previous !== null) this.droppedCount += membersOnlyIn(previous, record).length;
        for (const line of wordChange(record, previous)) log.notice(`Durable writes: ${line}`);
        break;
      }
      default:
        unreachable(effect);
    }
  }

  #startEmpty(): void {
    const { cluster, server, roles, log } = this.#parts;
    log.warning('Durable writes: no member has the data any more, so this cache starts empty');
    // A former leader may still have replicas, which are as stale as its own keys.
    for (const session of [...server.processor.clients]) {
      if (server.replication.isReplicaConnection(session)) session.transport.close();
    }
    server.processor.messages.clear();
    roles.emptyData();
    cluster.copies?.trust();
  }

  /** Brings the other parts of the server in line with the state of the rules. */
  #followRules(): void {
    const { cluster, server, barrier, log } = this.#parts;
    const { record, holdsReplies, isDown, role } = this.machine;
    this.#identity.update(record !== null);
    if (record !== null) this.#identity.noteMembers(record.members);
    const awaitsLoad = !holdsReplies && this.#electionFacts.awaitsLoad;
    cluster.followKeepers(record?.phase === 'on', this.machine.skipsVotes || awaitsLoad);
    if (role === 'leader') this.#identity.isRolledBack = false;
    if (record !== null) this.#protocol.update();
    this.moves.update();
    if (holdsReplies) this.waits.advance();
    const wasAside = this.#standsAside;
    this.#standsAside = holdsReplies && role === 'outsider' && this.#facts.slots().count > 0;
    // A member may have stepped down for a better copy.
    const isSure = record?.phase === 'on' && !cluster.copies?.isInDoubt;
    const decides = wasAside || this.#standsAside || isSure;
    if (decides && this.#standsAside !== cluster.core.hasSteppedDown) {
      cluster.standAside(this.#standsAside);
    }
    if (holdsReplies === this.holdsReplies && isDown === this.isDown) return;
    if (isDown) log.warning(`Durable writes: this shard is down. ${this.stallReason}`);
    else if (this.isDown && holdsReplies) log.notice('Durable writes: this shard serves again');
    if (holdsReplies) server.replication.startCounting();
    if (holdsReplies && !this.holdsReplies && record?.phase === 'on') {
      this.#replicasDueMs =
        this.#parts.host.time.monotonicMs() + durableOptions(server.config).downAfterMs;
    }
    this.holdsReplies = holdsReplies;
    this.isDown = isDown;
    barrier.limitsBytes = holdsReplies;
    server.processor.stateChanged();
  }

  // ---- questions ---------------------------------------------------------------------------------------------------

  get nodeId(): string {
    const { topology } = this.#parts.cluster;
    return topology.idOf(topology.self);
  }

  get dataId(): string {
    return this.#identity.id;
  }

  get dataIds(): readonly string[] {
    return [...this.#identity.formerIds, this.#identity.id];
  }

  get acknowledges(): Acknowledges {
    return this.#identity.acknowledges;
  }

  get expectsReplicas(): boolean {
    return (
      this.machine.record?.phase === 'on' &&
      this.#parts.host.time.monotonicMs() < this.#replicasDueMs
    );
  }

  get era(): string | null {
    const { record } = this.machine;
    return record?.phase === 'on' ? record.shard : null;
  }

  get mayBeOn(): boolean {
    const { importingSlots } = this.#parts.cluster.topology;
    const hasShard = this.#facts.slots().count > 0 || importingSlots.size > 0;
    return !hasShard || (!this.#facts.isLoaded && this.machine.liveRecords.length > 0);
  }

  get isCandidate(): boolean {
    return !this.machine.isLeading;
  }

  get keepsKeys(): boolean {
    return this.isDown || this.#parts.cluster.core.withholdsData;
  }

  notePromise(): void {
    this.#parts.cluster.copies?.notePromise();
  }

  get readableOffset(): number {
    return this.reads.readableOffset;
  }

  get safeOffset(): number {
    return this.machine.safeOffset;
  }

  get isMember(): boolean | null {
    return this.machine.isMember;
  }

  commitOf(name: string, slots: SlotSet): SlotCommit | undefined {
    return this.machine.record === null ? undefined : new RecordCommit(this, name, slots);
  }

  get stallReason(): string {
    return stallOf(this, this.#parts.server.config)[1];
  }

  fields(): InfoField[] {
    const ownerless = ownerlessField(ownerlessRecords(this.#orderParts));
    return [...statusFields(this, this.#parts.server.config), ...ownerless];
  }

  // ---- operators ---------------------------------------------------------------------------------------------------

  get #orderParts(): OrderParts {
    return { machine: this.machine, facts: this.#facts, ...this.#parts };
  }

  /** Turns the mode on in this shard without slots, for a source that has some to give. Returns why it cannot; null if it has. */
  beginEmpty(): string | null {
    this.#look();
    const refusal = startRefusal(this.#orderParts);
    if (refusal === null) this.machine.begin(newDataId(this.#parts));
    this.settle();
    return refusal;
  }

  order(order: DurableOrder): string | null {
    const { machine } = this;
    this.#look();
    const orphans = order === 'acceptLoss' ? orphanedRecords(this.#orderParts) : [];
    const refusal = orphans.length > 0 ? null : orderRefusal(this.#orderParts, order);
    if (refusal !== null) return refusal;
    if (order === 'acceptLoss') {
      this.#parts.log.warning(
        'Durable writes: an operator accepts the loss of what this node lacks',
      );
      if (orphans.length === 0) this.#parts.cluster.copies?.trust();
      if (orphans.length === 0) this.#parts.server.processor.messages.clear();
    }
    if (orphans.length > 0) for (const one of orphans) machine.giveUp(one, newDataId(this.#parts));
    else if (order === 'off') machine.end();
    else if (order === 'acceptLoss' || machine.record === null)
      machine.begin(newDataId(this.#parts));
    this.#step({ kind: 'tick' });
    this.settle();
    return null;
  }

  execute(
    command: OperatorCommand,
    carryOut: (command: OperatorCommand) => OperatorOutcome,
  ): OperatorOutcome {
    const refusal = commandRefusal(this.#orderParts, command);
    if (refusal !== null) return { ok: false, text: `ERR ${refusal}` };
    if (command.kind === 'addSlots' && this.machine.moves !== null) {
      // The slots are claimed when the record has them.
      this.machine.moves.adopt(SlotSet.from(command.slots));
      this.settle();
      return { ok: true, text: 'OK' };
    }
    const isLeaving = leavesShard(this.#orderParts, command);
    // A keeper that forgets its promises must not come back under the same id. A node that was away may not know that the mode is off.
    const dropsRecords = command.kind === 'reset' && this.machine.registers.size > 0;
    const outcome = carryOut(dropsRecords ? { ...command, hard: true } : command);
    if (outcome.ok && isLeaving) this.dataDiscarded();
    if (outcome.ok && dropsRecords) {
      this.#effects.length = 0;
      // The new machine knows nothing of the replies that wait.
      if (this.holdsReplies) this.#effects.push({ kind: 'abandon' });
      this.machine = this.#newMachine([]);
    }
    return outcome;
  }
}
