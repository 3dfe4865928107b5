// Config epochs that do not come from an election: those of operators, and those that resolve a
// collision.

import type { BusHeader } from '@slotmesh/cluster-bus';
import { countEpochSharers, epochAfter, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/**
 * Two primaries have the same config epoch: the one with the smaller id takes the next one ("Config
 * epochs conflicts resolution algorithm" in the cluster specification). The node with the greatest
 * id never moves, so all epochs become different.
 */
export function resolveCollision(
  context: GossipContext,
  sender: NodeIndex,
  header: BusHeader,
): void {
  const { topology } = context;
  const { self } = topology;
  if (!topology.isPrimary(self) || !topology.isPrimary(sender)) return;
  // A primary that leaves its place to its replicas must not outdo the epoch of the one that wins.
  if (context.hasSteppedDown || context.handover.count > 0) return;
  const own = topology.configEpochOf(self);
  if (header.configEpoch !== own || topology.configEpochOf(sender) !== own) return;
  if (topology.idOf(sender) <= topology.idOf(self)) return;
  if (!takeEpoch(context, 1)) return;
  const configEpoch = topology.configEpochOf(self);
  context.notice({ kind: 'epochCollision', id: topology.idOf(sender), configEpoch });
}

/**
 * CLUSTER BUMPEPOCH: gives this node the greatest config epoch, unless it already has it alone.
 * Returns true if it took a new one.
 *
 * Unlike Redis, it leaves room for other primaries with the same epoch. What may happen in Redis:
 *
 * 1. A and B have config epoch 4. An operator moves a slot from A to B, and bumps B's epoch. B
 *    stays at 4, or takes 5.
 * 2. A and B collide, and A takes the next epoch (see {@link resolveCollision}).
 * 3. A's epoch is the greater one now, so A gets the slot back, without its keys.
 *
 * So B skips one epoch for each primary that may move. Primaries with epoch 0 own nothing that they
 * could take back.
 */
export function bumpWithoutConsensus(context: GossipContext): boolean {
  const { topology } = context;
  if (context.hasSteppedDown || context.handover.count > 0) return false;
  const own = topology.configEpochOf(topology.self);
  const sharers = own === 0 ? 0 : countEpochSharers(topology, topology.self);
  if (own !== 0 && own === topology.maxEpoch() && sharers === 0) return false;
  return takeEpoch(context, 1 + sharers);
}

/**
 * Takes the epoch that is `steps` after the current one, without a vote. Returns false if there is
 * none left.
 */
export function takeEpoch(context: GossipContext, steps: number): boolean {
  const { topology, dirty } = context;
  const epoch = epochAfter(topology, steps);
  if (epoch === null) return false;
  topology.setConfigEpoch(topology.self, epoch);
  dirty.save = true;
  dirty.durable = true;
  return true;
}
