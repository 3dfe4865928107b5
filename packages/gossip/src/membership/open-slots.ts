// Slots that are being moved while the other node is replaced by one of its replicas: the replica takes
// its place. Redis 7.0 keeps the mark for the former primary, and an operator has to repair the slot.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';

/** Whether a primary is of the same shard as a node that owned slots, or owns some still. */
export function isOfSameShard(topology: Topology, node: NodeIndex, primary: NodeIndex): boolean {
  const shardId = topology.shardIdOf(node);
  return shardId !== '' && shardId === topology.shardIdOf(primary);
}

/** A primary has taken slots: it replaces the primaries of its shard that have none left. */
export function replaceInOpenSlots(topology: Topology, successor: NodeIndex): void {
  changePeers(topology, successor, (node) => {
    return topology.slotsOf(node).count === 0 && isOfSameShard(topology, node, successor);
  });
}

/** A node has become the replica of another one, which replaces it. */
export function followInOpenSlots(topology: Topology, node: NodeIndex, primary: NodeIndex): void {
  if (primary !== NO_NODE) changePeers(topology, primary, (peer) => peer === node);
}

/**
 * A replica is sent SETSLOT NODE before its primary takes the slot, and imports the slot until the
 * primary confirms that. Valkey does so only by its claim.
 */
export function closeImportsOfPrimary(
  { topology, dirty }: GossipContext,
  claimant: NodeIndex,
  claim: SlotSet,
): void {
  if (topology.primaryOf(topology.self) !== claimant) return;
  for (const slot of [...topology.importingSlots.keys()]) {
    if (topology.ownerOf(slot) !== claimant || !claim.has(slot)) continue;
    topology.closeSlot(slot);
    dirty.save = true;
  }
}

function changePeers(
  topology: Topology,
  successor: NodeIndex,
  isReplaced: (node: NodeIndex) => boolean,
): void {
  const { self, migratingSlots, importingSlots } = topology;
  if (migratingSlots.size + importingSlots.size === 0 || successor === self) return;
  for (const [slot, node] of [...migratingSlots]) {
    if (node !== successor && isReplaced(node)) topology.setMigrating(slot, successor);
  }
  for (const [slot, node] of [...importingSlots]) {
    if (node !== successor && isReplaced(node)) topology.setImporting(slot, successor);
  }
}
