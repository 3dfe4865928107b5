// Mutants of a year: docs/year.md.

import type { Mutant } from './mutant.ts';

const PRESETS = 'server/src/config/presets.ts';

export const YEAR: readonly Mutant[] = [
  {
    name: 'rewritten-files-stay',
    source: 'docs/persistence.md',
    breaks: 'The manifest forgets the files that a rewrite has replaced, and they stay.',
    edits: [
      {
        file: 'server/src/persistence/aof/folder.ts',
        find: 'if (!needed.has(name)) yield* this.remove(name);',
        replace: 'needed.add(name);',
      },
    ],
    options: { year: 'store', days: 12 },
    foundBy: ['Y3'],
    seedsMean: 1,
    seedsMax: 4,
  },
  {
    name: 'store-without-files',
    source: 'docs/which-setup.md',
    breaks: 'The preset `store` keeps no files, so it stays down after a power failure.',
    edits: [{ file: PRESETS, find: '...PRESETS[name],', replace: '...PRESETS.cache,' }],
    options: { year: 'store', days: 12 },
    foundBy: ['Y1'],
    seedsMean: 2,
    seedsMax: 8,
  },
  {
    name: 'store-is-a-cache',
    source: 'docs/which-setup.md',
    breaks: 'The preset `store` starts empty after a power failure.',
    edits: [
      {
        file: PRESETS,
        find: '...PRESETS[name],',
        replace: "...PRESETS.cache, ...{ 'slotmesh-disposable': 'yes' },",
      },
    ],
    options: { year: 'store', days: 12 },
    foundBy: ['Y2'],
    seedsMean: 2,
    seedsMax: 8,
  },
];
