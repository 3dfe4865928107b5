// The failover machine: elections, votes, manual failovers, replica migration, and the new role of
// a primary that was replaced. It interoperates with redis-server 7.0 and Valkey. Where it is
// stricter, the file of the rule says so.

import type { EffectSink, Millis, Random, StateMachine, WithDefaults } from '@slotmesh/machine';
import { assert, unreachable } from '@slotmesh/machine';
import { readOptions } from '@slotmesh/machine/internal';
import {
  countEpochSharers,
  EPOCH_MAX,
  epochAfter,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
  type Topology,
  topPrimaryOf,
} from '@slotmesh/topology';
import type {
  CompleteFacts,
  FailoverEffect,
  FailoverFacts,
  FailoverInput,
  FailoverMode,
  FailoverNotice,
  FailoverOptions,
} from './contract.ts';
import { FAILOVER_RULES, failoverDefaults } from './defaults.ts';
import { Election } from './election.ts';
import { ManualFailover } from './manual-failover.ts';
import { ReplicaMigration } from './replica-migration.ts';
import { ShardReturn } from './shard-return.ts';
import { SuccessorSearch } from './successor-search.ts';
import { Voter } from './voter.ts';

/** What the machine is made of. */
export interface FailoverParts {
  /** Shared with the other rules. */
  readonly topology: Topology;
  readonly options: FailoverOptions;
  readonly random: Random;
  readonly facts: FailoverFacts;
  readonly nowMs: Millis;
  /** The caller sends the `epoch` of a `tell`. Only then does this node vote in epochs that it has passed. Default: false. */
  readonly tellsEpochs?: boolean;
}

type Reconfiguration = Extract<FailoverNotice, { readonly kind: 'reconfigured' }>['reason'];

/**
 * The failover machine. {@link step} handles an event. {@link settle} ends a batch, before the
 * cluster's state is computed. Time must not go backwards from one call to the next.
 */
export class Failover implements StateMachine<FailoverInput, FailoverEffect> {
  #options: FailoverOptions;
  readonly #topology: Topology;
  readonly #facts: CompleteFacts;
  readonly #voter: Voter;
  readonly #manual: ManualFailover;
  readonly #election: Election;
  readonly #migration: ReplicaMigration;
  readonly #shardReturn: ShardReturn;
  readonly #search: SuccessorSearch;
  /** Whether the rest of the node was told that this node is a replica ... */
  #isReplica = false;
  /** ... and of which primary; null while its address is unknown. */
  #followed: { readonly id: string; readonly address: NodeAddress } | null = null;

  constructor(parts: WithDefaults<FailoverParts> & { readonly facts: CompleteFacts }) {
    const { topology, random, facts, nowMs } = parts;
    this.#options = {
      ...failoverDefaults,
      ...readOptions(FAILOVER_RULES, parts.options, failoverDefaults),
    };
    this.#topology = topology;
    this.#facts = facts;
    this.#voter = new Voter(topology, nowMs, parts.tellsEpochs ?? false);
    this.#manual = new ManualFailover(topology, facts);
    this.#election = new Election({ topology, facts, random, manual: this.#manual });
    this.#migration = new ReplicaMigration(topology);
    this.#shardReturn = new ShardReturn(topology);
    this.#search = new SuccessorSearch(topology, facts);
  }

  get options(): FailoverOptions {
    return this.#options;
  }

  set options(options: FailoverOptions) {
    this.#options = readOptions(FAILOVER_RULES, options, failoverDefaults);
  }

  /** Whether this primary takes no writes and its offset is final. Its headers have to say so. */
  get isPaused(): boolean {
    return this.#manual.isPaused;
  }

  /** Whether a replica has asked this primary for a manual failover that is not over. */
  get isBeingReplaced(): boolean {
    return this.#manual.hasSuccessor;
  }

  /** Whether this primary waits for a replica to take its place: see {@link seekSuccessor}. */
  get seeksSuccessor(): boolean {
    return this.#search.isUnderWay;
  }

  /** Whether this replica is to replace a primary that is alive: in a manual failover, or because the primary has stepped down. */
  get isTakingOver(): boolean {
    const topology = this.#topology;
    const primary = topology.primaryOf(topology.self);
    if (primary === NO_NODE) return false;
    return this.#manual.isUnderWay || topology.hasStatus(primary, StatusBit.steppedDown);
  }

  step(nowMs: Millis, input: FailoverInput, effects: EffectSink<FailoverEffect>): void {
    switch (input.kind) {
      case 'message':
        this.#onMessage(nowMs, input, effects);
        break;
      case 'primaryPaused':
        this.#manual.onPrimaryPaused(input.offset, effects);
        break;
      case 'replaced':
        this.#onReplaced(input.node, effects);
        break;
      case 'replicationCycle':
        this.#leaveCycle(effects);
        break;
      case 'tick':
        this.#tick(nowMs, effects);
        break;
      default:
        unreachable(input);
    }
  }

  #onMessage(
    nowMs: Millis,
    { sender, message }: Extract<FailoverInput, { readonly kind: 'message' }>,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const { options } = this;
    switch (message.kind) {
      case 'failoverAuthRequest':
        this.#voter.regainMemory(effects);
        this.#voter.onRequest(nowMs, options, sender, message, effects);
        this.#election.onRequest(nowMs, sender, message.header.currentEpoch);
        break;
      case 'failoverAuthAck':
        this.#election.onVote(sender, message.header.currentEpoch);
        break;
      case 'manualFailoverStart':
        if (message.header.replicaOf === null) this.#onInvitation(nowMs, sender, effects);
        else this.#manual.onRequest(nowMs, options, sender, effects);
        break;
      default:
        unreachable(message.kind);
    }
  }

  #onInvitation(nowMs: Millis, sender: NodeIndex, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    if (sender !== topology.primaryOf(topology.self) || this.#manual.isUnderWay) return;
    this.failover(nowMs, 'graceful', effects, true);
  }

  #onReplaced(node: NodeIndex, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    // The same message may have made the node a replica.
    if (!topology.has(node) || topology.isReplica(node) || node === topology.self) return;
    if (topology.primaryOf(topology.self) === node) return;
    // A shard with durable writes outlasts its last slot: its record may still have slots, or wait for the end of a move.
    if (this.#isOfOtherShard(node) && this.#facts.isMember() !== null) return;
    const isSubReplica = topPrimaryOf(topology, topology.self) === node;
    this.#follow(node, isSubReplica ? 'subReplica' : 'slotsTaken', effects);
  }

  #isOfOtherShard(node: NodeIndex): boolean {
    const topology = this.#topology;
    return topology.shardIdOf(node) !== topology.shardIdOf(topology.self);
  }

  #leaveCycle(effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const { self } = topology;
    const former = topology.primaryOf(self);
    if (former === NO_NODE || topology.isPrimary(former)) return;
    topology.setPrimary(self);
    this.#election.reset();
    this.#manual.reset(effects);
    effects.push({ kind: 'notice', notice: { kind: 'circleLeft', id: topology.idOf(former) } });
    effects.push({ kind: 'changed', durable: true });
  }

  #tick(nowMs: Millis, effects: EffectSink<FailoverEffect>): void {
    this.#voter.regainMemory(effects);
    this.#manual.tick(nowMs, effects);
    if (!this.#manual.hasSuccessor) this.#search.tick(nowMs, this.options, effects);
    const target = this.#migration.tick(nowMs, this.options);
    const mayMigrate = target !== NO_NODE && this.#facts.isMember() === null;
    if (mayMigrate) this.#follow(target, 'migration', effects);
    const primary = this.#shardReturn.tick(nowMs, this.options.nodeTimeoutMs);
    if (primary !== NO_NODE) this.#follow(primary, 'shard', effects);
  }

  /** Ends a batch: carries on with elections, and reports a new role. */
  settle(nowMs: Millis, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    this.#voter.review(nowMs, this.options, effects);
    if (topology.isReplica(topology.self)) {
      this.#followHeadOfChain(effects);
      this.#manual.checkOffset(effects);
      const epoch = this.#election.evaluate(nowMs, this.options, effects);
      if (epoch !== null) this.#win(nowMs, epoch, effects);
    }
    this.#reportRole(effects);
  }

  #win(nowMs: Millis, epoch: number, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const predecessor = topology.primaryOf(topology.self);
    if (epoch <= topology.configEpochOf(predecessor)) {
      // The primary is back with an epoch that the voters do not know. It would keep its slots.
      this.#election.reset();
      return;
    }
    effects.push({ kind: 'notice', notice: { kind: 'electionWon' } });
    this.#replacePrimary(epoch, effects);
    topology.setStatus(topology.self, StatusBit.acceptsSlots, true);
    topology.succession = { predecessor, sinceMs: nowMs };
  }

  /** Makes this replica a primary, with all slots of its former primary and a new config epoch. */
  #replacePrimary(epoch: number, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const { self } = topology;
    const former = topology.primaryOf(self);
    assert(former !== NO_NODE, 'only a replica takes the place of a primary');
    topology.setPrimary(self);
    topology.setConfigEpoch(self, epoch);
    topology.assignSlots(topology.slotsOf(former), self);
    for (const slot of [...topology.importingSlots.keys()]) {
      if (topology.ownerOf(slot) === self) topology.closeSlot(slot);
    }
    for (const node of topology.nodes()) topology.setStatus(node, StatusBit.acceptsSlots, false);
    effects.push({ kind: 'notice', notice: { kind: 'configEpochTaken', configEpoch: epoch } });
    this.#election.reset();
    this.#manual.reset(effects);
    effects.push({ kind: 'changed', durable: true });
  }

  /** Makes this node a replica of a primary. Slots that it still has become unassigned. */
  #follow(
    node: NodeIndex,
    reason: Reconfiguration | null,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const topology = this.#topology;
    const { self } = topology;
    const shardId = topology.shardIdOf(node);
    // In its own shard the node may be elected before it hears from the new primary which slots are open.
    const isInOwnShard = shardId !== '' && shardId === topology.shardIdOf(self);
    const openSlots = [...topology.migratingSlots.keys(), ...topology.importingSlots.keys()];
    for (const slot of isInOwnShard ? [] : openSlots) topology.closeSlot(slot);
    const former = topology.primaryOf(self);
    topology.setReplicaOf(self, node);
    if (shardId !== '') topology.setShardId(self, shardId);
    if (isInOwnShard && former !== NO_NODE) this.#election.resetWithinShard();
    else this.#election.reset();
    this.#manual.reset(effects);
    if (reason !== null) {
      const notice = { kind: 'reconfigured', id: topology.idOf(node), reason } as const;
      const origin = former !== NO_NODE && { formerId: topology.idOf(former) };
      effects.push({ kind: 'notice', notice: { ...notice, ...origin } });
    }
    effects.push({ kind: 'changed', durable: true });
  }

  /**
   * If the primary of this replica has become a replica itself, follows the primary at the end of
   * the chain.
   */
  #followHeadOfChain(effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const primary = topology.primaryOf(topology.self);
    if (primary === NO_NODE || topology.isPrimary(primary)) return;
    const head = topPrimaryOf(topology, primary);
    // A member of a shard with durable writes may have its last copy, so it stays when its primary leaves.
    if (this.#isOfOtherShard(head) && this.#facts.isMember() === true) return;
    if (topology.isPrimary(head)) this.#follow(head, 'subReplica', effects);
  }

  /** Reports the current role to the rest of the node, if it changed. */
  #reportRole(effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const { self } = topology;
    if (topology.isPrimary(self)) {
      if (this.#isReplica) effects.push({ kind: 'promote' });
      this.#isReplica = false;
      this.#followed = null;
      return;
    }
    this.#isReplica = true;
    const node = topology.primaryOf(self);
    if (node === NO_NODE) return;
    const id = topology.idOf(node);
    const address = topology.addressOf(node);
    const followed = this.#followed;
    if (address.host === '') return;
    if (followed?.id === id && sameClientAddress(followed.address, address)) return;
    this.#followed = { id, address };
    effects.push({ kind: 'follow', node, id, address });
  }

  /** CLUSTER REPLICATE, after its checks. */
  replicate(node: NodeIndex, effects: EffectSink<FailoverEffect>): void {
    this.#follow(node, null, effects);
  }

  /** Makes this primary ask a replica to take its place, or gives that up. */
  seekSuccessor(nowMs: Millis, isWanted: boolean, effects: EffectSink<FailoverEffect>): void {
    if (isWanted) this.#search.begin(nowMs, effects);
    else this.#search.end();
  }

  /** CLUSTER FAILOVER, after its checks. `isFromPrimary`: the primary gave the order. */
  failover(
    nowMs: Millis,
    mode: FailoverMode,
    effects: EffectSink<FailoverEffect>,
    isFromPrimary = false,
  ): void {
    const { epoch } = this.#election;
    const replaced = epoch === 0 ? {} : { replacedEpoch: epoch };
    const notice = { kind: 'manualFailoverAccepted', mode, ...replaced } as const;
    effects.push({ kind: 'notice', notice: isFromPrimary ? { ...notice, isFromPrimary } : notice });
    if (mode !== 'takeover') {
      this.#manual.begin(nowMs, this.options, mode === 'force', effects);
      return;
    }
    this.#takeOver(effects);
  }

  /** Replaces the primary of this replica, which the keepers of durable writes have elected. */
  succeed(nowMs: Millis, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    const predecessor = topology.primaryOf(topology.self);
    this.#takeOver(effects);
    topology.lastVoteEpoch = topology.currentEpoch;
    topology.setStatus(topology.self, StatusBit.acceptsSlots, true);
    if (reliesOnVoters(topology)) topology.succession = { predecessor, sinceMs: nowMs };
  }

  #takeOver(effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    // Other primaries with the same config epoch as this replica's primary will take the next
    // epochs, and so will the primary. This node needs a greater one. If there is none, it still
    // wins against a primary with a lower one.
    const sharers = countEpochSharers(topology, topology.primaryOf(topology.self));
    this.#replacePrimary(epochAfter(topology, 1 + sharers) ?? EPOCH_MAX, effects);
  }

  /** After CLUSTER RESET and CLUSTER REPLICATE NO ONE this node is a primary. The keys of a former replica are deleted. */
  reset(effects: EffectSink<FailoverEffect>): void {
    this.#election.reset();
    this.#manual.reset(effects);
    this.#voter.reset();
    if (!this.#isReplica) return;
    this.#reportRole(effects);
    effects.push({ kind: 'emptyData' });
  }
}

/**
 * Whether two majorities of voters could lose another shard's writes (succession.ts of gossip). With durable writes they cannot, and
 * one of two voters is part of every majority.
 */
function reliesOnVoters(topology: Topology): boolean {
  const others = [...topology.nodes()].filter(
    (node) => node !== topology.self && topology.isVoter(node),
  );
  return (
    others.length > 1 && others.some((node) => !topology.hasStatus(node, StatusBit.durableWrites))
  );
}

function sameClientAddress(a: NodeAddress, b: NodeAddress): boolean {
  return a === b || (a.host === b.host && a.port === b.port && a.altPort === b.altPort);
}
