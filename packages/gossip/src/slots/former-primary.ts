// After a manual failover a node may hear the former primary before the new one. The slots would have no owner in between, and the
// cluster would be down. So the former primary's word gives them to its successor. Anything but a plain change of places is left to
// the successor's own claim.

import type { BusHeader } from '@slotmesh/cluster-bus';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { applyClaim } from './slot-claim.ts';

/** The slots of the sender, if it says that it follows a primary with exactly these and a greater config epoch. Otherwise null. */
export function slotsHandedOver(
  { topology }: GossipContext,
  sender: NodeIndex,
  { replicaOf, configEpoch, slots }: BusHeader,
): SlotSet | null {
  if (replicaOf === null || !topology.isVoter(sender)) return null;
  const isNewer = configEpoch > topology.configEpochOf(sender);
  return isNewer && slots.equals(topology.slotsOf(sender)) ? slots : null;
}

/** To be called when the former primary is a replica in the table. */
export function passSlotsOn(
  context: GossipContext,
  former: NodeIndex,
  slots: SlotSet,
  configEpoch: number,
): void {
  const { topology } = context;
  const successor = topology.primaryOf(former);
  if (successor === NO_NODE || successor === topology.self) return;
  const isEmptyPrimary = topology.isPrimary(successor) && !topology.isVoter(successor);
  if (isEmptyPrimary && topology.configEpochOf(successor) === configEpoch) {
    applyClaim(context, successor, configEpoch, slots);
  }
}
