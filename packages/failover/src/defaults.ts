import { type OptionRules, option } from '@slotmesh/machine/internal';
import type { CompleteFacts, FailoverFacts, FailoverOptions } from './contract.ts';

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

/** What each option may be. */
export const FAILOVER_RULES: OptionRules<FailoverOptions> = {
  nodeTimeoutMs: option.amount,
  replicaValidityFactor: option.amount,
  migrationBarrier: option.amount,
  replPingPeriodMs: option.amount,
  manualFailoverTimeoutMs: option.amount,
  replicaNoFailover: option.flag,
  allowReplicaMigration: option.flag,
  lease: option.flag,
  electionPolicy: option.object,
  electionStrategy: option.oneOf(['redis', 'valkey9']),
};

/** The default facts: a service that replicates nothing. Its replicas are never out of date, so they always stand for election. */
export const factsWithoutData: FailoverFacts = Object.freeze({
  replicationOffset: () => 0,
  primaryLinkUp: () => true,
  lastPrimaryInteractionMs: () => Number.POSITIVE_INFINITY,
  isLoading: () => false,
  keyCount: () => 0,
  keyCountInSlot: () => 0,
});

/** Answers for the facts that a program has left out. Each question goes to `facts` anew, because programs may replace its methods. */
export function withDefaultFacts(facts: FailoverFacts): CompleteFacts {
  return {
    replicationOffset: () => facts.replicationOffset(),
    primaryLinkUp: () => facts.primaryLinkUp(),
    lastPrimaryInteractionMs: () => facts.lastPrimaryInteractionMs(),
    isLoading: () => facts.isLoading(),
    keyCount: () => facts.keyCount(),
    keyCountInSlot: (slot) => facts.keyCountInSlot(slot),
    isDurable: () => facts.isDurable?.() ?? true,
    isWriting: () => facts.isWriting?.() ?? false,
    syncsEveryWrite: () => facts.syncsEveryWrite?.() ?? false,
    isMember: () => facts.isMember?.() ?? null,
  };
}
