import { SlotSet } from '@slotmesh/crc16-slots';
import { seededRandom } from '@slotmesh/machine';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  measureBalance,
  PlanError,
  type Primary,
  planRebalance,
  type RebalanceInput,
  type RebalanceOptions,
} from '../../src/index.ts';
import { applySteps, randomRanges } from './support.ts';

const THIRDS: Primary[] = [
  { id: 'a', slots: SlotSet.parse('0-5460') },
  { id: 'b', slots: SlotSet.parse('5461-10922') },
  { id: 'c', slots: SlotSet.parse('10923-16383') },
];
const slotCounts = (primaries: readonly Primary[]): number[] =>
  primaries.map(({ slots }) => slots.count);

/** Applies the steps one by one. The balance must improve with each of them, and end as promised. */
function checkedSteps(input: RebalanceInput, options: RebalanceOptions = {}): Primary[] {
  const plan = planRebalance(input, options);
  let balance = measureBalance(input, options);
  expect(plan.before).toEqual(balance);
  let primaries = input.primaries;
  for (const step of plan.steps) {
    primaries = applySteps(primaries, [step]);
    const next = measureBalance({ ...input, primaries }, options);
    expect(next.spread).toBeLessThanOrEqual(balance.spread * (1 + 1e-9));
    expect(next.deviation).toBeLessThanOrEqual(balance.deviation * (1 + 1e-9));
    balance = next;
  }
  expect(plan.after).toEqual(balance);
  return [...primaries];
}

describe('by the number of slots', () => {
  it('moves nothing in a balanced cluster', () => {
    const plan = planRebalance({ primaries: THIRDS });
    expect(plan.steps).toEqual([]);
    expect(plan.after).toEqual({ ...plan.before, spread: 0, deviation: 0 });
    expect(plan.explain()).toEqual([
      'Nothing to move: by slots, the worst node is 0.0 % from its target.',
    ]);
  });

  it('fills a new node with one range from each of the others', () => {
    const input = { primaries: [...THIRDS, { id: 'd', slots: SlotSet.EMPTY }] };
    const { steps, movedSlots } = planRebalance(input);
    expect(movedSlots).toBe(4096);
    expect(steps.map(({ from, to, slots }) => `${from} to ${to}: ${slots}`)).toEqual([
      'b to d: 9557-10922',
      'a to d: 4096-5460',
      'c to d: 15019-16383',
    ]);
    expect(slotCounts(checkedSteps(input))).toEqual([4096, 4096, 4096, 4096]);
  });

  it('ignores nodes without slots if told so', () => {
    const input = { primaries: [...THIRDS, { id: 'd', slots: SlotSet.EMPTY }] };
    expect(planRebalance(input, { useEmptyPrimaries: false }).steps).toEqual([]);
  });

  it('follows weights, and empties a node with weight 0', () => {
    const [a, b, c] = THIRDS;
    const primaries = [{ ...a, weight: 3 }, b, { ...c, weight: 0 }];
    expect(slotCounts(checkedSteps({ primaries }))).toEqual([12288, 4096, 0]);
    expect(slotCounts(checkedSteps({ primaries }, { strategy: 'even' }))).toEqual([8192, 8192, 0]);
    const reasons = planRebalance({ primaries }).steps.map(({ reason }) => reason);
    expect(reasons).toContain('c has weight 0 and gives up all its slots');
  });

  it('ignores deviations up to the threshold', () => {
    const primaries = [
      { id: 'a', slots: SlotSet.parse('0-8300') },
      { id: 'b', slots: SlotSet.parse('8301-16383') },
    ];
    expect(planRebalance({ primaries }).steps).toEqual([]);
    const exact = checkedSteps({ primaries }, { thresholdPercent: 1 });
    expect(slotCounts(exact)).toEqual([8192, 8192]);
  });

  it('moves the least possible number of slots', () => {
    const random = seededRandom(3);
    for (const nodes of [2, 3, 7, 50, 500]) {
      const primaries = randomRanges(random, nodes);
      const counts = slotCounts(primaries);
      const total = (bound: (count: number) => number): number =>
        counts.reduce((sum, count) => sum + Math.max(0, bound(count)), 0);
      const target = 16384 / nodes;
      const tooMany = total((count) => count - Math.ceil(target));
      const tooFew = total((count) => Math.floor(target) - count);
      const plan = planRebalance({ primaries });
      expect(plan.movedSlots).toBe(Math.max(tooMany, tooFew));
      expect(plan.after.spread).toBe(0);
    }
  });
});

describe('by load', () => {
  it('explains what moves and why', () => {
    const input = {
      primaries: [
        { id: 'a', slots: SlotSet.parse('0-8191') },
        { id: 'b', slots: SlotSet.parse('8192-16383') },
      ],
      loads: { keys: (slot: number) => (slot < 8192 ? 30 : 10) },
    };
    expect(planRebalance(input).explain()).toEqual([
      'Balancing by keys: the worst node is 50.0 % from its target, and 0.0 % afterwards.',
      '2730 slots with 25.0 % of the load will move in 1 step.',
      '1. Move 2730 slots from a to b: 5462-8191. Reason: a is 50.0 % above its target, b is 50.0 % below its target.',
      'a: 8192 -> 5462 slots, 75.0 % -> 50.0 % of the load, target 50.0 %.',
      'b: 8192 -> 10922 slots, 25.0 % -> 50.0 % of the load, target 50.0 %.',
    ]);
  });

  it('counts slots if there is too little load', () => {
    const loads = { keys: (slot: number) => (slot === 0 ? 16383 : 0) };
    const few = planRebalance({ primaries: THIRDS, loads });
    expect([few.metrics, few.steps]).toEqual([[], []]);
    const all = planRebalance({ primaries: THIRDS, loads }, { minimum: { keys: 0 } });
    expect(all.metrics).toEqual(['keys']);
    expect(all.before.deviation).toBeCloseTo(200);
  });

  it('adds metrics by their importance', () => {
    const loads = {
      bytes: (slot: number) => (slot < 5461 ? 1e6 : 0),
      operations: (slot: number) => (slot < 5461 ? 0 : 1),
    };
    const loadOfA = (importance: RebalanceOptions['importance'] = {}): number =>
      measureBalance({ primaries: THIRDS, loads }, { importance }).nodes[0].load;
    expect(loadOfA()).toBeCloseTo(50);
    expect(loadOfA({ bytes: 3 })).toBeCloseTo(75);
    expect(loadOfA({ bytes: 0 })).toBe(0);
  });

  it('separates hot slots, and takes other slots away from them', () => {
    const keys = new Float64Array(16384).fill(10);
    keys[1] = keys[2] = keys[3] = 100_000;
    const after = checkedSteps({ primaries: THIRDS, loads: { keys } });
    const hot = after.map(({ slots }) => slots.intersection(SlotSet.of(1, 2, 3)).count);
    expect(hot).toEqual([1, 1, 1]);
  });

  it('empties a node with weight 0 of slots without load, and shares them out', () => {
    const primaries = [...THIRDS.slice(0, 2), { ...THIRDS[2], weight: 0 }];
    const keys = (slot: number): number => (slot < 10923 ? 100 : 0);
    expect(slotCounts(checkedSteps({ primaries, loads: { keys } }))).toEqual([8192, 8192, 0]);
  });
});

describe('any cluster', () => {
  const cluster = fc.record({
    seed: fc.integer(),
    weights: fc.array(fc.constantFrom(0, 0.2, 1, 1, 1, 3), { minLength: 1, maxLength: 12 }),
    slots: fc.constantFrom(5, 15, 200, 16384),
    load: fc.constantFrom('none', 'equal', 'hot', 'sparse'),
  });
  const inputOf = ({
    seed,
    weights,
    slots,
    load,
  }: typeof cluster extends fc.Arbitrary<infer T> ? T : never): RebalanceInput => {
    const random = seededRandom(seed);
    const primaries = randomRanges(random, weights.length + 1, slots);
    const keys = Float64Array.from({ length: 16384 }, () => {
      const value = random.below(1000);
      if (load === 'equal') return 500 + value;
      if (load === 'hot') return value < 5 ? 100_000 : value;
      return value < 900 ? 0 : value;
    });
    return {
      primaries: primaries.map((one, i) => ({ ...one, weight: weights[i] ?? 1 })),
      ...(load === 'none' ? {} : { loads: { keys, bytes: keys } }),
    };
  };

  it('gets better with every step, and ends as promised', () => {
    fc.assert(
      fc.property(cluster, (chosen) => {
        const input = inputOf(chosen);
        for (const { slots, weight } of checkedSteps(input)) {
          if (weight === 0) expect(slots.count).toBe(0);
        }
      }),
      { numRuns: 60 },
    );
  });

  it('gets better with a limited plan as well', () => {
    fc.assert(
      fc.property(cluster, fc.nat(300), fc.nat(100_000), (chosen, slotsMax, bytesMax) => {
        const input = inputOf({ ...chosen, load: 'hot' });
        const options = { slotsMax, bytesMax };
        checkedSteps(input, options);
        const { steps, movedSlots } = planRebalance(input, options);
        const moved = steps.flatMap(({ slots }) => [...slots]);
        const bytes = input.loads?.bytes as Float64Array;
        expect(movedSlots).toBe(moved.length);
        expect(moved.length).toBeLessThanOrEqual(slotsMax);
        expect(moved.reduce((sum, slot) => sum + bytes[slot], 0)).toBeLessThanOrEqual(bytesMax);
      }),
      { numRuns: 60 },
    );
  });
});

describe('invalid arguments', () => {
  const codeOf = (input: RebalanceInput, options?: RebalanceOptions): string => {
    try {
      planRebalance(input, options);
    } catch (error) {
      if (error instanceof PlanError) return error.code;
    }
    return 'none';
  };

  it.each([
    ['DUPLICATE_NODE', { primaries: [THIRDS[0], { ...THIRDS[1], id: 'a' }] }, {}],
    ['SLOT_HAS_TWO_OWNERS', { primaries: [THIRDS[0], { ...THIRDS[0], id: 'b' }] }, {}],
    ['INVALID_NUMBER', { primaries: [{ ...THIRDS[0], weight: -1 }] }, {}],
    ['INVALID_NUMBER', { primaries: THIRDS, loads: { keys: [1, 2, 3] } }, {}],
    ['INVALID_NUMBER', { primaries: THIRDS }, { thresholdPercent: Number.NaN }],
    ['NO_RECEIVER', { primaries: [{ ...THIRDS[0], weight: 0 }] }, {}],
    ['BYTES_UNKNOWN', { primaries: THIRDS }, { bytesMax: 1 }],
    ['none', { primaries: [] }, {}],
  ])('%s', (code, input, options) => {
    expect(codeOf(input, options)).toBe(code);
  });
});
