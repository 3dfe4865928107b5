// Mutants of the HTTP gateway.

import { runs } from './durable.ts';
import type { Mutant, SearchedMutant } from './mutant.ts';

const ROWS: readonly Pick<SearchedMutant, 'name' | 'breaks' | 'edits' | 'seedsMean'>[] = [
  {
    name: 'gateway-repeats-in-silence',
    breaks: 'The gateway repeats a lost write, and does not report that.',
    edits: [{ file: 'rest/src/batch.ts', find: 'onRepeat?.(count);', replace: '' }],
    seedsMean: 3,
  },
  {
    name: 'gateway-hides-first-attempt',
    breaks: 'A repeated write gets a plain refusal, although its first attempt has run.',
    edits: [{ file: 'rest/src/batch.ts', find: '!this.#isLost(first)', replace: 'true' }],
    seedsMean: 6,
  },
];

export const HTTP: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/upstash.md',
  options: {
    ...runs('member-crash', 'lost-primary'),
    http: true,
    nodes: 3,
    voters: 1,
    appendfsync: 'always',
  },
  foundBy: ['N16'],
  seedsMax: 8 * row.seedsMean,
}));
