// Holds plans against the least load that has to move for the same spread.

import { SlotSet } from '@slotmesh/crc16-slots';
import { type Random, seededRandom } from '@slotmesh/machine';
import { expect, it } from 'vitest';
import { planRebalance } from '../../src/index.ts';
import { reachable } from './exact-solver.ts';
import { randomRanges } from './support.ts';

/** A plan may move this much more than the least possible. */
const MORE_MAX = 1.1;

it.each([
  { nodes: 3, slots: 12, loadMax: 12 },
  { nodes: 4, slots: 10, loadMax: 6 },
])('few slots: $slots on $nodes nodes, against an exact solver', ({ nodes, slots, loadMax }) => {
  const random = seededRandom(nodes);
  for (let run = 0; run < 150; run++) {
    const load = Array.from({ length: slots }, () => 1 + random.below(loadMax));
    const owners = load.map(() => random.below(nodes));
    const total = load.reduce((sum, one) => sum + one, 0);
    const primaries = Array.from({ length: nodes }, (_, node) => ({
      id: `n${node}`,
      slots: SlotSet.from(owners.flatMap((owner, slot) => (owner === node ? [slot] : []))),
    }));
    const plan = planRebalance(
      { primaries, loads: { keys: (slot) => load[slot] ?? 0 } },
      { minimum: { keys: 0 } },
    );
    const moved = (plan.movedLoad * total) / 100;
    const target = total / nodes;
    let leastMoved = Number.POSITIVE_INFINITY;
    let leastSpread = Number.POSITIVE_INFINITY;
    for (const other of reachable(nodes, owners, load)) {
      const squares = other.loads.reduce((sum, one) => sum + (one / target - 1) ** 2, 0);
      const spread = 100 * Math.sqrt(squares / nodes);
      if (spread < plan.after.spread + 1e-6) leastMoved = Math.min(leastMoved, other.moved);
      if (other.moved < moved + 1e-6) leastSpread = Math.min(leastSpread, spread);
    }
    const context = JSON.stringify({ owners, load });
    expect(moved, context).toBeLessThanOrEqual(leastMoved * MORE_MAX + 1e-6);
    // Nor does another plan get more out of the same movement. Otherwise, to move nothing would be enough.
    expect(plan.after.spread, context).toBeLessThanOrEqual(leastSpread + 1e-6);
  }
});

const LOADS: Record<string, (random: Random) => number> = {
  uniform: (random) => random.below(1000),
  skewed: (random) => 1e6 / (1 + random.below(1000)),
};

it.each(Object.keys(LOADS))('many slots with %s load, against the sum of the surpluses', (kind) => {
  const random = seededRandom(7);
  for (let run = 0; run < 50; run++) {
    const nodes = 2 + random.below(kind === 'uniform' ? 100 : 20);
    const keys = Float64Array.from({ length: 16384 }, () => LOADS[kind](random));
    const plan = planRebalance({ primaries: randomRanges(random, nodes), loads: { keys } });
    const surplus = plan.before.nodes.reduce(
      (sum, { load, target }) => sum + Math.max(0, load - target),
      0,
    );
    // With this spread, at most so much surplus may remain. Loads are in percent of the whole.
    const remaining = plan.after.spread / 2;
    expect(plan.movedLoad).toBeLessThanOrEqual((surplus - remaining) * MORE_MAX);
    expect(plan.after.deviation).toBeLessThan(2);
  }
});
