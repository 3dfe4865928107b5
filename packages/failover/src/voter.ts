// The voter's side of an election. It answers a vote request at once, or keeps it if only time is
// missing: the news of the failure has not arrived yet, or the primary's lease is still open.
//
// redis-server refuses such a request, and the replica asks again only after four node timeouts.
// With Redis's strategy a replica waits half a second, which is usually enough for the news to
// spread. With that of Valkey 9 the best replica asks at once, and its request may overtake the
// FAIL message on another link.

import { type BareMessage, MessageFlag } from '@slotmesh/cluster-bus';
import type { EffectSink, Millis } from '@slotmesh/machine';
import { type NodeIndex, type Topology, voteValidityMs } from '@slotmesh/topology';
import type { FailoverEffect, FailoverOptions, VoteRefusal } from './contract.ts';
import { OpenEpochs } from './open-epochs.ts';
import { policyOf } from './rank.ts';
import { decideVote, type VoteRequest } from './vote-decision.ts';

interface PendingRequest {
  readonly request: VoteRequest;
  readonly untilMs: Millis;
}

/** Reasons that may disappear while the candidate can still use the vote. */
const TEMPORARY: ReadonlySet<VoteRefusal['reason']> = new Set([
  ...(['primaryUp', 'noVoteMemory', 'predecessorVotes', 'justStarted', 'leaseOpen'] as const),
]);

export class Voter {
  readonly #topology: Topology;
  readonly #startedMs: Millis;
  /** At most one request per candidate. */
  readonly #pending = new Map<NodeIndex, PendingRequest>();
  /** The id of the candidate that got the last vote about each primary. */
  readonly #votedFor = new Map<NodeIndex, string>();
  /** The greatest epoch of a request about each primary. It outdates the requests of that primary's other replicas. */
  readonly #askedEpochs = new Map<NodeIndex, number>();
  readonly #openEpochs: OpenEpochs;
  readonly #votesLate: boolean;

  /** `votesLate`: it votes in open epochs too. */
  constructor(topology: Topology, nowMs: Millis, votesLate: boolean) {
    this.#topology = topology;
    this.#openEpochs = new OpenEpochs(topology);
    this.#votesLate = votesLate;
    this.#startedMs = nowMs;
  }

  onRequest(
    nowMs: Millis,
    options: FailoverOptions,
    candidate: NodeIndex,
    { header }: BareMessage,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const request: VoteRequest = {
      candidate,
      currentEpoch: header.currentEpoch,
      configEpoch: header.configEpoch,
      slots: header.slots,
      isForced: (header.messageFlags & MessageFlag.forceAck) !== 0,
    };
    this.#pending.delete(candidate);
    this.#openEpochs.update(nowMs, options.nodeTimeoutMs);
    const primary = this.#topology.primaryOf(candidate);
    const askedEpoch = this.#askedEpochs.get(primary) ?? 0;
    this.#askedEpochs.set(primary, Math.max(askedEpoch, request.currentEpoch));
    const refusal = this.#answer(nowMs, options, request, effects);
    if (refusal === null || refusal.reason === 'notAVoter') return;
    const id = this.#topology.idOf(candidate);
    const mayDefer = options.lease || policyOf(options).asksEarly;
    const isDeferred = mayDefer && TEMPORARY.has(refusal.reason);
    if (isDeferred) {
      // The candidate's time started before its request arrived.
      const untilMs = nowMs + voteValidityMs(options.nodeTimeoutMs) * 0.9;
      this.#pending.set(candidate, { request, untilMs });
    }
    const kind = isDeferred ? 'voteDeferred' : 'voteRefused';
    effects.push({ kind: 'notice', notice: { kind, id, ...refusal } });
  }

  /** Tries again to answer the requests that were kept. */
  review(nowMs: Millis, options: FailoverOptions, effects: EffectSink<FailoverEffect>): void {
    this.#openEpochs.update(nowMs, options.nodeTimeoutMs);
    for (const [candidate, { request, untilMs }] of this.#pending) {
      const isOver = nowMs > untilMs || !this.#topology.has(candidate);
      const refusal = isOver ? null : this.#answer(nowMs, options, request, effects);
      if (refusal === null || !TEMPORARY.has(refusal.reason)) this.#pending.delete(candidate);
    }
  }

  /** Grants the vote and saves it before it is sent, or returns the reason for refusing it. */
  #answer(
    nowMs: Millis,
    options: FailoverOptions,
    request: VoteRequest,
    effects: EffectSink<FailoverEffect>,
  ): VoteRefusal | null {
    const topology = this.#topology;
    const times = { nowMs, startedMs: this.#startedMs };
    const { candidate } = request;
    const id = topology.idOf(candidate);
    const primary = topology.primaryOf(candidate);
    const isRepeated = this.#votedFor.get(primary) === id;
    const epoch = request.currentEpoch;
    const isLatest = epoch === this.#askedEpochs.get(primary);
    const isEpochOpen = this.#votesLate && isLatest && this.#openEpochs.has(epoch);
    const refusal = decideVote(topology, options, { ...request, isRepeated, isEpochOpen }, times);
    if (refusal !== null) return refusal;
    this.#openEpochs.noteVote(epoch);
    topology.setVoted(primary, nowMs, epoch);
    this.#votedFor.set(primary, id);
    effects.push({ kind: 'persist', durable: true });
    effects.push({
      kind: 'tell',
      to: candidate,
      message: 'failoverAuthAck',
      messageFlags: 0,
      epoch,
    });
    effects.push({ kind: 'notice', notice: { kind: 'voteGranted', id, epoch } });
    return null;
  }

  /**
   * Recovers from a lost vote history. A voter without it treats the greatest epoch that a majority
   * knows as voted in. If it voted in an election that was won, the majority of that election knows
   * the epoch, and any other majority shares a node with it. Returns true if the history is known
   * now.
   */
  regainMemory(effects: EffectSink<FailoverEffect>): boolean {
    const topology = this.#topology;
    if (topology.hasVoteMemory) return true;
    let others = 0;
    let heard = 0;
    for (let i = 0; i < topology.indexLimit; i++) {
      const node = i as NodeIndex;
      if (node === topology.self || !topology.has(node) || !topology.isVoter(node)) continue;
      others++;
      if (topology.dataReceivedMs(node) !== 0) heard++;
    }
    const { voters, majority } = topology.census;
    if (voters === 0 || heard < Math.min(majority, others)) return false;
    topology.hasVoteMemory = true;
    topology.lastVoteEpoch = topology.currentEpoch;
    effects.push({ kind: 'persist', durable: true });
    const epoch = topology.lastVoteEpoch;
    effects.push({ kind: 'notice', notice: { kind: 'voteMemoryRegained', epoch } });
    return true;
  }

  /** CLUSTER RESET. */
  reset(): void {
    this.#pending.clear();
    this.#votedFor.clear();
    this.#askedEpochs.clear();
    this.#openEpochs.reset();
  }
}
