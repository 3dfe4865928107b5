// Who may stand for election, and who may answer clients. The mechanisms that keep a slot from
// having two writers meet here: votes with a lease, the comparison of offsets after a start, and
// durable writes. docs/internals/specification.md has them as a table, and says why they are safe.
//
// Every fact is required, so a caller cannot turn a rule off by leaving one out.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import {
  type Census,
  NO_NODE,
  type NodeIndex,
  REPORT_VALIDITY_MULTIPLIER,
  StatusBit,
  type Topology,
} from '@slotmesh/topology';
import type { CompleteFacts, FailoverObstacle, FailoverOptions } from './contract.ts';
import { dataAgeMaxMs, headStartMs } from './limits.ts';

/** A replica, `topology.self`, at the end of a batch. */
export interface Candidacy {
  readonly topology: Topology;
  readonly options: FailoverOptions;
  readonly facts: CompleteFacts;
  readonly nowMs: Millis;
  /** A manual failover is ready: it is forced, or this replica has the final offset of its primary. */
  readonly isManual: boolean;
  /** Until when the data were complete under an earlier primary of this shard. Null: unknown. */
  readonly inheritedMs: Millis | null;
  /** When this replica started with the data that it has. Null: it has synchronized since, or has changed its shard or role. */
  readonly loadedMs: Millis | null;
}

/** Why this replica does not ask for votes, even if a majority would give them; null = it stands. */
export function decideCandidacy(candidacy: Candidacy): FailoverObstacle | 'notNeeded' | null {
  const { topology, options, facts, isManual } = candidacy;
  const primary = topology.primaryOf(topology.self);
  if (primary === NO_NODE || topology.slotsOf(primary).count === 0) return 'notNeeded';
  if (isManual) return dataObstacle(facts);
  if (!topology.isFail(primary) || options.replicaNoFailover) return 'notNeeded';
  if (!topology.hasVoteMemory) return 'noVoteMemory';
  // With durable writes a member has every acknowledged write, so age and fsync do not matter.
  const hasDurableWrites = facts.isMember() !== null;
  return (
    (hasDurableWrites ? null : ageObstacle(candidacy, primary)) ??
    dataObstacle(facts) ??
    (hasDurableWrites ? null : syncObstacle(facts)) ??
    (isCorroborated(candidacy, primary) ? null : 'uncorroborated')
  );
}

/** What decides whether a node answers commands on keys. */
export interface AnsweringFacts {
  readonly census: Pick<Census, 'voters' | 'majority' | 'reachableVoters' | 'servedSlots'>;
  /** Slots with an owner, also one that has failed. */
  readonly assignedSlots: number;
  /** cluster-write-lease and cluster-require-full-coverage. */
  readonly options: { readonly lease: boolean; readonly requireFullCoverage: boolean };
  /** It compares offsets after a start or has stepped down, or another process claims its slots or its id. */
  readonly isInDoubt: boolean;
  /** It is a primary whose replies wait for the members of its shard: durable writes are starting or on. */
  readonly holdsReplies: boolean;
  /** Durable writes are on in its shard. */
  readonly reliesOnKeepers: boolean;
}

/** Whether a node answers commands on keys, and on which conditions. */
export interface Answering {
  /** False: it answers CLUSTERDOWN. */
  readonly mayAnswer: boolean;
  /** What the cluster lacks; null = nothing. */
  readonly downReason: 'minority' | 'slotNotServed' | null;
  /** Each write needs an open lease. */
  readonly needsLease: boolean;
  /** After a time in the minority, a primary first waits for the news that it was replaced. */
  readonly waitsAfterMinority: boolean;
}

/** Called when a fact changes. Commands only read the result, and check the lease if it is needed. */
export function decideAnswering(facts: AnsweringFacts): Answering {
  const { options, isInDoubt, holdsReplies, reliesOnKeepers } = facts;
  const { voters, majority, reachableVoters, servedSlots } = facts.census;
  const isInMinority = reachableVoters < majority;
  // The keepers do not replace a primary whose members confirm it. If it stopped, its shard would stay down.
  const servesAlone = reliesOnKeepers && (holdsReplies || !options.requireFullCoverage);
  // A minority may never learn that a failed owner is back, or has a successor.
  const coveredSlots = isInMinority ? facts.assignedSlots : servedSlots;
  const isCovered = !options.requireFullCoverage || coveredSlots === SLOT_COUNT;
  const lack = isInMinority && !servesAlone ? 'minority' : isCovered ? null : 'slotNotServed';
  return {
    mayAnswer: !isInDoubt && lack === null,
    // Without voters no node serves any slot yet: this is a new cluster, not a minority.
    downReason: voters === 0 ? null : lack,
    // With durable writes the members confirm no reply of a primary that was replaced.
    needsLease: options.lease && !reliesOnKeepers,
    waitsAfterMinority: !holdsReplies,
  };
}

/**
 * The obstacles that also stop a manual failover. A full synchronization discards the data when it
 * begins, possibly while the replica waits for votes. If the replica won then, it would serve an
 * empty data set.
 */
function dataObstacle(facts: CompleteFacts): 'notAMember' | 'loading' | null {
  if (facts.isMember() === false) return 'notAMember';
  return facts.isLoading() ? 'loading' : null;
}

/** If this replica won and then lost its power, the former primary would discard writes that only its own file has. */
function syncObstacle(facts: CompleteFacts): 'unsynced' | null {
  return facts.syncsEveryWrite() && !facts.isDurable() ? 'unsynced' : null;
}

function ageObstacle(candidacy: Candidacy, primary: NodeIndex): 'dataAge' | 'waitingDelay' | null {
  const lastMs = candidacy.facts.lastPrimaryInteractionMs();
  if (lastMs === null && !holdsAnyOf(candidacy, primary)) return 'dataAge';
  if (isBehind(candidacy, primary)) return 'dataAge';
  if (!isOutdated(candidacy, primary, lastMs ?? candidacy.inheritedMs)) return null;
  return loadedDataObstacle(candidacy, primary);
}

/**
 * Data from files have no known age. redis-server never elects them, so a shard stays down if all
 * its nodes restart and the primary does not return. Here they age while the primary is heard.
 */
function loadedDataObstacle(
  { topology, options, nowMs, loadedMs }: Candidacy,
  primary: NodeIndex,
): 'dataAge' | 'waitingDelay' | null {
  if (loadedMs === null) return 'dataAge';
  if (topology.dataReceivedMs(primary) - loadedMs > dataAgeMaxMs(options)) return 'dataAge';
  const waitedMs = nowMs - Math.max(topology.failTimeMs(primary), loadedMs);
  return waitedMs < headStartMs(options.nodeTimeoutMs) ? 'waitingDelay' : null;
}

/**
 * Whether the data here misses too much of what the primary accepted before it failed.
 * redis-server also counts the time after the failure: if no replica can be elected for a while,
 * the shard is down for good, although the data is no older.
 */
function isOutdated(
  { topology, options }: Candidacy,
  primary: NodeIndex,
  lastMs: Millis | null,
): boolean {
  if (options.replicaValidityFactor === 0) return false;
  // The primary itself says that it lacks data.
  if (topology.hasStatus(primary, StatusBit.steppedDown)) return false;
  if (lastMs === null) return true;
  // The time until the failure was detected does not count.
  const missedMs = topology.failTimeMs(primary) - lastMs - options.nodeTimeoutMs;
  return missedMs > dataAgeMaxMs(options);
}

/** Whether a primary that has stepped down for a replica with more data has as much as this one, or as a crash would leave here. */
function isBehind({ topology, options, facts, nowMs }: Candidacy, primary: NodeIndex): boolean {
  const offset = topology.offsetOf(primary);
  if (!topology.hasStatus(primary, StatusBit.steppedDown) || offset === 0) return false;
  const isAlive = nowMs - topology.dataReceivedMs(primary) <= options.nodeTimeoutMs;
  const own = facts.replicationOffset();
  const isBetter = own > 0 && (facts.compareCopy?.(primary) ?? offset - own) < 0;
  return isAlive && (!isBetter || !facts.isDurable());
}

/**
 * Whether this replica has any of its primary's keys. With `replicaValidityFactor` 0 the data may
 * be of any age, but there must be some. A replica without data would make its former primary and
 * all other replicas discard theirs. Keys from a file count, no matter how old it is.
 */
function holdsAnyOf({ topology, facts, loadedMs }: Candidacy, primary: NodeIndex): boolean {
  // An offset is reported only for data of the primary's history, which may end without a key.
  if (facts.replicationOffset() > 0) return true;
  const isOfShard = facts.hasHistoryOf?.(primary);
  if (isOfShard === false) return false;
  if (isOfShard && loadedMs !== null) return true;
  if (facts.keyCount() === 0) return false;
  for (const slot of topology.slotsOf(primary)) {
    if (facts.keyCountInSlot(slot) > 0) return true;
  }
  return false;
}

/**
 * Whether this node or a voter also finds that the primary has failed. A FAIL message is believed
 * from any member. A single confused node must not start elections for primaries that are
 * reachable.
 */
function isCorroborated({ topology, options, nowMs }: Candidacy, primary: NodeIndex): boolean {
  if (topology.hasStatus(primary, StatusBit.steppedDown)) return true;
  const pingSentMs = topology.pingSentMs(primary);
  if (pingSentMs !== 0) {
    const heardMs = Math.max(pingSentMs, topology.dataReceivedMs(primary));
    if (nowMs - heardMs > options.nodeTimeoutMs) return true;
  }
  topology.dropReportsOfNonVoters(primary);
  const oldestMs = nowMs - options.nodeTimeoutMs * REPORT_VALIDITY_MULTIPLIER;
  return topology.failureReportCount(primary, oldestMs) > 0;
}
