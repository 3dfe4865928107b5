// An operator who moves the slots that clients use, between shards with durable writes.

import { SlotSet } from '@slotmesh/crc16-slots';
import { isLive, type OperatorAction } from '../operators/operator.ts';
import { migrateSlots } from '../operators/resharding.ts';
import type { Dice } from '../random.ts';
import { isPrimary, ownSlots } from '../tables.ts';
import { machineOf, primaryOf } from './shards.ts';

const MOVES_MAX = 4;
/** A shard that gives away all its slots is an empty target for a later move. */
const ALL_CHANCE = 0.15;
const CANCEL_CHANCE = 0.15;

function slotsAround(slot: number, own: SlotSet, dice: Dice): SlotSet {
  if (dice.chance(ALL_CHANCE)) return own;
  const end = slot + (dice.chance(0.5) ? 0 : dice.below(100));
  return SlotSet.fromRanges([{ start: slot, end }]).intersection(own);
}

export const MOVE_SLOTS: OperatorAction = {
  name: 'move-slots',
  title: 'moves slots that clients use to another shard or an empty primary, and may cancel that',
  weight: 20,
  *run({ world, dice }) {
    for (let left = dice.between(1, MOVES_MAX); left > 0; left--) {
      const slot = dice.pick(world.history.busySlots);
      const source = primaryOf(world, slot);
      const others = world.liveNodes().filter((node) => node !== source && isPrimary(node));
      const fit = others.filter((node) => machineOf(node).record || ownSlots(node).count === 0);
      const [target] = dice.sample(fit.length > 0 ? fit : others, 1);
      if (source === undefined || target === undefined || !isLive(source)) return;
      const slots = slotsAround(slot, ownSlots(source), dice);
      // Commands that wait count as served, and two tables may point at each other until the target's shard has a leader.
      world.history.contestedSlots.add(slots);
      source.send([migrateSlots(slots, target)]);
      yield `${source.index}: move slots ${slots} to ${target.index}`;
      if (!dice.chance(CANCEL_CHANCE) || !isLive(source)) continue;
      source.send([['CLUSTER', 'CANCELSLOTMIGRATIONS']]);
      yield `${source.index}: cancel`;
    }
  },
};
