// Faults of machines and volumes that report no error: a disk that hangs or is slow, and a machine that is lost with all its nodes.

import type { Hang } from '../disk/node-disk.ts';
import { type Fault, namesOf, timeouts } from '../faults/fault.ts';
import type { SimNode } from '../world/contract.ts';
import { neighboursOf } from '../world/machines.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { crash, shardFault, someOf } from './faults.ts';
import { machineOf, nodesWithIds } from './shards.ts';

function disksOf(nodes: readonly SimNode[]): SimulatedNode['disks'] {
  return nodes.flatMap((node) => (node as SimulatedNode).disks);
}

/** Returns a function that lets the disks continue. */
export function hangDisks(nodes: readonly SimNode[], scope: Hang): () => void {
  const undos = disksOf(nodes).map(({ faults }) => faults.hang(scope));
  return () => {
    for (const undo of undos) undo();
  };
}

/** Each sync takes this much longer. Returns a function that ends this. */
export function slowDisks(nodes: readonly SimNode[], syncMs: number): () => void {
  const disks = disksOf(nodes);
  for (const { faults } of disks) {
    faults.extraDelayMs = (operation) => (operation.startsWith('sync') ? syncMs : 0);
  }
  return () => {
    for (const { faults } of disks) faults.extraDelayMs = null;
  };
}

export const HARDWARE_FAULTS: readonly Fault[] = [
  shardFault(
    'hanging-disk',
    'the disks of a member or a keeper do not return from syncs, or from any call',
    ({ world, dice, primary, replicas }) => {
      const keepers = nodesWithIds(world, machineOf(primary).record?.keepers ?? []);
      const node = dice.pick([primary, primary, ...replicas, ...keepers]);
      const scope = dice.pick(['syncs', 'all'] as const);
      const undo = hangDisks([node], scope);
      return { what: `${node.index}, ${scope}`, forMs: timeouts(world, dice, 0.2, 4), undo };
    },
  ),

  shardFault(
    'slow-disks',
    'each sync of some nodes of a shard takes up to a second',
    ({ world, dice, primary, replicas }) => {
      const nodes = someOf([primary, ...replicas], dice);
      const syncMs = Math.round(dice.logarithmic(100, 1000));
      const undo = slowDisks(nodes, syncMs);
      return {
        what: `${namesOf(nodes)}, ${syncMs} ms`,
        forMs: timeouts(world, dice, 0.5, 4),
        undo,
      };
    },
  ),

  shardFault(
    'machine-loss',
    'all nodes of a machine crash',
    ({ world, dice, primary, replicas }) => {
      const nodes = neighboursOf(world, dice.pick([primary, primary, ...replicas]));
      const undo = crash(world, nodes, dice);
      return { what: namesOf(nodes), forMs: timeouts(world, dice, 0.2, 4), undo };
    },
  ),
];
