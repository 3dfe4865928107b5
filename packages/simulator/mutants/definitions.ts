// Mutants of the users and libraries that a cluster keeps equal.

import type { Mutant } from './mutant.ts';
import { DEFINED } from './settings.ts';

export const DEFINITIONS: readonly Mutant[] = [
  {
    name: 'change-outlives-deletion',
    source: 'rule U2',
    breaks:
      'A change of a user counts as a new creation, so it beats a deletion that its node has missed.',
    edits: [
      {
        file: 'server/src/features/definitions/entries.ts',
        find: 'const isChange = text !== null && old !== undefined && old.text !== null;',
        replace: 'const isChange = false;',
      },
    ],
    options: DEFINED,
    foundBy: ['U2'],
    seedsMean: 1,
    seedsMax: 4,
  },
  {
    name: 'promoted-replica-keeps-libraries',
    source: 'rule U1',
    breaks:
      'A replica takes the entries for loaded, so after a failover it lacks what its primary had missed.',
    edits: [
      {
        file: 'server/src/features/definitions/synced-definitions.ts',
        find: 'this.#appliedRevision = -1;',
        replace: 'this.#appliedRevision = this.table.revision;',
      },
    ],
    options: DEFINED,
    foundBy: ['U1'],
    seedsMean: 1,
    seedsMax: 4,
  },
];
