import type { FailoverFacts, FailoverOptions } from './contract.ts';

/** The defaults of redis.conf, with the write lease. */
export const failoverDefaults: FailoverOptions = Object.freeze({
  nodeTimeoutMs: 15_000,
  replicaNoFailover: false,
  replicaValidityFactor: 10,
  allowReplicaMigration: true,
  migrationBarrier: 1,
  replPingPeriodMs: 10_000,
  manualFailoverTimeoutMs: 5000,
  electionStrategy: 'redis',
  lease: true,
});

/** The default facts: a service that replicates nothing. Its replicas are never out of date, so they always stand for election. */
export const factsWithoutData: FailoverFacts = Object.freeze({
  replicationOffset: () => 0,
  primaryLinkUp: () => true,
  lastPrimaryInteractionMs: () => Number.POSITIVE_INFINITY,
  isLoading: () => false,
  keyCount: () => 0,
  keyCountInSlot: () => 0,
});
