// The guard of better copies, as the parts below it see it: see copies/copy-guard.ts.

import type { LocalFacts } from '@slotmesh/cluster-core';
import type { NodeIndex } from '@slotmesh/topology';

/** What the cluster's rules and durable writes ask it. */
export interface CopiesPort extends Required<Pick<LocalFacts, 'awaitsOffsetOf' | 'yieldsTo'>> {
  /** See `CompleteFacts` of failover. */
  compareCopy(node: NodeIndex): number | null;
  /** Whether a node of this shard is still loading a copy that may be better than this node's. */
  awaitsLoadOf(node: NodeIndex): boolean;
  /** Whether a step-down may be for a better copy. */
  readonly isInDoubt: boolean;
  /** See `DurablePort.notePromise`. */
  notePromise(): void;
  /** An operator wants the data of this node, whatever other nodes have. */
  trust(): void;
}
