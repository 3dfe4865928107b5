// The failover machine for programs that leave facts out.

import type { WithDefaults } from '@slotmesh/machine';
import type { FailoverFacts } from '../contract.ts';
import { factsWithoutData, withDefaultFacts } from '../defaults.ts';
import { Failover, type FailoverParts } from '../failover.ts';

/**
 * The failover machine. `step` handles an event. `settle` ends a batch, before the cluster's state
 * is computed. Time must not go backwards from one call to the next.
 */
export class PublicFailover extends Failover {
  /** Takes all facts, or none for a service that replicates nothing. */
  constructor(parts: WithDefaults<FailoverParts> & { readonly facts?: Required<FailoverFacts> });
  /** @deprecated Pass `Required<FailoverFacts>`. A missing fact turns its rule off. */
  constructor(parts: WithDefaults<FailoverParts>);
  constructor(parts: WithDefaults<FailoverParts>) {
    const { topology, options = {}, random, facts = factsWithoutData, nowMs } = parts;
    const { tellsEpochs = false } = parts;
    super({ topology, options, random, facts: withDefaultFacts(facts), nowMs, tellsEpochs });
  }
}
