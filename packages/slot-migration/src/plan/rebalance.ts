// Plans which slots move so that every primary has its share of the slots or of their load.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { option } from '@slotmesh/machine/internal';
import { type Balance, type Distribution, measure, targetsOf } from './balance.ts';
import { checkAmount, PlanError } from './errors.ts';
import { searchFewSlots } from './few-slots.ts';
import { explainPlan, type RebalancePlan } from './rebalance-plan.ts';
import { type ScheduleLimits, schedule, type Transfer } from './schedule.ts';
import {
  type RebalanceStrategy,
  readColumn,
  type SlotColumn,
  type SlotLoads,
  type SlotMetric,
  slotLoads,
} from './slot-load.ts';
import { chooseTransfers } from './transfers.ts';

/** A primary and its slots. */
export interface Primary {
  readonly id: string;
  readonly slots: SlotSet;
  /** Its part of the slots or load, relative to the weights of the others. 1 by default. 0 empties the node. */
  readonly weight?: number;
}

/** What a plan is made from. */
export interface RebalanceInput {
  readonly primaries: readonly Primary[];
  /** What was measured for each slot. */
  readonly loads?: Readonly<Partial<Record<SlotMetric, SlotColumn>>>;
}

/** What is balanced, and how far. */
export interface RebalanceOptions {
  /** `adaptive` by default. */
  readonly strategy?: RebalanceStrategy;
  /** How much each metric counts with the strategy `adaptive`. 1 by default. 0 ignores the metric. */
  readonly importance?: Readonly<Partial<Record<SlotMetric, number>>>;
  /** Replaces `LOAD_MINIMUM`: the smallest sum at which the strategy `adaptive` uses a metric. */
  readonly minimum?: Readonly<Partial<Record<SlotMetric, number>>>;
  /** The plan is empty if every node is within this many percent of its target. 2 by default, as in redis-cli. */
  readonly thresholdPercent?: number;
  /** Whether primaries without slots receive some. True by default. */
  readonly useEmptyPrimaries?: boolean;
  /** The plan moves at most this many slots. */
  readonly slotsMax?: number;
  /** The plan moves at most this many bytes. Needs `loads.bytes`. */
  readonly bytesMax?: number;
}

/** A slot moves only if its two nodes get closer by this part of their target, even if the threshold is 0. */
const WORTH_MIN = 0.001;

/**
 * Plans moves after which every primary has its share. Moves little: a unit of load moves only if that brings it closer
 * to its place.
 *
 * The plan depends on the arguments alone. Nodes that are equally full are used in the given order.
 * @throws PlanError `DUPLICATE_NODE`, `SLOT_HAS_TWO_OWNERS`, `INVALID_NUMBER`, `NO_RECEIVER`, `BYTES_UNKNOWN`
 */
export function planRebalance(
  input: RebalanceInput,
  options: RebalanceOptions = {},
): RebalancePlan {
  const { distribution, metrics } = distributionOf(input, options);
  const threshold = checkAmount('thresholdPercent', options.thresholdPercent ?? 2);
  const limits = limitsOf(input, options);
  const targets = targetsOf(distribution);
  const before = measure(distribution, targets);
  const { ids, weights, owners, load } = distribution;
  const mustEmpty = before.nodes.some(({ slots }, i) => slots > 0 && weights[i] === 0);
  let transfers: Transfer[] = [];
  if (before.deviation > threshold || mustEmpty) {
    const worth = Math.max(threshold / 100, WORTH_MIN);
    const found = chooseTransfers(distribution, targets, worth);
    const destinations = searchFewSlots(distribution, targets, worth, found);
    transfers = schedule(distribution, targets, destinations, limits);
  }
  const ownersAfter = owners.slice();
  for (const { to, slots } of transfers) for (const slot of slots) ownersAfter[slot] = to;
  const after = measure({ ...distribution, owners: ownersAfter }, targets);
  const moved = transfers.flatMap(({ slots }) => slots);
  const total = owners.reduce((sum, owner, slot) => sum + (owner < 0 ? 0 : load[slot]), 0) || 1;
  const plan = {
    steps: transfers.map(({ from, to, slots }) => ({
      from: ids[from],
      to: ids[to],
      slots: SlotSet.from(slots),
      reason: reasonOf(distribution, before, from, to),
    })),
    metrics,
    before,
    after,
    movedSlots: moved.length,
    movedLoad: (100 * moved.reduce((sum, slot) => sum + load[slot], 0)) / total,
  };
  return { ...plan, explain: () => explainPlan(plan) };
}

/**
 * Measures the balance of a cluster without planning anything, in the same way as {@link planRebalance}.
 * @throws PlanError as `planRebalance` does
 */
export function measureBalance(input: RebalanceInput, options: RebalanceOptions = {}): Balance {
  const { distribution } = distributionOf(input, options);
  return measure(distribution, targetsOf(distribution));
}

function distributionOf(
  input: RebalanceInput,
  options: RebalanceOptions,
): { distribution: Distribution; metrics: SlotLoads['metrics'] } {
  const { strategy = 'adaptive', importance = {}, minimum = {} } = options;
  option.oneOf(['even', 'weighted', 'adaptive'])(strategy, 'strategy');
  option.object(importance, 'importance');
  option.object(minimum, 'minimum');
  option.flag(options.useEmptyPrimaries, 'useEmptyPrimaries');
  const { loads = {} } = { ...options, ...input };
  const taking = input.primaries
    .map(({ id, slots, weight = 1 }) => ({ id, slots: slotSetOf(slots), weight }))
    .filter(({ slots }) => slots.count > 0 || (options.useEmptyPrimaries ?? true));
  const ids = taking.map(({ id }) => id);
  if (new Set(ids).size < ids.length) {
    throw new PlanError('DUPLICATE_NODE', 'two primaries have the same id');
  }
  const weights = taking.map(({ id, weight }) => {
    const checked = checkAmount(`the weight of ${id}`, weight);
    return strategy === 'even' ? Math.sign(checked) : checked;
  });
  if (ids.length > 0 && weights.every((weight) => weight === 0)) {
    throw new PlanError('NO_RECEIVER', 'all primaries have weight 0, so none may have slots');
  }
  const owners = new Int16Array(SLOT_COUNT).fill(-1);
  taking.forEach(({ id, slots }, i) => {
    for (const slot of slots) {
      if (owners[slot] >= 0) {
        const message = `${ids[owners[slot]]} and ${id} both have slot ${slot}`;
        throw new PlanError('SLOT_HAS_TWO_OWNERS', message);
      }
      owners[slot] = i;
    }
  });
  const { metrics, load } = slotLoads({ strategy, loads, importance, minimum }, owners);
  return { distribution: { ids, weights, owners, load, whole: metrics.length === 0 }, metrics };
}

/** Plain JavaScript may pass the forms that `migrateSlots` takes. */
function slotSetOf(slots: SlotSet): SlotSet {
  if (typeof slots === 'string') return SlotSet.parse(slots);
  return slots.count === undefined ? SlotSet.from(Array.from(slots, Number)) : slots;
}

/** Plain JavaScript may give a limit in the first argument, or as `maxSlots`. Ignoring it would move more than the caller has allowed. */
function limitsOf(input: RebalanceInput, options: RebalanceOptions): ScheduleLimits {
  const both: RebalanceInput & Record<string, unknown> = { ...options, ...input };
  const misplaced = (...names: string[]): number | undefined =>
    names.map((name) => both[name] as number).find(Number.isFinite);
  const { loads } = both;
  const {
    slotsMax = misplaced('slotsMax', 'maxSlots') ?? SLOT_COUNT,
    bytesMax = loads?.bytes && misplaced('bytesMax', 'maxBytes'),
  } = options;
  checkAmount('slotsMax', slotsMax);
  if (bytesMax === undefined) {
    return { slotsMax: Math.floor(slotsMax), bytesMax: 0, bytes: null };
  }
  checkAmount('bytesMax', bytesMax);
  if (loads?.bytes === undefined) {
    throw new PlanError('BYTES_UNKNOWN', 'bytesMax needs the bytes of each slot in loads.bytes');
  }
  return { slotsMax: Math.floor(slotsMax), bytesMax, bytes: readColumn('bytes', loads.bytes) };
}

function reasonOf(
  { ids, weights }: Distribution,
  before: Balance,
  from: number,
  to: number,
): string {
  if (weights[from] === 0) return `${ids[from]} has weight 0 and gives up all its slots`;
  const distance = (i: number): string => {
    const { load, target } = before.nodes[i];
    const percent = (100 * Math.abs(load - target)) / target;
    return `${ids[i]} is ${percent.toFixed(1)} % ${load < target ? 'below' : 'above'} its target`;
  };
  return `${distance(from)}, ${distance(to)}`;
}
