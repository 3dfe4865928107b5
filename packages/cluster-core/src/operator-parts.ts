import type { Failover } from '@slotmesh/failover/internal';
import type { Gossip } from '@slotmesh/gossip/internal';
import type { Topology } from '@slotmesh/topology';
import type { LocalFacts } from './contract.ts';
import type { FailoverSink } from './failover-sink.ts';

/** What the commands of an operator read and change. */
export interface OperatorParts {
  readonly topology: Topology;
  readonly gossip: Gossip;
  readonly failover: Failover;
  readonly failoverSink: FailoverSink;
  readonly facts: LocalFacts;
}
