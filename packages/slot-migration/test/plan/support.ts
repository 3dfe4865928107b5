// What the tests of plans share: clusters from random numbers, and what a plan does to a cluster.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import type { Random } from '@slotmesh/machine';
import type { Primary, RebalanceStep } from '../../src/index.ts';

/** The primaries after the steps. Throws if a node gives away a slot that it does not have. */
export function applySteps(
  primaries: readonly Primary[],
  steps: readonly RebalanceStep[],
): Primary[] {
  const after = new Map(primaries.map((primary) => [primary.id, primary]));
  for (const { from, to, slots } of steps) {
    const source = after.get(from);
    const target = after.get(to);
    if (!source?.slots.includes(slots)) throw new Error(`${from} does not have ${slots}`);
    if (target === undefined || from === to) throw new Error(`${to} cannot receive slots`);
    after.set(from, { ...source, slots: source.slots.difference(slots) });
    after.set(to, { ...target, slots: target.slots.union(slots) });
  }
  return [...after.values()];
}

/** Splits the first `slots` slots at random places, so that each node has one range, which may be empty. */
export function randomRanges(random: Random, nodes: number, slots: number = SLOT_COUNT): Primary[] {
  const cuts = Array.from({ length: nodes - 1 }, () => random.below(slots + 1));
  cuts.sort((a, b) => a - b);
  return [0, ...cuts].map((start, i) => {
    const end = (cuts[i] ?? slots) - 1;
    return {
      id: `n${i}`,
      slots: end < start ? SlotSet.EMPTY : SlotSet.fromRanges([{ start, end }]),
    };
  });
}
