// Whether a voter votes for a candidate ("Replica election and promotion" in the cluster
// specification): once per epoch, for a replica whose primary has failed and whose slots have no
// newer owner.
//
// Three conditions are not in the specification:
//
// - The vote waits until this voter's answers no longer keep the primary's lease. So the primary
//   has stopped taking writes before it can be replaced.
// - A voter that does not know its former votes waits until it knows the current epoch from a
//   majority.
// - A voter that was just elected waits until its predecessor cannot vote in its place
//   (succession.ts of gossip).

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { FailoverOptions, VoteRefusal } from './contract.ts';
import { leaseHoldMs, SAME_PRIMARY_MULTIPLIER } from './limits.ts';

/** The relevant part of a FAILOVER_AUTH_REQUEST. */
export interface VoteRequest {
  readonly candidate: NodeIndex;
  readonly currentEpoch: number;
  /** The config epoch of the candidate's primary, as the candidate knows it. */
  readonly configEpoch: number;
  /** The slots of the candidate's primary. */
  readonly slots: SlotSet;
  /** A manual failover: the primary does not have to be failed. */
  readonly isForced: boolean;
  /** This voter's last vote about the primary went to the same candidate. */
  readonly isRepeated?: boolean;
  /** This voter has passed the request's epoch a moment ago, without a vote in it. The vote must name that epoch. */
  readonly isEpochOpen?: boolean;
}

/** The time now, and when the voter started. */
export interface VoterTimes {
  readonly nowMs: Millis;
  readonly startedMs: Millis;
}

/**
 * Why the vote is refused; null = it is granted. The request's current epoch must already be in the
 * table, as it is after every header. The reasons that pass with time are checked last.
 */
export function decideVote(
  topology: Topology,
  options: Pick<FailoverOptions, 'nodeTimeoutMs' | 'lease'>,
  request: VoteRequest,
  times: VoterTimes,
): VoteRefusal | null {
  const { currentEpoch, lastVoteEpoch } = topology;
  if (!topology.isVoter(topology.self)) return { reason: 'notAVoter' };
  const isOvertaken = request.currentEpoch < currentEpoch;
  if (isOvertaken && !mayVoteLate(topology, request)) {
    return { reason: 'oldEpoch', requestEpoch: request.currentEpoch, currentEpoch };
  }
  const hasVoted = !isOvertaken && lastVoteEpoch >= currentEpoch;
  if (hasVoted) return { reason: 'alreadyVoted', epoch: currentEpoch };
  if (topology.isPrimary(request.candidate)) return { reason: 'isPrimary' };
  const primary = topology.primaryOf(request.candidate);
  if (primary === NO_NODE) return { reason: 'primaryUnknown' };
  // It takes no writes and wants to be replaced. It may be this node.
  const hasSteppedDown = topology.hasStatus(primary, StatusBit.steppedDown);
  const isReplaceable = topology.isFail(primary) || hasSteppedDown || request.isForced;
  if (!isReplaceable) return { reason: 'primaryUp' };
  const { nodeTimeoutMs } = options;
  const sinceVoteMs = times.nowMs - topology.votedMs(primary);
  const pauseMs = nodeTimeoutMs * SAME_PRIMARY_MULTIPLIER;
  // The pause keeps two replicas from winning the same slots, one after the other.
  if (sinceVoteMs < pauseMs && !request.isRepeated) {
    return { reason: 'votedRecently', remainingMs: pauseMs - sinceVoteMs };
  }
  const outdated = outdatedSlot(topology, request);
  if (outdated !== null) return outdated;
  if (!topology.hasVoteMemory) return { reason: 'noVoteMemory' };
  if (options.lease && topology.succession !== null) return { reason: 'predecessorVotes' };
  return options.lease && !request.isForced && !hasSteppedDown
    ? leaseObstacle(topology, primary, options, times)
    : null;
}

/** Whether a request of an earlier epoch is still valid, because the later epochs belong to other shards. */
function mayVoteLate(topology: Topology, request: VoteRequest): boolean {
  const { candidate, currentEpoch: epoch } = request;
  const primary = topology.primaryOf(candidate);
  if (!request.isEpochOpen || request.isForced || primary === NO_NODE) return false;
  if (epoch <= Math.max(topology.votedEpoch(primary), topology.configEpochOf(primary)))
    return false;
  // A primary may have taken the epoch without votes.
  for (const node of topology.nodes()) if (topology.configEpochOf(node) === epoch) return false;
  return true;
}

/** Finds a slot whose owner has a greater config epoch than the candidate knows. */
function outdatedSlot(topology: Topology, request: VoteRequest): VoteRefusal | null {
  let former: NodeIndex = NO_NODE;
  for (const slot of request.slots) {
    const owner = topology.ownerOf(slot);
    // Slots come in long runs with the same owner.
    if (owner === NO_NODE || owner === former) continue;
    // The owner has given the slot up, so no UPDATE would correct the candidate.
    if (topology.relinquishedSlots.has(slot)) continue;
    former = owner;
    const slotEpoch = topology.configEpochOf(owner);
    if (slotEpoch <= request.configEpoch) continue;
    return { reason: 'slotEpoch', slot, slotEpoch, requestEpoch: request.configEpoch };
  }
  return null;
}

/**
 * Whether the primary's lease may still be open because of an answer of this voter, perhaps one
 * from before its start.
 */
function leaseObstacle(
  topology: Topology,
  primary: NodeIndex,
  { nodeTimeoutMs }: Pick<FailoverOptions, 'nodeTimeoutMs'>,
  { nowMs, startedMs }: VoterTimes,
): VoteRefusal | null {
  const holdMs = leaseHoldMs(nodeTimeoutMs);
  const sinceStartMs = nowMs - startedMs;
  if (sinceStartMs < holdMs) return { reason: 'justStarted', remainingMs: holdMs - sinceStartMs };
  const sinceAnswerMs = nowMs - topology.answerSentMs(primary);
  if (sinceAnswerMs < holdMs) return { reason: 'leaseOpen', remainingMs: holdMs - sinceAnswerMs };
  return null;
}
