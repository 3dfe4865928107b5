// Separates hot slots: slots whose load is a large part of what a node should have. If a node has more load in hot slots
// than its target, moving its other slots away is not enough.

import type { Distribution, Targets, Transfers } from './balance.ts';

/** A slot is hot if its load is at least this part of the smallest target. */
const HOT = 0.1;

/** Adds transfers of hot slots. `worth` is the least improvement of the worse of two nodes, as a part of its target. */
export function separateHotSlots(
  { ids, owners, load, weights }: Distribution,
  { high, scale }: Targets,
  worth: number,
  { destinations, surplus }: Transfers,
): void {
  const hottest = Math.min(...scale) * HOT;
  const slotsOf: number[][] = ids.map(() => []);
  const hotLoad = new Float64Array(ids.length);
  for (let slot = 0; slot < owners.length; slot++) {
    if (owners[slot] < 0 || load[slot] < hottest) continue;
    slotsOf[owners[slot]].push(slot);
    hotLoad[owners[slot]] += load[slot];
  }
  const receivers = ids.flatMap((_, i) => (weights[i] > 0 ? [i] : []));
  /** The part of the hot load that is too much, relative to the target. */
  const excess = (node: number, change: number): number =>
    Math.max(0, hotLoad[node] + change - high[node]) / scale[node];

  const givers = ids.flatMap((_, i) => (excess(i, 0) > worth ? [i] : []));
  givers.sort((a, b) => excess(b, 0) - excess(a, 0) || a - b);
  for (const from of givers) {
    while (excess(from, 0) > worth) {
      // The emptiest node has room already. The one with the least hot load can make room.
      const candidates = [least(receivers, surplus, scale), least(receivers, hotLoad, scale)];
      let best = { slot: -1, to: -1 };
      let most = 0;
      for (const slot of slotsOf[from]) {
        const size = load[slot];
        for (const to of candidates) {
          const improvement = excess(from, 0) - Math.max(excess(from, -size), excess(to, size));
          // Prefers the slot that improves most for its load.
          if (to === from || improvement < worth || improvement / size <= most) continue;
          best = { slot, to };
          most = improvement / size;
        }
      }
      const { slot, to } = best;
      if (slot < 0) break;
      slotsOf[from] = slotsOf[from].filter((one) => one !== slot);
      destinations[slot] = to;
      for (const loads of [hotLoad, surplus]) {
        loads[from] -= load[slot];
        loads[to] += load[slot];
      }
    }
  }
}

/** The node with the least load for the size of its target. */
function least(nodes: readonly number[], loads: Float64Array, scale: Float64Array): number {
  return nodes.reduce((best, one) =>
    loads[one] / scale[one] < loads[best] / scale[best] ? one : best,
  );
}
