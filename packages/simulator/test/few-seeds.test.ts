// A few whole runs for the quick tier of tests. seeds.test.ts makes the search.

import { expect, test } from 'vitest';
import { optionsWith, Simulation } from '../src/index.ts';

/** A run lasts for some dozens of node timeouts, and its cost grows with the square of its nodes. */
const SMALL = { nodes: 5, nodeTimeoutMs: 1000, faultyMs: 20_000 };

test.each([1, 2, 4])('seed %i finds nothing', (seed) => {
  const { failure, convergedMs } = new Simulation(optionsWith(seed, SMALL)).run();
  expect(failure).toBeNull();
  expect(convergedMs).not.toBeNull();
});
