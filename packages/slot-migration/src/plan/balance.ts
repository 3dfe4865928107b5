// Measures how evenly slots, or their load, are distributed over the primaries.

/** The part of one primary. */
export interface NodeShare {
  readonly id: string;
  /** Number of its slots. */
  readonly slots: number;
  /** Its load, in percent of the load of all slots. If slots are balanced, each slot is a load of 1. */
  readonly load: number;
  /** The load that it should have, in percent of the load of all slots. */
  readonly target: number;
}

/** How evenly the load is distributed. */
export interface Balance {
  /** In the order of the given primaries. */
  readonly nodes: readonly NodeShare[];
  /**
   * The standard deviation of the nodes from their targets, in percent of the targets. A node counts by the size of its
   * target.
   */
  readonly spread: number;
  /**
   * The distance between the load of a node and its target, in percent of the target, for the node where it is greatest.
   * A node with weight 0 has no target, so the smallest target of the others is used for the percentage.
   */
  readonly deviation: number;
}

/**
 * The load that each node should have. Slots are whole, so if slots are balanced, both the number below and the number
 * above a fraction are right: `low` and `high`. Otherwise the two are equal.
 */
export interface Targets {
  readonly low: Float64Array;
  readonly high: Float64Array;
  /** What a deviation is divided by. Never 0. */
  readonly scale: Float64Array;
}

/** Which node has which slot, as indexes into the list of nodes. */
export interface Distribution {
  readonly ids: readonly string[];
  readonly weights: readonly number[];
  /** The node of each slot, or -1. */
  readonly owners: Int16Array;
  /** The load of each slot. */
  readonly load: Float64Array;
  /** Whether slots are counted, so that all loads are 1. */
  readonly whole: boolean;
}

/** Which slots move where. Nodes are indexes into the distribution. */
export interface Transfers {
  /** The new node of each slot, or -1 if the slot stays. */
  readonly destinations: Int16Array;
  /** The load of each node above its target after the transfers. Negative if it is below. */
  readonly surplus: Float64Array;
}

/** The sum of the loads of each node. */
export function loadsOf({ ids, owners, load }: Distribution): Float64Array {
  const sums = new Float64Array(ids.length);
  for (let slot = 0; slot < owners.length; slot++) {
    if (owners[slot] >= 0) sums[owners[slot]] += load[slot];
  }
  return sums;
}

/** Divides the load of all slots by the weights. At least one weight must not be 0. */
export function targetsOf(distribution: Distribution): Targets {
  const { weights, whole } = distribution;
  const total = totalLoad(distribution);
  const allWeights = weights.reduce((sum, weight) => sum + weight, 0);
  const exact = Float64Array.from(weights, (weight) => (total * weight) / allWeights);
  const smallest = exact.reduce((least, one) => (one > 0 ? Math.min(least, one) : least), total);
  return {
    low: whole ? exact.map(roundDown) : exact,
    high: whole ? exact.map((target) => Math.ceil(target - ROUNDING)) : exact,
    scale: exact.map((target) => target || smallest || 1),
  };
}

/** Targets are quotients, so a whole number may be missed by a rounding error. */
const ROUNDING = 1e-6;

function roundDown(target: number): number {
  return Math.floor(target + ROUNDING);
}

/** How far a node with this load is from its target, in load. */
export function distanceFrom({ low, high }: Targets, node: number, load: number): number {
  return Math.max(0, load - high[node], low[node] - load);
}

/** Measures a distribution. */
export function measure(distribution: Distribution, targets: Targets): Balance {
  const { ids, owners } = distribution;
  const { scale } = targets;
  const loads = loadsOf(distribution);
  const total = totalLoad(distribution) || 1;
  const slots = new Int32Array(ids.length);
  for (const owner of owners) if (owner >= 0) slots[owner]++;
  let squares = 0;
  let scales = 0;
  let deviation = 0;
  for (let i = 0; i < ids.length; i++) {
    const distance = distanceFrom(targets, i, loads[i]);
    squares += distance ** 2 / scale[i];
    scales += scale[i];
    deviation = Math.max(deviation, distance / scale[i]);
  }
  const allWeights = distribution.weights.reduce((sum, weight) => sum + weight, 0);
  return {
    nodes: ids.map((id, i) => ({
      id,
      slots: slots[i],
      load: (100 * loads[i]) / total,
      target: (100 * distribution.weights[i]) / allWeights,
    })),
    spread: 100 * Math.sqrt(squares / (scales || 1)),
    deviation: 100 * deviation,
  };
}

function totalLoad({ owners, load }: Distribution): number {
  let total = 0;
  for (let slot = 0; slot < owners.length; slot++) if (owners[slot] >= 0) total += load[slot];
  return total;
}
