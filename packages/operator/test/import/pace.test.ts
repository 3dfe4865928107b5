import { expect, it } from 'vitest';
import { Pace } from '../../src/import/source/pace.ts';

const KIB = 1024;
const UNLIMITED = new Map<string, string>();
const full = (maxmemory_policy: string, evicted_keys: string) =>
  new Map(
    Object.entries({
      maxmemory: '1000000000',
      used_memory: '1000000000',
      maxmemory_policy,
      evicted_keys,
    }),
  );

it.each([
  ['allkeys-lru', '20000', 256 * KIB, true],
  ['allkeys-lru', '0', 8 * KIB, false],
  ['noeviction', '20000', 8 * KIB, false],
])(
  'asks a full source with %s and %s evictions for %i bytes',
  (policy, evicted, bytes, hasRoom) => {
    const [pace, info] = [new Pace(UNLIMITED), full(policy, evicted)];
    for (let i = 0; i < 10; i++) pace.answered(info, info, 1);
    expect([pace.bytes, pace.valueBytesMax, pace.hasRoomFor(5e6)]).toEqual([bytes, bytes, hasRoom]);
  },
);

it.each([
  ['far away', [80, 95, 120, 100]],
  ['always busy', [1, 30, 15, 25]],
])('keeps its pace at a source that is %s', (_, timesMs) => {
  const pace = new Pace(UNLIMITED);
  const pausesMs = Array.from({ length: 40 }, (_, i) =>
    pace.answered(UNLIMITED, UNLIMITED, timesMs[i % 4]),
  );
  expect([pace.bytes, Math.max(...pausesMs.slice(20))]).toEqual([256 * KIB, 0]);
});

it('yields to a source that slows down, and still makes progress', () => {
  const pace = new Pace(UNLIMITED);
  for (let i = 0; i < 10; i++) pace.answered(UNLIMITED, UNLIMITED, 1);
  const pausesMs = [50, 200, 400].map((tookMs) => pace.answered(UNLIMITED, UNLIMITED, tookMs));
  expect([pace.bytes, pausesMs]).toEqual([64 * KIB, [48, 100, 100]]);
});
