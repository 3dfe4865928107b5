// Finds the cheapest transfers if the load lies in few slots, by trying all of them. Taking one slot after the other, as
// `transfers.ts` does, is nearly optimal for many slots. With three or four slots per node it is not.

import { type Distribution, loadsOf, type Targets } from './balance.ts';
import { NO_LIMITS, schedule } from './schedule.ts';
import { imbalanceCost, leastCost } from './transfer-cost.ts';

/** The search runs if at most this many slots have load. */
const SLOTS_MAX = 24;

/**
 * Limits the time of the search to a fraction of a second: the number of plans looked at, times the number of nodes. After
 * that, the best transfers found so far are used.
 */
const WORK_MAX = 400_000;

/** At this value, hardly any transfer is worth its cost. */
const WORTH_LIMIT = 100;

/**
 * Returns the cheapest destinations if few slots have load, or else the given ones. See `transfer-cost.ts` for the cost
 * and for `worth`.
 */
export function searchFewSlots(
  distribution: Distribution,
  targets: Targets,
  worth: number,
  found: Int16Array,
): Int16Array {
  const slots: number[] = [];
  for (let slot = 0; slot < found.length; slot++) {
    if (distribution.owners[slot] < 0 || distribution.load[slot] === 0) continue;
    if (distribution.whole || slots.length === SLOTS_MAX) return found;
    slots.push(slot);
  }
  // Large slots first: they decide most.
  slots.sort((a, b) => distribution.load[b] - distribution.load[a] || a - b);
  const few: Distribution = {
    ...distribution,
    owners: Int16Array.from(slots, (slot) => distribution.owners[slot]),
    load: Float64Array.from(slots, (slot) => distribution.load[slot]),
  };
  const first = Int16Array.from(slots, (slot) => found[slot]);
  // The cheapest plan may need a step that makes the balance worse for a while, such as an exchange of two slots. Then
  // the price of the imbalance is lowered until the cheapest plan is one without such a step.
  let best = search(few, targets, worth, first);
  for (let higher = worth * 2; !canBeOrdered(few, targets, best); higher *= 2) {
    if (higher > WORTH_LIMIT) return found;
    best = search(few, targets, higher, first);
  }
  const destinations = found.slice();
  for (let i = 0; i < slots.length; i++) destinations[slots[i]] = best[i];
  return destinations;
}

/** Finds the cheapest destinations. Depth first, with a bound for the cost of what is not decided yet. */
function search(few: Distribution, targets: Targets, worth: number, found: Int16Array): Int16Array {
  const { ids, owners, load, weights } = few;
  const { high, scale } = targets;
  const surplus = loadsOf(few).map((sum, i) => sum - high[i]);
  const choice = new Int16Array(owners.length).fill(-1);
  const sumOf = (cost: typeof leastCost): number => {
    let sum = 0;
    for (let i = 0; i < scale.length; i++) sum += cost(surplus[i], scale[i], worth);
    return sum;
  };
  let best = found;
  let least = Number.POSITIVE_INFINITY;
  let visits = 0;

  const visit = (index: number, moved: number): void => {
    if (moved + sumOf(leastCost) >= least || ++visits * ids.length > WORK_MAX) return;
    if (index === owners.length) {
      const cost = moved + sumOf(imbalanceCost);
      // Rounding errors must not make a difference between plans of the same cost.
      if (cost >= least * (1 - 1e-9)) return;
      least = cost;
      best = choice.slice();
      return;
    }
    const from = owners[index];
    const size = load[index];
    const go = (to: number): void => {
      surplus[from] -= size;
      surplus[to] += size;
      choice[index] = to;
      visit(index + 1, moved + size);
      surplus[from] += size;
      surplus[to] -= size;
      choice[index] = -1;
    };
    // The transfers that are known already come first, so that the bound is low from the start.
    if (found[index] >= 0) go(found[index]);
    else if (weights[from] > 0) visit(index + 1, moved);
    for (let to = 0; to < ids.length; to++) {
      if (to !== from && to !== found[index] && weights[to] > 0) go(to);
    }
    if (found[index] >= 0 && weights[from] > 0) visit(index + 1, moved);
  };
  visit(0, 0);
  return best;
}

/** Whether all transfers can be made one after the other without making the balance worse. */
function canBeOrdered(few: Distribution, targets: Targets, destinations: Int16Array): boolean {
  const steps = schedule(few, targets, destinations, NO_LIMITS);
  const scheduled = new Int16Array(destinations.length).fill(-1);
  for (const { to, slots } of steps) for (const slot of slots) scheduled[slot] = to;
  return scheduled.every((to, slot) => to === destinations[slot]);
}
