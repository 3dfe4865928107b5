// What an operator does at the end of a run: separated nodes meet again, all nodes forget ids that no node has any more, and
// slots that were taken from their owner are given back. From everything else the cluster must recover by itself.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { NO_NODE } from '@slotmesh/topology';
import { getOrAdd } from '../collections.ts';
import { machineOf } from '../durable-writes/shards.ts';
import type { RecordedWorld } from '../history/history.ts';
import { idOfPrimary, isPrimary, isSamePlace, knows, ownerOf, ownSlots } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import { isLive, meetCommand, order } from './operator.ts';

function mend(world: RecordedWorld, node: SimNode, command: OperatorCommand): void {
  world.note('repair', order(node, command));
}

/** Called once, when all nodes are up and reachable. */
export function repair(world: RecordedWorld): void {
  const { history, nodes } = world;
  const { nodeTimeoutMs } = world.options.cluster;
  for (const node of nodes) {
    if (node.core.options.nodeTimeoutMs !== nodeTimeoutMs) node.configure({ nodeTimeoutMs });
  }
  const inUse = new Set(nodes.map((node) => node.id));
  for (const id of history.abandonedIds) {
    if (inUse.has(id)) continue;
    history.formerIds.add(id);
    // A replica still has its data and will be elected.
    if (nodes.some((node) => idOfPrimary(node) === id)) continue;
    for (const node of nodes) {
      const row = node.topology.find(id);
      // Other nodes may still have the former owner of these slots in their tables.
      const slots = row === NO_NODE ? [] : node.topology.slotsOf(row);
      for (const slot of slots) history.releasedSlots.add(slot);
      node.execute({ kind: 'forget', id });
    }
    world.note('repair', `all forget ${id}`);
  }
  joinGroups(world);
  // While two processes had one id, nodes may have exchanged messages in the name of others.
  for (const node of history.rewound.size > 0 ? nodes : []) {
    for (const other of nodes) if (!knows(node, other)) mend(world, node, meetCommand(other));
  }
  returnSlots(world);
  history.abandonedIds.clear();
  history.releasedSlots.clear();
}

/** Lets the nodes meet that operators have separated. A pair stays listed until it has met, because a node may refuse the order. */
function rejoinSevered(world: RecordedWorld): void {
  const { history, nodes } = world;
  for (const pair of history.severed) {
    const [a, b] = pair.split('>').map((index) => nodes.find((one) => `${one.index}` === index));
    if (a !== undefined && b !== undefined && !knows(a, b)) mend(world, a, meetCommand(b));
    else history.severed.delete(pair);
  }
}

/**
 * Nodes that have moved find each other through nodes that know an address of both. If the cluster has fallen into groups without
 * such a node, the operator lets them meet.
 */
export function joinGroups(world: RecordedWorld): void {
  rejoinSevered(world);
  const left = new Set(world.nodes);
  const leaders: SimNode[] = [];
  for (const start of left) {
    leaders.push(start);
    const group = [start];
    for (const node of group) {
      left.delete(node);
      const near = [...left].filter((one) => canFind(node, one) || canFind(one, node));
      group.push(...near.filter((one) => left.delete(one)));
    }
  }
  for (const node of leaders.slice(1)) mend(world, node, meetCommand(leaders[0]));
}

/**
 * Nodes that were started from an older state do not know the config epochs and slots that other nodes know of them. They take a
 * new epoch, and the slots that only other nodes attribute to them. Called when all nodes know each other again.
 */
export function bringForward(world: RecordedWorld): void {
  const { history, nodes } = world;
  for (const node of history.rewound) {
    const own = ownSlots(node);
    for (const { topology } of nodes) {
      const row = topology.find(node.id);
      if (row === NO_NODE) continue;
      for (const slot of topology.slotsOf(row).difference(own)) history.releasedSlots.add(slot);
    }
  }
  returnSlots(world);
  for (const node of history.rewound) mend(world, node, { kind: 'bumpEpoch' });
  history.releasedSlots.clear();
  history.rewound.clear();
}

/**
 * A slot that no node claims goes to the node that another node takes for its owner, in the way in which redis-cli fixes
 * uncovered slots. If no table has an owner, it goes to the primary that has its keys, which would take it after a restart.
 */
export function returnSlots(world: RecordedWorld): void {
  const { history, nodes } = world;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const returned = new Map<SimNode, number[]>();
  for (const slot of history.releasedSlots) {
    if (ownerOf(world, slot) !== undefined) continue;
    const [named] = nodes.flatMap(({ topology }) => {
      const owner = topology.ownerOf(slot);
      return owner === NO_NODE ? [] : (byId.get(topology.idOf(owner)) ?? []);
    });
    const hasKeys = (node: SimNode) => isPrimary(node) && node.data.valuesOf(slot).size > 0;
    const owner = named ?? nodes.find(hasKeys);
    if (owner !== undefined) getOrAdd(returned, owner, () => []).push(slot);
  }
  for (const [owner, slots] of returned) giveSlots(world, owner, slots);
}

/** Makes a primary the owner of slots that no node claims. */
export function giveSlots(world: RecordedWorld, owner: SimNode, slots: number[]): void {
  const taken = slots.filter((slot) => owner.topology.ownerOf(slot) !== NO_NODE);
  if (taken.length > 0) owner.execute({ kind: 'delSlots', slots: taken });
  mend(world, owner, { kind: 'addSlots', slots });
  mend(world, owner, { kind: 'bumpEpoch' });
}

/** Whether a node has the most of its primary's stream, of all replicas of that primary that may take over. */
function hasMost(node: SimNode, nodes: readonly SimNode[]): boolean {
  const { offset } = node.position;
  return nodes.every((one) => {
    if (!one.isUp || idOfPrimary(one) !== idOfPrimary(node)) return true;
    if (machineOf(one).role === 'outsider') return one !== node;
    if (one === node) return true;
    const other = one.position.offset;
    return other < offset || (other === offset && one.index > node.index);
  });
}

/**
 * Handles replicas whose primary is gone or has another id. If the primary had slots and elections have not replaced it in time,
 * the operator orders a takeover. If it had none, the replica would wait for ever, so it follows another primary. To be called
 * again and again until all nodes agree.
 */
export function adopt(world: RecordedWorld, sinceMs: number): void {
  const patienceMs = 3 * world.options.cluster.nodeTimeoutMs + 5000;
  const { nodes, history } = world;
  const inUse = new Set(nodes.map(({ id }) => id));
  for (const node of nodes) {
    const { topology } = node;
    // A node that did not know the id when all others forgot it may have heard of it since, and gossips about it.
    for (const id of history.formerIds) {
      const row = inUse.has(id) || node.isPaused ? NO_NODE : topology.find(id);
      if (row === NO_NODE || row === topology.primaryOf(topology.self)) continue;
      if (topology.slotsOf(row).count === 0 || topology.replicasOf(row).length === 0) {
        mend(world, node, { kind: 'forget', id });
      }
    }
    const primary = topology.primaryOf(topology.self);
    if (primary === NO_NODE || inUse.has(topology.idOf(primary)) || !isLive(node)) continue;
    if (topology.slotsOf(primary).count > 0) {
      const isLate = world.nowMs - sinceMs >= patienceMs;
      if (isLate && hasMost(node, nodes)) mend(world, node, { kind: 'failover', mode: 'takeover' });
      continue;
    }
    const other = nodes.find((one) => one !== node && isPrimary(one) && knows(node, one));
    if (other === undefined) continue;
    history.formerIds.add(topology.idOf(primary));
    mend(world, node, { kind: 'replicate', id: other.id });
  }
}

/** Whether a node has the other one in its table, at the right address. */
function canFind({ topology }: SimNode, { id, place }: SimNode): boolean {
  const row = topology.find(id);
  return row !== NO_NODE && isSamePlace(topology.addressOf(row), place);
}
