// What operators do about the mode: turn it off and on, and accept a loss.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { ShardRecord } from '@slotmesh/durability';
import type { RecordedWorld } from '../history/history.ts';
import { freeSlots, isLive, type OperatorAction, onNode } from '../operators/operator.ts';
import { giveSlots, returnSlots } from '../operators/repair.ts';
import type { Dice } from '../random.ts';
import { isPrimary, knows, ownSlots } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import { chosenRecord, chosenRecords, claimants, lossOf, machineOf, primaryOf } from './shards.ts';

/** A tool asks this often whether its order has had its effect. */
const POLLS_MAX = 30;
/** CLIENT PAUSE can hold an order back. An operator waits this long for its answer, which outlasts those pauses. */
const ANSWER_MS_MAX = 2000;
/** When a node has got an ACCEPT-LOSS that it has not answered. */
const UNANSWERED = new WeakMap<SimNode, number>();

function order(node: SimNode, word: 'ON' | 'OFF' | 'ACCEPT-LOSS', answered?: () => void): string {
  node.send([['CLUSTER', 'DURABLE', word]], answered);
  return `${node.index}: ${word}`;
}

export function waive({ history }: RecordedWorld, { slots, move, generation }: ShardRecord): void {
  for (const slot of history.busySlots) {
    if (slots.has(slot) || move?.slots.has(slot)) history.guarantees.waive(slot, generation);
  }
}

/** The record that made the present promise may be gone with the files of all who knew it, so that `record` is the newest again. */
function waiveVanished(world: RecordedWorld, record: ShardRecord): void {
  const { busySlots, guarantees } = world.history;
  for (const slot of busySlots) {
    const period = guarantees.periodOf(slot);
    if (period !== null && chosenRecord(world, slot) === record) guarantees.waive(slot, period);
  }
}

/** Orders the primaries of the slots that clients use to turn the mode on. Returns whether all have it on. */
export function turnOn(world: RecordedWorld): boolean {
  const primaries = [...new Set(world.history.busySlots)].flatMap((slot) => claimants(world, slot));
  for (const node of primaries) {
    if (isLive(node) && machineOf(node).record === null) order(node, 'ON');
  }
  return primaries.every((node) => machineOf(node).record?.phase === 'on');
}

/** The nodes of a shard. If all have left the cluster, another primary has to end its record. */
function heirsOf(world: RecordedWorld, { shard, slots }: ShardRecord): SimNode[] {
  const isOfShard = (node: SimNode): boolean => machineOf(node).record?.shard === shard;
  if (world.nodes.some(isOfShard)) return world.liveNodes().filter(isOfShard);
  return world.liveNodes().filter((node) => {
    const { record, stall } = machineOf(node);
    const isOwnerless = slots.count === 0 || freeSlots(node).some((slot) => slots.has(slot));
    return isOwnerless && ownSlots(node).count > 0 && (record === null || stall === null);
  });
}

/** Accepts the loss at a node of a record's shard, if that shard cannot serve otherwise. Returns what was lost. */
export function acceptLoss(world: RecordedWorld, record: ShardRecord, dice: Dice): string | null {
  const loss = lossOf(world, record);
  if (loss === null) return null;
  const [node] = dice.sample(heirsOf(world, record), 1);
  // An earlier order may not have run or been saved yet. It would give up the writes that follow a second one.
  const isOrdered = world.upNodes().some((one) => {
    if (world.nowMs - (UNANSWERED.get(one) ?? -ANSWER_MS_MAX) < ANSWER_MS_MAX) return true;
    return machineOf(one).liveRecords.some(({ lineage, generation }) => {
      return lineage === record.lineage && generation > record.generation;
    });
  });
  if (isOrdered || node === undefined) return null;
  // The node may not know yet that its shard has given slots away.
  for (const one of [record, machineOf(node).record ?? record]) waive(world, one);
  waiveVanished(world, record);
  UNANSWERED.set(node, world.nowMs);
  const what = order(node, 'ACCEPT-LOSS', () => void UNANSWERED.delete(node));
  world.note('loss', `of the ${loss}, slots ${record.slots}; ${what}`);
  return loss;
}

/** Gives the slots of nodes that are gone for good to a primary without durable writes. */
export function coverSlots(world: RecordedWorld): void {
  const node = world.liveNodes().find((one) => {
    return isPrimary(one) && machineOf(one).record === null && knows(one, world.nodes[0]);
  });
  if (node === undefined || world.nodes.some((one) => freeSlots(one).length === 0)) return;
  // A node that has just joined may not know the records yet.
  const records = world.nodes.flatMap((one) => machineOf(one).liveRecords);
  // If the only shard is gone with all its nodes, no node can accept the loss before it has the slots.
  const hasHeir = world.nodes.some(
    (one) => ownSlots(one).count > 0 || machineOf(one).record !== null,
  );
  const taken = hasHeir ? world.nodes.map(ownSlots).concat(records.map(({ slots }) => slots)) : [];
  const slots = freeSlots(node).filter((slot) => !taken.some((those) => those.has(slot)));
  if (slots.length > 0) node.execute({ kind: 'addSlots', slots });
}

/** A replica that has accepted a loss finds no majority if the others count a primary that has given away its last slot. */
export function takeOverAfterLoss(world: RecordedWorld): void {
  for (const node of world.liveNodes()) {
    const { record } = machineOf(node);
    if (isPrimary(node) || record?.term !== 0 || record.leader !== node.id) continue;
    node.execute({ kind: 'failover', mode: 'takeover' });
    world.note('repair', `${node.index}: TAKEOVER`);
  }
}

/**
 * A node that accepts a loss may not know all slots of its shard, and one that starts the mode may have deleted some. The operator
 * then turns the mode off, and assigns them again.
 */
export function fixDroppedSlots(world: RecordedWorld): void {
  // A slot belongs to the highest record that lists it, also if that one has ended.
  const recorded = chosenRecords(world).reduceRight(
    (lower, { phase, slots }) => (phase === 'off' ? lower.difference(slots) : lower.union(slots)),
    SlotSet.EMPTY,
  );
  const taken = [...world.nodes.map(ownSlots), recorded];
  const dropped = taken.reduce((rest, slots) => rest.difference(slots), SlotSet.ALL);
  if (dropped.count === 0) return;
  const leaders = world.liveNodes().filter((node) => machineOf(node).isLeading);
  for (const node of leaders) {
    waive(world, machineOf(node).record as ShardRecord);
    world.note('repair', order(node, 'OFF'));
  }
  if (leaders.length === 0) {
    for (const slot of dropped) world.history.releasedSlots.add(slot);
    returnSlots(world);
  } else if (leaders.every((node) => machineOf(node).stall?.cause === 'keepers')) {
    // Replicas of the shard that gave the slots may take no record until they know a new owner.
    const heir = world.liveNodes().find((one) => isPrimary(one) && machineOf(one).record === null);
    if (heir !== undefined) giveSlots(world, heir, [...dropped]);
  }
}

/** Gives a random node one of some commands. */
function sending(name: string, title: string, commands: readonly string[]): OperatorAction {
  return onNode({ name, title, weight: 4 }, function* (node, { dice }) {
    const command = dice.pick(commands);
    node.send([command.split(' ')]);
    yield `${node.index}: ${command}`;
  });
}

export const DURABLE_OPERATORS: readonly OperatorAction[] = [
  sending('upkeep', 'saves or rewrites files, pauses clients, or disconnects replicas', [
    ...['BGSAVE', 'BGREWRITEAOF', 'CLIENT PAUSE 500 WRITE', 'CLIENT PAUSE 500 ALL'],
    ...['CLIENT KILL TYPE replica', 'CLIENT KILL TYPE master'],
  ]),
  sending('set-fsync', 'changes whether a node syncs every write, until its next start', [
    ...['always', 'everysec'].map((policy) => `CONFIG SET appendfsync ${policy}`),
    ...['yes', 'no'].map((word) => `CONFIG SET appendonly ${word}`),
  ]),
  {
    name: 'off-and-on',
    title: 'turns durable writes off for one shard or all, and on again',
    weight: 3,
    *run({ world, dice }) {
      if (!world.options.durable) return;
      const { busySlots } = world.history;
      const slots = dice.chance(0.5) ? [dice.pick(busySlots)] : [...new Set(busySlots)];
      for (let polls = 0; polls < POLLS_MAX; polls++) {
        const primaries = slots.flatMap((slot) => primaryOf(world, slot) ?? []);
        const node = primaries.find((one) => isLive(one) && machineOf(one).isLeading);
        const record = node && machineOf(node).record;
        if (!node || !record) break;
        waive(world, record);
        yield order(node, 'OFF');
      }
      while (dice.chance(0.8)) yield 'the mode is off';
      for (let polls = 0; polls < POLLS_MAX && !turnOn(world); polls++) yield 'ON';
    },
  },
];
