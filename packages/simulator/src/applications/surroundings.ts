// What simulated applications share: machines in the network of the cluster, the proxy, and the judge.

import type { Ledger, LedgerParts } from '../judge/ledger.ts';
import type { Timers } from '../story.ts';
import type { Connect } from './proxy.ts';

export interface Surroundings extends LedgerParts {
  readonly ledger: Ledger;
  /** How long the proxy tries to have a command executed. */
  readonly retryMs: number;
  readonly connect: Connect;
  /** They end with the faults. */
  readonly timers: Timers;
  wallMs(): number;
}
