// What simulated applications share: machines in the network of the cluster, the proxy, and the judge.

import type { Ledger } from '../judge/ledger.ts';
import type { PlainServer } from '../judge/plain-server.ts';
import type { Fail } from '../judge/rules.ts';
import type { SlotModel } from '../judge/slot-model.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import type { Line, LineEvents } from './line.ts';

export interface Surroundings {
  readonly world: ClusterWorld;
  readonly ledger: Ledger;
  readonly model: PlainServer;
  readonly slots: readonly SlotModel[];
  readonly proxy: Place;
  /** How long the proxy tries to have a command executed. */
  readonly retryMs: number;
  readonly fail: Fail;
  wallMs(): number;
  /** Opens a connection from the machine of the applications. */
  connect(to: Place, events?: LineEvents): Line;
}
