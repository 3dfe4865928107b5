// The candidate's side of an election ("Replica election and promotion" in the cluster
// specification): when a replica that may stand (authority.ts) asks for votes, and which count. Votes
// are kept as a set of voters for one election, so a vote that arrives twice, or that belongs to an
// earlier election, changes nothing.

import { MessageFlag } from '@slotmesh/cluster-bus';
import type { EffectSink, Millis, Random } from '@slotmesh/machine';
import {
  epochAfter,
  NO_NODE,
  type NodeIndex,
  type Topology,
  voteValidityMs,
} from '@slotmesh/topology';
import { decideCandidacy } from './authority.ts';
import type {
  Candidate,
  CompleteFacts,
  ElectionPolicy,
  FailoverEffect,
  FailoverObstacle,
  FailoverOptions,
  Rank,
} from './contract.ts';
import { electionEpoch } from './election-epoch.ts';
import { electionRetryMs, LATE_VOTES_MS } from './limits.ts';
import type { ManualFailover } from './manual-failover.ts';
import { electionPresets } from './rank.ts';

/** The same obstacle is reported again after this time ... */
const OBSTACLE_REPEAT_MS = 10_000;
/**
 * ... and none until the failure is this much older than a node timeout, because most obstacles are
 * gone by then. An attempt that has expired is always reported: the next one may begin before a repetition.
 */
const OBSTACLE_QUIET_MS = 5000;

const NEVER = Number.POSITIVE_INFINITY;

/** One attempt to be elected. */
interface Attempt {
  /** When to ask for votes. */
  startMs: Millis;
  rank: Rank;
  /** The end of the manual failover that this attempt belongs to; 0 = it is an automatic one. */
  readonly manualEndMs: Millis;
  /** 0 until votes were requested. */
  epoch: number;
  /** Ids of the voters that voted for this replica. */
  readonly voters: Set<string>;
  /**
   * Of the voters when votes were requested. While other shards are handed over, their slots have no owner here for a moment, and one
   * vote would be enough.
   */
  majority: number;
  /** Another shard has competed for this attempt's epoch, so the attempt ends at this time. Infinity: none has. */
  lostMs: Millis;
}

export interface ElectionParts {
  readonly topology: Topology;
  readonly facts: CompleteFacts;
  readonly random: Random;
  readonly manual: ManualFailover;
}

export class Election {
  readonly #topology: Topology;
  readonly #facts: CompleteFacts;
  readonly #random: Random;
  readonly #manual: ManualFailover;
  #attempt: Attempt | null = null;
  /** Attempts in whose epoch a replica of another shard has asked too. */
  #collisions = 0;
  #hasPolicyFailed = false;
  /** Until when the data were complete under an earlier primary of this shard. Null: unknown, or of another shard. */
  #inheritedMs: Millis | null = null;
  /** Whether the data, the shard and the role are still those of the start. */
  #hasLoadedData = true;
  #startedMs: Millis | null = null;
  #obstacle: FailoverObstacle | null = null;
  #obstacleReportedMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(parts: ElectionParts) {
    this.#topology = parts.topology;
    this.#facts = parts.facts;
    this.#random = parts.random;
    this.#manual = parts.manual;
  }

  /** Drops the attempt, because the role or the primary changed. */
  reset(): void {
    this.#inheritedMs = null;
    this.#hasLoadedData = false;
    this.#attempt = null;
    this.#collisions = 0;
    this.#hasPolicyFailed = false;
    this.#obstacle = null;
  }

  /** The epoch of the current election; 0 = none. */
  get epoch(): number {
    return this.#attempt?.epoch ?? 0;
  }

  /** Handles a vote. It counts if its sender is a voter and it is not older than this election. */
  onVote(sender: NodeIndex, currentEpoch: number): void {
    const attempt = this.#attempt;
    if (attempt === null || attempt.epoch === 0 || currentEpoch < attempt.epoch) return;
    if (this.#topology.isVoter(sender)) attempt.voters.add(this.#topology.idOf(sender));
  }

  /**
   * Handles the request of another candidate. If it is for another shard and has this attempt's epoch, the votes may be split. The
   * wait for them doubles with each collision, or candidates would give up for ever before slow voters have answered.
   */
  onRequest(nowMs: Millis, sender: NodeIndex, epoch: number): void {
    const topology = this.#topology;
    const attempt = this.#attempt;
    if (attempt === null || attempt.epoch === 0 || attempt.epoch !== epoch) return;
    // Voters that have chosen another replica of this shard would refuse the next request too.
    if (topology.primaryOf(sender) === topology.primaryOf(topology.self)) return;
    if (attempt.manualEndMs !== 0 || attempt.lostMs !== NEVER) return;
    attempt.lostMs = nowMs + LATE_VOTES_MS * 2 ** this.#collisions++;
  }

  /**
   * Like {@link reset}, when another node of the shard has become the primary. The data keep their age: that primary may fail before
   * this replica has reached it.
   */
  resetWithinShard(): void {
    const lastMs = this.#facts.lastPrimaryInteractionMs() ?? this.#inheritedMs;
    const hasLoadedData = this.#hasLoadedData && lastMs === null;
    this.reset();
    this.#inheritedMs = lastMs;
    this.#hasLoadedData = hasLoadedData;
  }

  /**
   * Takes the next step of an election, if one is due. Returns the epoch of an election that was
   * won, or null.
   */
  evaluate(
    nowMs: Millis,
    options: FailoverOptions,
    effects: EffectSink<FailoverEffect>,
  ): number | null {
    const topology = this.#topology;
    const facts = this.#facts;
    const isManual = this.#manual.canStart;
    const inheritedMs = this.#inheritedMs;
    this.#startedMs ??= nowMs;
    this.#hasLoadedData &&= facts.lastPrimaryInteractionMs() === null;
    const loadedMs = this.#hasLoadedData ? this.#startedMs : null;
    const candidacy = { topology, options, facts, nowMs, isManual, inheritedMs, loadedMs };
    const obstacle = decideCandidacy(candidacy);
    if (obstacle === 'notNeeded') {
      this.#obstacle = null;
      return null;
    }
    if (obstacle !== null) {
      this.#reportObstacle(nowMs, options, obstacle, effects);
      return null;
    }
    const attempt = this.#currentAttempt(nowMs, options, effects);
    if (attempt.epoch === 0 && !isManual) this.#updateRank(nowMs, options, attempt, effects);
    if (nowMs < attempt.startMs) {
      this.#reportObstacle(nowMs, options, 'waitingDelay', effects);
      return null;
    }
    if (nowMs - attempt.startMs > voteValidityMs(options.nodeTimeoutMs)) {
      this.#reportObstacle(nowMs, options, 'expired', effects);
      return null;
    }
    if (attempt.epoch === 0) {
      const epoch = isManual ? epochAfter(topology, 1) : electionEpoch(topology, options, nowMs);
      if (epoch === null) {
        this.#reportObstacle(nowMs, options, 'epochsUsedUp', effects);
        return null;
      }
      this.#askForVotes(attempt, epoch, effects);
    }
    const majority = Math.max(attempt.majority, topology.census.majority);
    if (this.#countVotes(attempt) >= majority) return attempt.epoch;
    this.#reportObstacle(nowMs, options, 'waitingVotes', effects);
    return null;
  }

  /** The current attempt, or a new one if it is over or was of the other kind. */
  #currentAttempt(
    nowMs: Millis,
    options: FailoverOptions,
    effects: EffectSink<FailoverEffect>,
  ): Attempt {
    const manualEndMs = this.#manual.canStart ? this.#manual.endMs : 0;
    const former = this.#attempt;
    if (former?.manualEndMs === manualEndMs && !this.#isOver(nowMs, options, former)) return former;
    const attempt = this.#plan(nowMs, options, manualEndMs, effects);
    this.#attempt = attempt;
    effects.push({
      kind: 'notice',
      notice: {
        kind: 'electionScheduled',
        delayMs: attempt.startMs - nowMs,
        rank: attempt.rank.own,
        shardRank: attempt.rank.shard,
        offset: this.#facts.replicationOffset(),
      },
    });
    // The other replicas need this one's offset to compute their ranks.
    effects.push({ kind: 'announce' });
    return attempt;
  }

  /**
   * Whether it is time for the next attempt. Voters that run Redis, Valkey or an earlier release give no
   * more votes in an epoch once another shard has won a later one, so the replica waits only for those
   * in flight.
   */
  #isOver(nowMs: Millis, { nodeTimeoutMs }: FailoverOptions, attempt: Attempt): boolean {
    if (nowMs - attempt.startMs > electionRetryMs(nodeTimeoutMs)) return true;
    if (attempt.epoch === 0) return false;
    const soonMs = nowMs + LATE_VOTES_MS;
    if (attempt.lostMs > soonMs && this.#isTaken(attempt.epoch)) attempt.lostMs = soonMs;
    return nowMs > attempt.lostMs;
  }

  /** Whether the primary of another shard has this config epoch, or a greater one. */
  #isTaken(epoch: number): boolean {
    const topology = this.#topology;
    const own = topology.primaryOf(topology.self);
    for (const node of topology.nodes()) {
      const isOther = node !== own && topology.isVoter(node);
      if (isOther && topology.configEpochOf(node) >= epoch) return true;
    }
    return false;
  }

  #plan(
    nowMs: Millis,
    options: FailoverOptions,
    manualEndMs: Millis,
    effects: EffectSink<FailoverEffect>,
  ): Attempt {
    const none = {
      manualEndMs,
      epoch: 0,
      voters: new Set<string>(),
      majority: 0,
      lostMs: NEVER,
    };
    if (manualEndMs !== 0) return { startMs: nowMs, rank: { own: 0, shard: 0 }, ...none };
    return this.#askPolicy(options, effects, (policy, candidate) => {
      const rank = policy.rank(candidate, nowMs);
      const delayMs = policy.delayMs(candidate, rank, this.#random);
      if (!Number.isFinite(delayMs) || delayMs < 0)
        throw new RangeError(`delayMs returned ${delayMs}`);
      return { startMs: nowMs + delayMs, rank: { own: rank.own, shard: rank.shard }, ...none };
    });
  }

  /** Updates the rank with the offsets that have arrived meanwhile. */
  #updateRank(
    nowMs: Millis,
    options: FailoverOptions,
    attempt: Attempt,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const { rank, addedMs } = this.#askPolicy(options, effects, (policy, candidate) => {
      const { own, shard } = policy.rank(candidate, nowMs);
      const addedMs = policy.shiftMs?.(candidate, attempt.rank, { own, shard }) ?? 0;
      if (!Number.isFinite(addedMs)) throw new RangeError(`shiftMs returned ${addedMs}`);
      return { rank: { own, shard }, addedMs };
    });
    if (addedMs === 0) return;
    attempt.rank = rank;
    attempt.startMs += addedMs;
    const notice = { kind: 'electionRankUpdated', rank: rank.own, addedMs } as const;
    effects.push({ kind: 'notice', notice });
  }

  /** A bug in the user's strategy must not leave the shard without a primary, so the preset then takes its place. */
  #askPolicy<Answer>(
    options: FailoverOptions,
    effects: EffectSink<FailoverEffect>,
    ask: (policy: ElectionPolicy, candidate: Candidate) => Answer,
  ): Answer {
    const candidate = {
      topology: this.#topology,
      options,
      offset: this.#facts.replicationOffset(),
      compareCopy: (node: NodeIndex) => this.#facts.compareCopy?.(node) ?? null,
    };
    if (options.electionPolicy !== undefined && !this.#hasPolicyFailed) {
      try {
        return ask(options.electionPolicy, candidate);
      } catch (error) {
        this.#hasPolicyFailed = true;
        effects.push({
          kind: 'notice',
          notice: { kind: 'electionPolicyFailed', reason: String(error) },
        });
      }
    }
    return ask(electionPresets[options.electionStrategy], candidate);
  }

  #askForVotes(attempt: Attempt, epoch: number, effects: EffectSink<FailoverEffect>): void {
    const topology = this.#topology;
    topology.currentEpoch = epoch;
    attempt.epoch = epoch;
    attempt.majority = topology.census.majority;
    // This node votes for itself. Otherwise, after its promotion, it could vote a second time in
    // this epoch in its primary's place, and two candidates could win. redis-server allows that.
    topology.lastVoteEpoch = epoch;
    effects.push({ kind: 'notice', notice: { kind: 'electionStarted', epoch } });
    effects.push({ kind: 'persist', durable: true });
    const messageFlags = attempt.manualEndMs === 0 ? 0 : MessageFlag.forceAck;
    const message = 'failoverAuthRequest';
    effects.push({ kind: 'tell', to: 'allMembers', message, messageFlags });
  }

  /** Counts the votes of nodes that are still voters. */
  #countVotes({ voters }: Attempt): number {
    const topology = this.#topology;
    let count = 0;
    for (const id of voters) {
      const node = topology.find(id);
      if (node !== NO_NODE && topology.isVoter(node)) count++;
    }
    return count;
  }

  #reportObstacle(
    nowMs: Millis,
    { nodeTimeoutMs }: FailoverOptions,
    obstacle: FailoverObstacle,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const topology = this.#topology;
    if (obstacle === this.#obstacle && nowMs - this.#obstacleReportedMs < OBSTACLE_REPEAT_MS)
      return;
    const primary = topology.primaryOf(topology.self);
    const isQuiet = nowMs - topology.failTimeMs(primary) < nodeTimeoutMs + OBSTACLE_QUIET_MS;
    this.#obstacle = obstacle;
    this.#obstacleReportedMs = nowMs;
    if (topology.isFail(primary) && isQuiet && obstacle !== 'expired') return;
    effects.push({ kind: 'notice', notice: { kind: 'failoverObstacle', obstacle } });
  }
}
