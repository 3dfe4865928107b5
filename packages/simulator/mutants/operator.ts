// Mutants of the operator's incidents: docs/recommended.md. A row without a source is a bug of release 0.7.0.

import type { Mutant, SearchedMutant } from './mutant.ts';
import { CALM_STORE } from './recommended.ts';

const ROWS: readonly (Omit<SearchedMutant, 'source' | 'seedsMax'> & { source?: string })[] = [
  {
    name: 'old-file-revives-password',
    breaks: 'A machine that was down during a change of the password brings the revoked one back.',
    edits: [
      {
        file: 'server/src/features/definitions/flag-rule.ts',
        find: "if (replaced === 'sinceStart' || replaced === 'revoked') return keep(true);",
        replace: '',
      },
    ],
    options: { incidents: ['old-files'] },
    foundBy: ['S16'],
    seedsMean: 2,
  },
  {
    name: 'learned-users-are-not-saved',
    source: 'S16',
    breaks: 'A node confirms the users that it learns from another node, and does not save them.',
    edits: [
      {
        file: 'server/src/features/definitions/synced-definitions.ts',
        find: 'if (this.table.revision !== this.#savingRevision) this.update();',
        replace: `if (this.table.revision !== this.#savingRevision) {
          if (this.#parts.kind === 'users' && !this.#parts.membership.isComparing) {
            this.#savingRevision = this.table.revision;
            this.#saved(this.table.mark);
          }
          this.update();
        }`,
      },
    ],
    options: { incidents: ['old-files'] },
    foundBy: ['S16'],
    seedsMean: 4,
  },
  {
    name: 'reset-deletes-history',
    breaks: "A reset of the history's length, or a removed flag, gives 0 in place of a day.",
    edits: [
      {
        file: 'server/src/config/presets.ts',
        find: 'return history.find(([name]) => name === directive.name)?.[1] ?? config.defaultOf(directive);',
        replace: 'return config.defaultOf(directive);',
      },
    ],
    options: { incidents: ['reset'] },
    foundBy: ['S17'],
    seedsMean: 2,
  },
  {
    name: 'rewind-trusts-a-wrong-clock',
    breaks: 'After a clock was wrong for a moment, a rewind gives the data from before that.',
    edits: [
      {
        file: 'operator/src/rewind/search.ts',
        find: 'const meant = isLatest ? [latest] : shown;',
        replace: 'const meant = shown.slice(0, 1);',
      },
      {
        file: 'operator/src/rewind/search.ts',
        find: 'const doubts = meant.flatMap(',
        replace: 'const doubts = [].flatMap(',
      },
      {
        file: 'commands/src/services/propagation/stream-time.ts',
        find: 'Math.abs(jumpMs) >= CLOCK_JUMP_MS_MIN',
        replace: 'false',
      },
    ],
    options: { incidents: ['wrong-clock'] },
    foundBy: ['S18'],
    seedsMean: 4,
  },
  {
    name: 'tools-share-a-staging-key',
    breaks: 'Two tools build their values under one name, so a list gets the elements of another.',
    edits: [
      {
        file: 'operator/src/backup/run-mark.ts',
        find: 'this.#hasStaged = true;',
        replace: 'this.#hasStaged = true; if (slot >= 0) return stagingKeyOf(slot);',
      },
    ],
    options: { incidents: ['two-tools'] },
    foundBy: ['S19'],
    seedsMean: 2,
  },
  {
    name: 'rewind-brings-tool-keys-back',
    breaks: 'A rewind to a time at which a tool was running brings back the keys of that tool.',
    edits: [
      {
        file: 'operator/src/backup/staging.ts',
        find: 'return TOOL_KEY.test(latin1(bytes.subarray(start, end)));',
        replace: 'return false;',
      },
    ],
    options: { incidents: ['two-tools'] },
    foundBy: ['S19'],
    seedsMean: 2,
  },
  {
    name: 'rewind-ignores-room',
    breaks: 'A rewind of some keys writes until the store is full, and stops halfway.',
    edits: [
      {
        file: 'operator/src/rewind/partial-room.ts',
        find: 'if (short.length === 0) return',
        replace: 'if (short.length >= 0) return',
      },
    ],
    options: { incidents: ['no-room'] },
    foundBy: ['S20'],
    seedsMean: 4,
  },
];

export const OPERATOR: readonly Mutant[] = ROWS.map((row) => ({
  source: 'release 0.7.0',
  ...row,
  options: { ...CALM_STORE, ...row.options },
  seedsMax: 8 * row.seedsMean,
}));
