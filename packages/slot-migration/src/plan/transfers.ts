// Chooses the slots that leave their nodes, and where they go, in three stages:
//
// 1. Slots that are a large part of a target are separated if there are too many of them on one node.
// 2. Load moves from nodes above their targets to nodes below them, as long as slots fit into both the surplus and the
//    deficit. This wastes nothing: every unit of load that moves is a unit less in the wrong place.
// 3. Single slots that are larger than that move if it is worth it.
//
// What is then left on nodes with weight 0 is moved in `schedule.ts`.

import { type Distribution, loadsOf, type Targets, type Transfers } from './balance.ts';
import { separateHotSlots } from './hot-slots.ts';
import { imbalanceCost } from './transfer-cost.ts';

/** What the stages share. */
interface State extends Transfers {
  readonly distribution: Distribution;
  readonly scale: Float64Array;
  readonly worth: number;
  /** Nodes that are closer to their targets than this are left alone. */
  readonly slack: Float64Array;
  readonly receivers: readonly number[];
}

/**
 * The slots that a node may give away. Both lists may contain some that it has given away already: to remove each of them
 * at once would take most of the time.
 */
interface Pool {
  readonly node: number;
  /** In order of the slots. */
  readonly slots: number[];
  /** From the smallest load to the greatest. */
  byLoad: number[];
  /** The number of slots that are left. */
  count: number;
  /** Their load. */
  load: number;
}

/** Returns the new node of each slot, or -1 if the slot stays. See `transfer-cost.ts` for `worth`. */
export function chooseTransfers(
  distribution: Distribution,
  targets: Targets,
  worth: number,
): Int16Array {
  const { ids, owners, load, weights, whole } = distribution;
  const { scale } = targets;
  const loads = loadsOf(distribution);
  const aims = wholeTargets(loads, targets);
  const surplus = loads.map((sum, i) => sum - aims[i]);
  const destinations = new Int16Array(owners.length).fill(-1);
  if (!whole) separateHotSlots(distribution, targets, worth, { destinations, surplus });

  // Whole slots can be balanced exactly. Otherwise the last bit of load is not worth a move of its own.
  const slack = scale.map((one, i) => (whole || weights[i] === 0 ? 0 : (one * worth) / 4));
  const receivers = ids.flatMap((_, i) => (surplus[i] < -slack[i] && weights[i] > 0 ? [i] : []));
  const state = { distribution, scale, worth, slack, receivers, destinations, surplus };
  if (receivers.length > 0) {
    const pools = ids.flatMap((_, node) => (surplus[node] > slack[node] ? [emptyPool(node)] : []));
    const poolOf = new Map(pools.map((pool) => [pool.node, pool]));
    for (let slot = 0; slot < owners.length; slot++) {
      if (load[slot] > 0 && destinations[slot] < 0) poolOf.get(owners[slot])?.slots.push(slot);
    }
    for (const pool of pools) {
      pool.byLoad = [...pool.slots].sort((a, b) => load[a] - load[b] || a - b);
      pool.count = pool.slots.length;
      pool.load = pool.slots.reduce((sum, slot) => sum + load[slot], 0);
    }
    fillDeficits(pools, state);
    for (const pool of pools) while (moveLargeSlot(pool, state));
  }
  return destinations;
}

/** Chooses one of the two whole numbers for each node whose target is a fraction, so that the fewest slots move. */
function wholeTargets(loads: Float64Array, { low, high }: Targets): Float64Array {
  const aims = loads.map((sum, i) => Math.min(Math.max(sum, low[i]), high[i]));
  let missing = Math.round(sumOf(loads) - sumOf(aims));
  for (let i = 0; i < aims.length && missing !== 0; i++) {
    if (high[i] === low[i]) continue;
    if (missing > 0 && aims[i] < high[i]) {
      aims[i]++;
      missing--;
    } else if (missing < 0 && aims[i] > low[i]) {
      aims[i]--;
      missing++;
    }
  }
  return aims;
}

function sumOf(values: Float64Array): number {
  return values.reduce((sum, value) => sum + value, 0);
}

function emptyPool(node: number): Pool {
  return { node, slots: [], byLoad: [], count: 0, load: 0 };
}

function move(
  { distribution, destinations, surplus }: State,
  pool: Pool,
  slot: number,
  to: number,
): void {
  const size = distribution.load[slot];
  destinations[slot] = to;
  surplus[pool.node] -= size;
  surplus[to] += size;
  pool.load -= size;
  pool.count--;
}

/** Moves load from the greatest surplus to the greatest deficit, as long as slots fit into both. */
function fillDeficits(pools: readonly Pool[], state: State): void {
  const { surplus, slack, receivers } = state;
  const open = new Set(pools);
  while (true) {
    let from: Pool | null = null;
    for (const pool of open) {
      if (surplus[pool.node] <= slack[pool.node]) open.delete(pool);
      else if (from === null || surplus[pool.node] > surplus[from.node]) from = pool;
    }
    const to = emptiest(receivers, surplus);
    if (from === null || surplus[to] >= -slack[to]) return;
    const room = Math.min(surplus[from.node], -surplus[to]);
    const countBefore = from.count;
    takeSlots(from, to, room, state);
    // No slot fits into the greatest deficit, so none fits into the others.
    if (from.count === countBefore) open.delete(from);
  }
}

function emptiest(receivers: readonly number[], surplus: Float64Array): number {
  return receivers.reduce((least, one) => (surplus[one] < surplus[least] ? one : least));
}

/**
 * Moves slots with at most `room` load. They are the last slots of the node, so that ranges stay whole, and then the one
 * or two slots that fill the rest best.
 */
function takeSlots(pool: Pool, to: number, room: number, state: State): void {
  const { destinations, distribution } = state;
  const { load } = distribution;
  const { slots } = pool;
  const average = pool.load / pool.count;
  // Sums of fractions may miss a whole number by a rounding error.
  let rest = room * (1 + 1e-9);
  const tooLarge: number[] = [];
  for (let slot = slots.pop(); slot !== undefined; slot = slots.pop()) {
    if (destinations[slot] >= 0) continue;
    if (load[slot] <= rest) {
      move(state, pool, slot, to);
      rest -= load[slot];
      continue;
    }
    tooLarge.push(slot);
    if (rest < average) break;
  }
  slots.push(...tooLarge.reverse());
  for (const slot of bestPair(pool.byLoad, destinations, rest, load)) move(state, pool, slot, to);
  if (pool.byLoad.length > 2 * pool.count) {
    pool.byLoad = pool.byLoad.filter((slot) => destinations[slot] < 0);
  }
}

/** The one or two slots whose load comes closest to `room` without exceeding it. Prefers one slot. */
function bestPair(
  byLoad: readonly number[],
  destinations: Int16Array,
  room: number,
  load: Float64Array,
): number[] {
  let best: number[] = [];
  let bestLoad = 0;
  let low = 0;
  if (load[byLoad[0]] > room) return best;
  for (let high = byLoad.length - 1; high >= low; high--) {
    const large = byLoad[high];
    if (load[large] > room || destinations[large] >= 0) continue;
    if (load[large] > bestLoad) {
      best = [large];
      bestLoad = load[large];
    }
    // As the larger slot shrinks, the smaller one may grow, so `low` never goes back.
    for (; low < high && load[byLoad[low]] + load[large] <= room; low++) {
      const sum = load[byLoad[low]] + load[large];
      if (sum <= bestLoad || destinations[byLoad[low]] >= 0) continue;
      best = [byLoad[low], large];
      bestLoad = sum;
    }
  }
  return best;
}

/** Moves the slot that lowers the cost most. Returns whether there is one. */
function moveLargeSlot(pool: Pool, state: State): boolean {
  const { surplus, scale, worth, receivers, distribution, destinations } = state;
  const from = pool.node;
  const to = emptiest(receivers, surplus);
  const costAfter = (size: number): number =>
    size +
    imbalanceCost(surplus[from] - size, scale[from], worth) +
    imbalanceCost(surplus[to] + size, scale[to], worth);
  let best = -1;
  let least = costAfter(0);
  for (const slot of pool.byLoad) {
    const cost = costAfter(distribution.load[slot]);
    if (cost >= least || destinations[slot] >= 0) continue;
    best = slot;
    least = cost;
  }
  if (best < 0) return false;
  move(state, pool, best, to);
  return true;
}
