// What the simulator can see of a shard in the mode, and no single node can.

import { type Durability, KEEPER_COUNT, type Member, type ShardRecord } from '@slotmesh/durability';
import type { Server } from '@slotmesh/server';
import { idOfPrimary, owns } from '../tables.ts';
import type { SimNode, World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';

type Nodes = Pick<World, 'nodes'>;

type DurableShard = NonNullable<NonNullable<Server['cluster']>['durable']>;

function durableOf(node: SimNode): DurableShard {
  return (node as SimulatedNode).server.cluster?.durable as DurableShard;
}

export function machineOf(node: SimNode): Durability {
  return durableOf(node).machine;
}

export function dataIdsOf(node: SimNode): readonly string[] {
  return durableOf(node).dataIds;
}

/** The running nodes that own a slot by their own table. */
export function claimants({ nodes }: Nodes, slot: number): SimNode[] {
  return nodes.filter((node) => node.isUp && owns(node, slot));
}

/** The claimant that leads in the latest term, or else any. A replaced leader may not know of its successor. */
export function primaryOf(world: Nodes, slot: number): SimNode | undefined {
  const those = claimants(world, slot);
  const termOf = (node: SimNode): number => machineOf(node).record?.term ?? 0;
  const leaders = those.filter((node) => machineOf(node).isLeading);
  return leaders.sort((a, b) => termOf(b) - termOf(a))[0] ?? those[0];
}

export function replicasOf({ nodes }: Nodes, primary: SimNode): SimNode[] {
  return nodes.filter((node) => idOfPrimary(node) === primary.id);
}

export function nodesWithIds({ nodes }: Nodes, ids: readonly string[]): SimNode[] {
  return nodes.filter(({ id }) => ids.includes(id));
}

/** The running node that has this member's data. */
export function holderOf({ nodes }: Nodes, member: Member): SimNode | undefined {
  return nodes.find(
    (one) => one.isUp && one.id === member.node && dataIdsOf(one).includes(member.dataId),
  );
}

/** Positive if the first record is newer. Of two that were started without knowing of each other, nodes keep the greater name. */
export function compareRecords(a: ShardRecord, b: ShardRecord): number {
  const byName = Number(a.shard > b.shard) - Number(a.shard < b.shard);
  return a.generation - b.generation || byName || a.term - b.term || a.version - b.version;
}

export function hasQuorum(record: ShardRecord, agrees: (id: string) => boolean): boolean {
  return [record.keepers, record.formerKeepers].every(
    (ids) => ids.length === 0 || 2 * ids.filter(agrees).length > ids.length,
  );
}

/** A new leader proposes the record that it has recovered again, with its own term. */
function isSameProposal(a: ShardRecord, b: ShardRecord): boolean {
  const contentOf = (record: ShardRecord): string =>
    JSON.stringify([
      record.phase,
      record.members,
      record.keepers,
      record.slotEpoch,
      record.move?.id,
    ]);
  if (a.generation !== b.generation || a.version !== b.version) return false;
  return a.term === b.term || contentOf(a) === contentOf(b);
}

/** The newest record of each shard that a quorum has saved, whether or not any node knows that. */
export function chosenRecords({ nodes }: Nodes): ShardRecord[] {
  const hasSaved = (record: ShardRecord) => (id: string) => {
    const node = nodes.find((one) => one.id === id);
    // The others have to assume that of a keeper that has lost its file.
    if (node === undefined) return true;
    const saved = machineOf(node).savedRegisters.get(record.shard)?.accepted;
    return saved !== undefined && isSameProposal(saved, record);
  };
  const byLineage = new Map<string, ShardRecord>();
  for (const node of nodes) {
    for (const { chosen, accepted } of machineOf(node).savedRegisters.values()) {
      const newest = byLineage.get(chosen.lineage);
      if (newest && compareRecords(accepted, newest) <= 0) continue;
      const record =
        accepted !== chosen && hasQuorum(accepted, hasSaved(accepted)) ? accepted : chosen;
      if (!newest || compareRecords(record, newest) > 0) byLineage.set(chosen.lineage, record);
    }
  }
  return [...byLineage.values()].sort((a, b) => b.slotEpoch - a.slotEpoch || compareRecords(b, a));
}

/** The chosen records, without those whose slots have all passed to higher ones. */
export function currentRecords(world: Nodes): ShardRecord[] {
  return chosenRecords(world).filter((record, index, all) => {
    const higher = all.slice(0, index);
    const left = higher.reduce((slots, one) => slots.difference(one.slots), record.slots);
    return left.count > 0 || record.slots.count === 0 || record.move !== null;
  });
}

/** Describes a shard in the mode that is down; null if there is none. A record that has neither slots nor nodes is no shard. */
export function shardWithoutLeader(world: Nodes): string | null {
  const down = currentRecords(world).find(({ shard, phase, slots }) => {
    const nodes = world.nodes.filter((node) => machineOf(node).record?.shard === shard);
    if (nodes.length === 0) return phase === 'on' && slots.count > 0;
    return !nodes.some((node) => node.isUp && machineOf(node).isLeading && !machineOf(node).isDown);
  });
  return down === undefined ? null : `a shard has no leader: ${describeRecord(world, down)}`;
}

/** The chosen record that a slot belongs to. Null if there has been none. */
export function chosenRecord(world: Nodes, slot: number): ShardRecord | null {
  return chosenRecords(world).find(({ slots }) => slots.has(slot)) ?? null;
}

/** The same for the cluster of the first nodes, which the clients use. A second cluster that has not met it has records for the same slots. */
export function clientsRecord(world: Nodes, firstCount: number, slot: number): ShardRecord | null {
  const records = chosenRecords(world).filter(({ slots }) => slots.has(slot));
  const isKnown = ({ lineage }: ShardRecord): boolean =>
    world.nodes
      .filter(({ index }) => index < firstCount)
      .some((node) =>
        [...machineOf(node).savedRegisters.values()].some(
          ({ chosen }) => chosen.lineage === lineage,
        ),
      );
  return records.find(isKnown) ?? records.at(0) ?? null;
}

/** Any node can be a keeper, and two keepers cannot lose one. */
export function lacksKeepers(
  { keepers }: Pick<ShardRecord, 'keepers'>,
  nodeCount: number,
): boolean {
  return keepers.length < Math.min(KEEPER_COUNT, nodeCount);
}

/** Says so if a keeper of the slot's shard has left the cluster, and another node has yet to take its place. */
export function lostKeeper(world: Nodes, slot: number): string | null {
  const { keepers = [], formerKeepers = [] } = chosenRecord(world, slot) ?? {};
  const all = [...keepers, ...formerKeepers];
  const isLost = all.some((id) => !world.nodes.some((node) => node.id === id));
  return isLost && world.nodes.length >= keepers.length
    ? 'a keeper that has left is not replaced'
    : null;
}

/** Why the shard of this record cannot serve until an operator accepts the loss; null if it can, or if that is not known yet. */
export function lossOf(world: Nodes, record: ShardRecord): 'members' | 'keepers' | null {
  // A proposal to turn the mode off needs a member as its leader until some node knows that it is chosen.
  const isKnown = (node: SimNode): boolean =>
    machineOf(node).savedRegisters.get(record.shard)?.chosen.phase === 'off';
  if (record.phase === 'off' && world.nodes.some(isKnown)) return null;
  const exists = (id: string): boolean => world.nodes.some((node) => node.id === id);
  if (!hasQuorum(record, exists)) return 'keepers';
  const mayHaveData = (member: Member): boolean =>
    holderOf(world, member) !== undefined ||
    nodesWithIds(world, [member.node]).some((node) => !node.isUp || node.isLoading);
  return record.phase === 'starting' || record.members.some(mayHaveData) ? null : 'members';
}

/** For the log: nodes are given by their indices. */
export function describeRecord(world: Nodes, record: ShardRecord): string {
  const { generation, term, version, phase, members, keepers, formerKeepers } = record;
  const name = (id: string): string => `${nodesWithIds(world, [id])[0]?.index ?? '?'}`;
  const copies = members.map(({ node, dataId }) => `${name(node)}/${dataId.slice(0, 4)}`);
  const former = formerKeepers.length === 0 ? '' : ` and ${formerKeepers.map(name)}`;
  const number = `${generation}.${term}.${version}`;
  const { slots, slotEpoch, move, lineage } = record;
  const owned = slotEpoch === 0 ? '' : `, slots ${slots} in epoch ${slotEpoch}`;
  const moving = move
    ? `, ${move.source.lineage === lineage ? 'gives' : 'awaits'} ${move.slots}`
    : '';
  return `${number} ${phase}, members ${copies}, keepers ${keepers.map(name)}${former}${owned}${moving}`;
}
