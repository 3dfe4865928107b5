// The core: nodes that suffice for the shards to serve, if they work and reach each other. Only they are healed.

import type { Member, ShardRecord } from '@slotmesh/durability';
import type { RecordWatch } from '../durable-writes/record-watch.ts';
import {
  chosenRecord,
  compareRecords,
  hasQuorum,
  holderOf,
  machineOf,
} from '../durable-writes/shards.ts';
import { isSamePlace, isVoter, knows } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';

/** Whether these nodes are a core. */
export type Suffices = (nodes: readonly SimNode[]) => boolean;

/** What the shards of these slots need at present. Null if one of them is turning the mode on or off, or is moving slots. */
export function needsOf(
  world: ClusterWorld,
  watch: RecordWatch,
  slots: readonly number[],
): Suffices | null {
  const chosen = slots.map((slot) => chosenRecord(world, slot));
  const records = chosen.flatMap((record) =>
    record ? [record, ...proposalsAfter(world, record)] : [],
  );
  if (chosen.includes(null) || records.some(({ phase, move }) => phase !== 'on' || move !== null)) {
    return null;
  }
  const holder = (member: Member): SimNode | undefined => {
    const node = holderOf(world, member);
    return node?.isLoading === false ? node : watch.restartingHolderOf(member);
  };
  const copiesMin = 1 + Number(world.options.directives?.['min-replicas-to-write'] ?? 0);
  const shards = records.map((record) => ({ record, holders: record.members.map(holder) }));
  // With cluster-require-full-coverage a shard without the mode stops all others, and none of those has a replica.
  const others = world.nodes.filter((node) => isVoter(node) && machineOf(node).record === null);
  const needed = world.options.cluster.requireFullCoverage ? others : [];
  return (nodes) =>
    needed.every((node) => nodes.includes(node)) &&
    nodes.every((node) => nodes.every((other) => hasAddressOf(node, other))) &&
    shards.every(({ record, holders }) => {
      const copies = nodes.filter((node) => holders.includes(node)).length;
      return copies >= copiesMin && hasQuorum(record, (id) => nodes.some((node) => node.id === id));
    });
}

/** Records that may still be chosen in the place of this one. */
function proposalsAfter({ nodes }: ClusterWorld, chosen: ShardRecord): ShardRecord[] {
  return nodes
    .flatMap((node) => {
      const { proposal, registers } = machineOf(node);
      return [proposal ?? chosen, registers.get(chosen.shard)?.accepted ?? chosen];
    })
    .filter((record) => record.shard === chosen.shard && compareRecords(record, chosen) > 0);
}

function hasAddressOf(node: SimNode, other: SimNode): boolean {
  if (node === other) return true;
  const { topology } = node;
  return (
    knows(node, other) && isSamePlace(topology.addressOf(topology.find(other.id)), other.place)
  );
}

/** Takes each of the groups in turn out of `nodes`, unless the rest would not suffice. */
export function withoutSpare<T extends SimNode>(
  nodes: readonly T[],
  groups: readonly (readonly SimNode[])[],
  suffices: Suffices,
): readonly T[] {
  return groups.reduce<readonly T[]>((core, group) => {
    const rest = core.filter((node) => !group.includes(node));
    return suffices(rest) ? rest : core;
  }, nodes);
}
