// A shard with durable writes that has no slots in gossip: it is about to get its first ones, or has just given away its last.
//
// - It has the mode only for as long as a move needs it. A source's call turns it on, and an idle leader turns it off.
// - No election replaces its primary. So a member takes over by itself, which is safe because the record decides who may answer.
// - No claim tells its other nodes of that. They follow the leader that the record names.

import { NO_NODE } from '@slotmesh/topology';
import type { DurableParts, RuleOwner } from './parts.ts';
import type { ShardFacts } from './shard-facts.ts';

/** A source that was told to wait calls again within two seconds. */
const SOURCE_AWAY_MS_MAX = 5000;

export class EmptyShard {
  readonly #parts: DurableParts;
  readonly #facts: ShardFacts;
  readonly #owner: RuleOwner;
  #calledMs = Number.NEGATIVE_INFINITY;
  /** Since when this member has been without its primary; null: it is not. */
  #aloneSinceMs: number | null = null;
  /** The term of the leader that this node has replaced. */
  #replacedTerm = -1;

  constructor(parts: DurableParts, facts: ShardFacts, owner: RuleOwner) {
    this.#parts = parts;
    this.#facts = facts;
    this.#owner = owner;
  }

  /** Whether no node of this shard has slots. */
  get mayBegin(): boolean {
    return this.#facts.primaryWithSlots() === NO_NODE;
  }

  /** A source has asked this node to take slots. */
  noteSource(): void {
    this.#calledMs = this.#parts.server.clocks.clusterNow();
  }

  tick(): void {
    const { record, role, isLeading } = this.#owner.machine;
    const isEmpty = record !== null && this.#facts.isLoaded && this.#facts.slots().count === 0;
    const isAlone = isEmpty && role === 'member' && this.#facts.isPrimaryFailing();
    if (!isAlone) this.#aloneSinceMs = null;
    if (!isEmpty || this.#followLeader()) return;
    if (isLeading) this.#endIfIdle();
    else if (isAlone && this.mayBegin) this.#takeOverIfDue();
  }

  #endIfIdle(): void {
    const { machine } = this.#owner;
    const { clocks, processor } = this.#parts.server;
    const isIdle = machine.record?.slots.count === 0 && machine.moves?.isIdle === true;
    const isAwaiting = clocks.clusterNow() - this.#calledMs < SOURCE_AWAY_MS_MAX;
    if (isIdle && !isAwaiting && processor.moves.slotImports.slots.count === 0) machine.end();
  }

  /** The members wait for different times, so that they rarely compete. */
  #takeOverIfDue(): void {
    const { cluster, server, log } = this.#parts;
    const { record } = this.#owner.machine;
    if (record === null || server.config.isOn('cluster-replica-no-failover')) return;
    const nowMs = server.clocks.clusterNow();
    const self = this.#facts.self().node;
    const replicas = record.members.filter(({ node }) => node !== record.leader);
    const rank = replicas.findIndex(({ node }) => node === self);
    this.#aloneSinceMs ??= nowMs;
    const waitMs = server.config.number('cluster-node-timeout') * (1 + Math.max(0, rank) / 2);
    if (nowMs - this.#aloneSinceMs < waitMs) return;
    log.notice('Durable writes: taking over, because no election replaces a primary without slots');
    this.#aloneSinceMs = null;
    this.#replacedTerm = record.term;
    cluster.execute({ kind: 'failover', mode: 'takeover' });
  }

  #followLeader(): boolean {
    const { cluster } = this.#parts;
    const { topology } = cluster;
    const { record, role } = this.#owner.machine;
    if (record === null || !this.#facts.isOfShard(record.leader)) return false;
    const leader = topology.find(record.leader);
    const isFollowed = leader === topology.self || leader === topology.primaryOf(topology.self);
    const isReplaced = record.term === this.#replacedTerm && role !== 'outsider';
    const isFit =
      topology.isPrimary(leader) && !topology.isPfail(leader) && !topology.isFail(leader);
    if (isFollowed || isReplaced || !isFit) return false;
    cluster.follow(leader);
    return true;
  }
}
