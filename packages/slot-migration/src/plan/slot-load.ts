// How much each slot counts when slots are balanced: 1, or its part of the measured load.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { checkAmount } from './errors.ts';

/** What can be measured per slot. `operations` are operations per second. */
export type SlotMetric = 'keys' | 'bytes' | 'operations';

/** One number per slot: an array of 16384 numbers, indexed by slot, or a function of the slot. */
export type SlotColumn = ArrayLike<number> | ((slot: number) => number);

/** Decides what is balanced. */
export type RebalanceStrategy =
  /** Every primary gets the same number of slots. */
  | 'even'
  /** The number of slots follows the weights. */
  | 'weighted'
  /**
   * The load follows the weights. A metric counts if its sum over all slots reaches its minimum ({@link LOAD_MINIMUM}).
   * If no metric does, this is the same as `weighted`.
   */
  | 'adaptive';

/**
 * The smallest sum over all slots at which the strategy `adaptive` uses a metric. Below it, a few keys more or less
 * would decide where slots go. The values are 1 key, 1 KiB, and an operation in 16 seconds per slot.
 */
export const LOAD_MINIMUM: Readonly<Record<SlotMetric, number>> = {
  keys: SLOT_COUNT,
  bytes: SLOT_COUNT * 1024,
  operations: SLOT_COUNT / 16,
};

/** The load of each slot, in the unit that a plan balances. */
export interface SlotLoads {
  /** The metrics that count. Empty if slots are counted. */
  readonly metrics: readonly SlotMetric[];
  readonly load: Float64Array;
}

/** The choices that decide how much a slot counts. */
export interface LoadChoice {
  readonly strategy: RebalanceStrategy;
  readonly loads: Readonly<Partial<Record<SlotMetric, SlotColumn>>>;
  readonly importance: Readonly<Partial<Record<SlotMetric, number>>>;
  readonly minimum: Readonly<Partial<Record<SlotMetric, number>>>;
}

const METRICS: readonly SlotMetric[] = ['keys', 'bytes', 'operations'];

/** Computes the load of each slot. `owners` is -1 for slots that do not count. Loads of several metrics are added as parts of their sums, times their importance. */
export function slotLoads(choice: LoadChoice, owners: Int16Array): SlotLoads {
  const load = new Float64Array(SLOT_COUNT);
  const metrics: SlotMetric[] = [];
  if (choice.strategy === 'adaptive') {
    for (const metric of METRICS) {
      const column = choice.loads[metric];
      const importance = checkAmount(`importance.${metric}`, choice.importance[metric] ?? 1);
      const minimum = checkAmount(
        `minimum.${metric}`,
        choice.minimum[metric] ?? LOAD_MINIMUM[metric],
      );
      if (column === undefined || importance === 0) continue;
      const values = readColumn(metric, column);
      const sum = values.reduce((all, value, slot) => (owners[slot] < 0 ? all : all + value), 0);
      if (sum === 0 || sum < minimum) continue;
      metrics.push(metric);
      for (let slot = 0; slot < SLOT_COUNT; slot++) {
        if (owners[slot] >= 0) load[slot] += (importance * values[slot]) / sum;
      }
    }
  }
  if (metrics.length === 0) load.fill(1);
  return { metrics, load };
}

/** Copies a column into an array. @throws PlanError `INVALID_NUMBER` */
export function readColumn(metric: SlotMetric, column: SlotColumn): Float64Array {
  const values = new Float64Array(SLOT_COUNT);
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    const value = typeof column === 'function' ? column(slot) : column[slot];
    // Builds the name only if it is needed, because this runs 16384 times.
    if (!(value >= 0 && value < Number.POSITIVE_INFINITY)) {
      checkAmount(`${metric} of slot ${slot}`, value);
    }
    values[slot] = value;
  }
  return values;
}
