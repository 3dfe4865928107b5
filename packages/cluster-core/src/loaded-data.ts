// What a primary does with its data after it was loaded, or after a promotion.
//
// - Keys in a slot of another node are older than that node's keys, so they are deleted, as in
//   Valkey. redis-server 7.0 marks the slot as importing, and it stays unavailable until an
//   operator acts.
// - If a slot with keys has no owner, this node takes it, as both do. But not after CLUSTER
//   RESET: the keys may be those of the cluster that the node has left. If the node joined that
//   cluster again, it could win the slot, and the owner would delete the current keys.
//   Nor with `--join`: the node may have lost its nodes.conf, and would serve old data as a second cluster.
// - A primary without data leaves its place to its replicas, which have it (step-down.ts of
//   gossip). One that has crashed does so if a replica is ahead of it (offset-comparison.ts).

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import { NO_NODE, type Topology } from '@slotmesh/topology';
import type { LocalFacts } from './contract.ts';

/** Slots with keys on this node that other nodes own, and those without an owner. */
export function findStrayKeys(
  topology: Topology,
  facts: Pick<LocalFacts, 'keyCountInSlot'>,
): { readonly foreign: SlotSet; readonly unowned: SlotSet } {
  const foreign: number[] = [];
  const unowned: number[] = [];
  const { self, importingSlots } = topology;
  // The count of all keys would be no shortcut: it leaves out the hidden keys of a migration.
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    const owner = topology.ownerOf(slot);
    if (owner === self || importingSlots.has(slot) || facts.keyCountInSlot(slot) === 0) continue;
    if (owner === NO_NODE) unowned.push(slot);
    else foreign.push(slot);
  }
  return { foreign: SlotSet.from(foreign), unowned: SlotSet.from(unowned) };
}

/** How long a primary without data waits at least for a replica to win; 0 if it has no replicas. */
export function recoveryWaitMs(topology: Topology, nodeTimeoutMs: number): Millis {
  return isReplaceable(topology) ? recoveryWaitMsMax(nodeTimeoutMs) : 0;
}

/** Whether this node is a primary with slots and replicas. */
function isReplaceable(topology: Topology): boolean {
  const { self } = topology;
  return topology.isVoter(self) && topology.replicasOf(self).length > 0;
}

/** Also true if this primary has crashed before it saved that the other nodes of its shard follow it. */
export function mayHaveReplicas(topology: Topology): boolean {
  const { self } = topology;
  const shard = [...topology.nodes()].filter(
    (node) => topology.shardIdOf(node) === topology.shardIdOf(self),
  );
  return (
    isReplaceable(topology) ||
    (topology.isVoter(self) && shard.some((node) => !topology.isVoter(node)))
  );
}

/**
 * How long a primary waits at most for the offsets of its replicas. A replica that has restarted
 * too gets a node timeout to start, and then needs a few attempts to connect. Its load extends the wait.
 */
export function comparisonWaitMs(nodeTimeoutMs: number): Millis {
  return nodeTimeoutMs + 3000;
}

/**
 * The wait if no replica is heard: one election, and a second one if several primaries are replaced
 * at once.
 */
export function recoveryWaitMsMax(nodeTimeoutMs: number): Millis {
  return 4.5 * nodeTimeoutMs + 3000;
}
