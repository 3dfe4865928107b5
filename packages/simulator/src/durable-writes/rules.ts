// The rules that the phases of a run with durable writes check. `invariants.ts` has those that are checked at every step.

export const DURABLE_RULES = {
  N1: 'What clients receive is linearizable, so no acknowledged write is lost and no read is stale',
  N2: 'Every member has each acknowledged write',
  N3: 'Every command gets a reply, or its connection is closed',
  N4: 'A healed shard serves again, unless its members or its keepers have lost their data',
  N5: 'After one fault a shard serves again within the stated bound, after a refusal without a timeout',
  N6: 'A member stays one over a clean stop, and under appendfsync always over a crash',
  N11: 'A lasting fault of a primary causes one failover, and one broken link causes none',
} as const;

export type DurableRule = keyof typeof DURABLE_RULES;
