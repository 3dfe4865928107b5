// Mutants of collections: what replicas are told of their changes, and how snapshots and slots that move get them.

import type { Mutant } from './mutant.ts';
import { COLLECTED, UNCOMPRESSED_MIGRATED } from './settings.ts';

export const COLLECTIONS: readonly Mutant[] = [
  {
    name: 'replicas-choose-members',
    source: 'redis-server sends SREM',
    breaks: 'Replicas get SPOP as the client sent it, and remove other members.',
    edits: [
      {
        file: 'commands/src/types/sets/random-members.ts',
        find: "const removal = context.isPropagated ? context.propagateAs('SREM').argument(args, 1) : null;",
        replace: 'const removal = null;',
      },
    ],
    options: COLLECTED,
    foundBy: ['A12', 'Q5'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'shared-blocks-changed',
    source: 'copy-on-write',
    breaks:
      'A change of a collection also changes its copies, and snapshots that are being written.',
    edits: [
      {
        file: 'collections/src/blocks.ts',
        find: 'if (words[at] === 1) return ref;',
        replace: 'return ref;',
      },
    ],
    // This bug corrupts memory, and in many runs a walk of a collection then never ends. With this delay the first seed finds it before.
    options: { ...COLLECTED, delay: { minMs: 1, meanMs: 9 } },
    foundBy: ['C6', 'A12', 'Q5', 'assert: may have changed data by half'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'snapshot-reads-late',
    source: 'copy-on-write',
    breaks:
      'A large collection is written to a snapshot without its changes being kept away from it.',
    edits: [
      {
        file: 'commands/src/dataset/kept-entries.ts',
        find: 'if (kind !== ValueKind.string) shareTrees(this.#blocks, valueBytes, valueStart);',
        replace: '',
      },
      {
        file: 'commands/src/dataset/kept-entries.ts',
        find: 'if (kind !== ValueKind.string) releaseTrees(this.#blocks, valueBytes, 0);',
        replace: '',
      },
    ],
    script: 'list-changes-during-a-snapshot',
    foundBy: ['A12'],
  },
  {
    name: 'large-collections-stay',
    source: 'rule M2',
    breaks: 'A slot that moves leaves its large collections behind.',
    edits: [
      {
        file: 'commands/src/migration/slot-reader.ts',
        find: 'batch.addCollection(keyBytes, keyStart, keyEnd, payload, expireAtMs);',
        replace:
          'if (payload.length < 1000) batch.addCollection(keyBytes, keyStart, keyEnd, payload, expireAtMs);',
      },
    ],
    options: UNCOMPRESSED_MIGRATED,
    foundBy: ['C3'],
    seedsMean: 2.5,
    seedsMax: 40,
  },
];
