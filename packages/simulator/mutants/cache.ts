// Mutants of a cache with durable writes: docs/durable.md.

import type { SimulationOptions } from '../src/options.ts';
import { runs } from './durable.ts';
import type { Mutant, SearchedMutant } from './mutant.ts';

function cacheRuns(...faults: string[]): Partial<SimulationOptions> {
  return { ...runs(...faults), cache: true, nodes: 3, voters: 1 };
}

const ROWS: readonly Omit<SearchedMutant, 'source' | 'seedsMax'>[] = [
  {
    name: 'eviction-not-replicated',
    breaks: 'Replicas keep an evicted key, so it returns after a failover.',
    edits: [
      {
        file: 'commands/src/engine/dataset.ts',
        find: 'this.#server.propagation.removed(',
        replace: "if (cause !== 'evicted') this.#server.propagation.removed(",
      },
    ],
    options: cacheRuns('short-memory', 'takeover'),
    foundBy: ['N1'],
    seedsMean: 2,
  },
  {
    name: 'cache-keeps-stale-keys',
    breaks: 'A node that is no member starts a lost cache with the keys that it has.',
    edits: [
      {
        file: 'server/src/features/durable/durable-shard.ts',
        find: 'roles.emptyData();',
        replace: '',
      },
    ],
    options: cacheRuns('stale-survivor'),
    foundBy: ['N1'],
    seedsMean: 4,
  },
  {
    name: 'cache-empties-too-early',
    breaks: 'A cache starts empty as soon as one member has lost its data.',
    edits: [
      {
        file: 'durability/src/lost-copies.ts',
        find: 'facts.isReplaced?.(node)',
        replace: 'true',
      },
    ],
    options: cacheRuns('member-crash', 'lost-primary'),
    foundBy: ['N15'],
    seedsMean: 4,
  },
];

export const CACHE: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/durable-writes.md',
  seedsMax: 8 * row.seedsMean,
}));
