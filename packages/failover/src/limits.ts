// Times that are not configurable.

import { voteValidityMs } from '@slotmesh/topology';

/** Redis waits this long for the news of a failure to spread before a replica asks for votes ... */
export const ELECTION_DELAY_MS = 500;

/** ... and up to this much longer, so that replicas do not ask at the same time. */
export const ELECTION_JITTER_MS = 500;

/** Replicas of one shard ask at least this far apart: a tick, and the time to save and send a request. */
export const SIBLING_GAP_MS = 150;

/** A candidate that has lost its epoch to another shard waits this long for votes in flight. */
export const LATE_VOTES_MS = 500;

/** The head start of each replica with more data. */
export const RANK_DELAY_MS = 1000;

/**
 * A primary that hands over pauses its clients for this many times the duration of a manual
 * failover.
 */
export const PAUSE_MULTIPLIER = 2;

/** A replica moves to a primary that has had no replica for this long. */
export const MIGRATION_DELAY_MS = 5000;

/** A voter votes about the same primary once in this many node timeouts. */
export const SAME_PRIMARY_MULTIPLIER = 2;

/**
 * How much longer than the node timeout a voter waits after an answer: each clock may be off by one
 * percent.
 */
const LEASE_MARGIN = 1.02;

/** Time between the starts of two elections. */
export function electionRetryMs(nodeTimeoutMs: number): number {
  return 2 * voteValidityMs(nodeTimeoutMs);
}

/** How long a voter waits before it votes against a primary whose PING it has answered. */
export function leaseHoldMs(nodeTimeoutMs: number): number {
  return nodeTimeoutMs * LEASE_MARGIN;
}

/**
 * How old a replica's data may be for an automatic failover, measured at the failure of its
 * primary.
 */
export function dataAgeMaxMs(options: {
  readonly nodeTimeoutMs: number;
  readonly replPingPeriodMs: number;
  readonly replicaValidityFactor: number;
}): number {
  return options.replPingPeriodMs + options.nodeTimeoutMs * options.replicaValidityFactor;
}

/**
 * How long a replica with data from files waits after the failure of its primary. That primary may
 * only be slow to start, and it probably has more writes. So has a replica that kept running.
 */
export function headStartMs(nodeTimeoutMs: number): number {
  return 2 * nodeTimeoutMs;
}
