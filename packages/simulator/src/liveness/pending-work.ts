// The precondition of every drill. A drill blames its own fault for all that follows, so no election, load or move may be pending.

import type { Verdict } from '../invariants/invariant.ts';
import type { SimNode } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

/** The load, move or election that a running node has not finished. */
export function pendingWork(node: SimNode): Verdict {
  if (!node.isUp) return null;
  const { index, isLoading, movingSlots, server } = node as SimulatedNode;
  const { cluster, replication } = server;
  // After a disk has failed, a node pauses before it writes its append-only file anew. It is not promoted until then.
  if (isLoading || cluster?.isLoading)
    return `the data or the files of node ${index} are incomplete`;
  if (movingSlots.count > 0) return `node ${index} is still moving slots ${movingSlots}`;
  if (!cluster || replication.role !== 'replica') return null;
  const isElecting = node.core.isTakingOver || cluster.durable?.machine.needsTicks;
  return isElecting ? `node ${index} takes part in an election` : null;
}
