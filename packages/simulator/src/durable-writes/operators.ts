// What operators do about the mode: turn it off and on, and accept a loss.

import type { ShardRecord } from '@slotmesh/durability';
import type { RecordedWorld } from '../history/history.ts';
import { isLive, type OperatorAction, onNode } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import type { SimNode } from '../world/contract.ts';
import { chosenRecord, claimants, lossOf, machineOf, primaryOf, replicasOf } from './shards.ts';

/** A tool asks this often whether its order has had its effect. */
const POLLS_MAX = 30;

function order(node: SimNode, word: 'ON' | 'OFF' | 'ACCEPT-LOSS'): string {
  node.send([['CLUSTER', 'DURABLE', word]]);
  return `${node.index}: ${word}`;
}

function waive({ history }: RecordedWorld, { slots, generation }: ShardRecord): void {
  for (const slot of history.busySlots) {
    if (slots.has(slot)) history.guarantees.waive(slot, generation);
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

/** Accepts the loss at a node of the slot's shard, if that shard cannot serve otherwise. Returns what was lost. */
export function acceptLoss(world: RecordedWorld, slot: number, dice: Dice): string | null {
  const record = chosenRecord(world, slot);
  const loss = record && lossOf(world, record);
  const [primary] = claimants(world, slot);
  if (record === null || loss === null || primary === undefined) return null;
  const node = dice.pick([primary, primary, ...replicasOf(world, primary)]);
  // An earlier order may not be saved yet.
  const isOrdered = world.upNodes().some((one) => {
    return machineOf(one).liveRecords.some(({ slots, generation }) => {
      return slots.has(slot) && generation > record.generation;
    });
  });
  if (isOrdered || !isLive(node)) return null;
  waive(world, record);
  world.note('loss', `of the ${loss}, slot ${slot}; ${order(node, 'ACCEPT-LOSS')}`);
  return loss;
}

/** The action that may take from a node what keeps it a member over a restart. */
export const SET_FSYNC = 'set-fsync';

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
  sending(SET_FSYNC, 'changes whether a node syncs every write, until its next start', [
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
