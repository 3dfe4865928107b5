// A few whole runs for the quick tier of tests. seeds.test.ts makes the search.

import { expect, test } from 'vitest';
import { optionsOf, Simulation } from './support/simulator.ts';

const FAULTY_MS = 20_000;

test.each([1, 2, 4])('seed %i finds nothing', (seed) => {
  const { failure, options, convergedMs } = new Simulation(
    optionsOf(seed, { faultyMs: FAULTY_MS }),
  ).run();
  expect(failure).toBeNull();
  // Nodes that received forged bus messages need not agree.
  expect(convergedMs !== null).toBe(!options.beyond.includes('bus'));
});
