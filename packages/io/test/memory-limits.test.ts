import { expect, it } from 'vitest';
import { budgetWithin, queueWeight } from '../src/memory-limits.ts';

const MIB = 1024 * 1024;

it.each([
  ['the default heap', 4096, 32_768, '', 1536],
  ['a container', 4096, 512, '', 128],
  ['a chosen heap, without its young generation', 448, 32_768, '--max-old-space-size=256', 128],
  ['the later option', 448, 32_768, '--max-old-space-size=1024 --max_old_space_size=256', 128],
  [
    'the real heap where an option has had no effect',
    256,
    32_768,
    '--max-old-space-size=8192',
    128,
  ],
])('follows %s', (_, heapMib, containerMib, options, budgetMib) => {
  const limits = { heapBytes: heapMib * MIB, containerBytes: containerMib * MIB, options };
  expect(budgetWithin(limits)).toBe(budgetMib * MIB);
});

it.each([
  [256, 96],
  [512, 192],
  [32_768, 256],
])(
  'has room in a container of %i MiB with a small heap for queues of %i MiB',
  (containerMib, queueMib) => {
    const options = '--max-old-space-size=128';
    const limits = { heapBytes: 256 * MIB, containerBytes: containerMib * MIB, options };
    expect(budgetWithin(limits) / queueWeight(limits) / MIB).toBeCloseTo(queueMib);
  },
);
