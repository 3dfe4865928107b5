// Mutants of the rule that one id is one process.

import type { Mutant } from './mutant.ts';

const CLONED = {
  nodes: 4,
  voters: 3,
  appendfsync: 'always',
  faultyMs: 1000,
  faults: [{ name: 'clones', everyMs: 1000, options: {} }],
} as const;

export const CLONES: readonly Mutant[] = [
  {
    name: 'clone-keeps-data-id',
    source: 'seen with real processes',
    breaks:
      'A clone confirms writes under the data id of its original, which leads later without them.',
    edits: [
      {
        file: 'server/src/features/durable/data-identity.ts',
        find: 'const ids = [...this.formerIds, this.id];',
        replace: 'if (this.#id !== null) return; const ids = [...this.formerIds, this.id];',
      },
    ],
    options: { ...CLONED, judge: 'durable' },
    foundBy: ['V3'],
    seedsMean: 10,
    seedsMax: 80,
  },
  {
    name: 'clone-confirms-for-stalled-original',
    source: 'rule V3',
    breaks:
      'A replica that stands aside still replicates, so WAIT counts it while its original stalls.',
    edits: [
      {
        file: 'server/src/replication/node-replication.ts',
        find: 'if (isAside) this',
        replace: 'if (isAside && this.#isClosed) this',
      },
    ],
    options: { ...CLONED, judge: 'disk' },
    foundBy: ['V3'],
    seedsMean: 3,
    seedsMax: 30,
  },
];
