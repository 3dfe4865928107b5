// Puts transfers in order. A plan may be cut off after any step, so no step may make the balance worse.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Distribution, distanceFrom, loadsOf, type Targets } from './balance.ts';

/** Slots that move from one node to another, as indexes into the distribution. */
export interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly slots: readonly number[];
}

/** Limits of a plan. */
export interface ScheduleLimits {
  readonly slotsMax: number;
  readonly bytesMax: number;
  /** The bytes of each slot. Null if there is no limit. */
  readonly bytes: Float64Array | null;
}

export const NO_LIMITS: ScheduleLimits = { slotsMax: SLOT_COUNT, bytesMax: 0, bytes: null };

/**
 * Orders transfers so that the ones that improve the balance most come first. Leaves out slots that exceed the limits,
 * and transfers that would make the balance worse. Nodes with weight 0 lose all their slots, with or without a
 * destination.
 */
export function schedule(
  distribution: Distribution,
  targets: Targets,
  destinations: Int16Array,
  limits: ScheduleLimits,
): Transfer[] {
  const { owners, load, weights } = distribution;
  const loads = loadsOf(distribution);
  const moved = new Uint8Array(load.length);
  const steps: (Transfer & { readonly slots: number[] })[] = [];
  let { slotsMax: slotsLeft, bytesMax: bytesLeft } = limits;
  const take = ({ from, to, slots }: Transfer): void => {
    const taken: number[] = [];
    for (const slot of slots) {
      const bytes = limits.bytes?.[slot] ?? 0;
      if (slotsLeft === 0 || bytes > bytesLeft) continue;
      taken.push(slot);
      moved[slot] = 1;
      slotsLeft--;
      bytesLeft -= bytes;
      loads[from] -= load[slot];
      loads[to] += load[slot];
    }
    if (taken.length === 0) return;
    const last = steps.at(-1);
    if (last?.from === from && last.to === to) last.slots.push(...taken);
    else steps.push({ from, to, slots: taken });
  };

  const all = transfersPerPair(distribution, destinations);
  let waiting = all
    .map((transfer) => ({ transfer, gain: gainOf(transfer, loads, targets) }))
    .sort((a, b) => (a.gain === b.gain ? 0 : b.gain - a.gain))
    .map(({ transfer }) => transfer);
  let split = false;
  while (waiting.length > 0) {
    // A transfer that makes the balance worse now may improve it after another one.
    const later: SizedTransfer[] = [];
    for (const one of waiting) {
      if (improves(one, loads, targets)) take(one);
      else later.push(one);
    }
    if (later.length < waiting.length) {
      waiting = later;
    } else if (split) {
      break;
    } else {
      // A part of a transfer may improve the balance where the whole does not.
      split = true;
      waiting = waiting.flatMap(({ from, to, slots }) =>
        slots.map((slot) => ({ from, to, slots: [slot], size: load[slot] })),
      );
    }
  }
  if (slotsLeft === 0) return steps;
  const left: number[] = [];
  for (let slot = 0; slot < owners.length; slot++) {
    if (owners[slot] >= 0 && weights[owners[slot]] === 0 && moved[slot] === 0) left.push(slot);
  }
  emptyNodes(left, distribution, targets, loads, take);
  return steps;
}

/**
 * Moves the slots that are left on nodes with weight 0. Each goes where it does the least harm, the largest first. There
 * is always a node where it does no harm: while such a node has load, one of the others is below its target.
 */
function emptyNodes(
  left: readonly number[],
  { ids, owners, load, weights }: Distribution,
  targets: Targets,
  loads: Float64Array,
  take: (transfer: Transfer) => void,
): void {
  const receivers = ids.flatMap((_, i) => (weights[i] > 0 ? [i] : []));
  const loaded = left.filter((slot) => load[slot] > 0).sort((a, b) => load[b] - load[a] || a - b);
  for (const slot of loaded) {
    const from = owners[slot];
    const gains = receivers.map((to) => gainOf({ from, to, size: load[slot] }, loads, targets));
    take({ from, to: receivers[gains.indexOf(Math.max(...gains))], slots: [slot] });
  }
  // Slots without load may fill later, so each node gets about as many of them, in one range.
  const unloaded = left.filter((slot) => load[slot] === 0);
  unloaded.forEach((slot, i) => {
    const to = receivers[Math.floor((i * receivers.length) / unloaded.length)];
    take({ from: owners[slot], to, slots: [slot] });
  });
}

interface SizedTransfer extends Transfer {
  readonly slots: number[];
  size: number;
}

function transfersPerPair(
  { ids, owners, load }: Distribution,
  destinations: Int16Array,
): SizedTransfer[] {
  const pairs = new Map<number, SizedTransfer>();
  for (let slot = 0; slot < owners.length; slot++) {
    const to = destinations[slot];
    if (to < 0) continue;
    const from = owners[slot];
    const key = from * ids.length + to;
    let pair = pairs.get(key);
    if (pair === undefined) {
      pair = { from, to, slots: [], size: 0 };
      pairs.set(key, pair);
    }
    pair.slots.push(slot);
    pair.size += load[slot];
  }
  return [...pairs.values()];
}

/** Whether a transfer reduces the spread, and takes no node further from its target than the worst node is now. */
function improves(transfer: SizedTransfer, loads: Float64Array, targets: Targets): boolean {
  if (gainOf(transfer, loads, targets) <= 0) return false;
  const { from, to, size } = transfer;
  const deviation = (node: number, load: number): number =>
    distanceFrom(targets, node, load) / targets.scale[node];
  const after = Math.max(deviation(from, loads[from] - size), deviation(to, loads[to] + size));
  // Usually one of the two nodes is as bad already, which saves looking at all of them.
  if (after <= Math.max(deviation(from, loads[from]), deviation(to, loads[to]))) return true;
  return loads.some((load, node) => deviation(node, load) >= after);
}

/** How much a transfer reduces the sum of the squares from which the spread is computed. */
function gainOf(
  { from, to, size }: Omit<SizedTransfer, 'slots'>,
  loads: Float64Array,
  targets: Targets,
): number {
  const square = (node: number, load: number): number =>
    distanceFrom(targets, node, load) ** 2 / targets.scale[node];
  const before = square(from, loads[from]) + square(to, loads[to]);
  return before - square(from, loads[from] - size) - square(to, loads[to] + size);
}
