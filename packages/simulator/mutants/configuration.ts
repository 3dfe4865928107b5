// Mutants that show only with other settings than the defaults: docs/configuration.md.

import { seenByClients } from './clients.ts';
import type { Mutant } from './mutant.ts';

const PREFIX_LIMITS = 'proxy-core/src/cross-slot/prefix-limits.ts';

export const CONFIGURATION: readonly Mutant[] = [
  seenByClients({
    name: 'file-read-by-renamed-names',
    breaks: 'A node with rename-command refuses the true names in its own append-only file.',
    edits: [
      {
        file: 'commands/src/engine/replay.ts',
        find: 'batch, this.#server.names.forStreams',
        replace: 'batch, this.#server.table',
      },
    ],
    foundBy: ['Q9'],
    seedsMean: 12,
  }),
  seenByClients({
    name: 'rewrite-forgets-users',
    breaks: 'CONFIG REWRITE adds no line for a new user.',
    edits: [
      {
        file: 'server/src/config/rewrite.ts',
        find: "rewriter.put('user', line, true)",
        replace: "rewriter.put('user', line, false)",
      },
    ],
    foundBy: ['Q9'],
    seedsMean: 1,
  }),
  seenByClients({
    name: 'rights-of-database-zero',
    breaks: 'In an emulated database, a user has its rights of database 0.',
    edits: [
      {
        file: 'proxy-core/src/clients/identity.ts',
        find: 'database: this.#client.database,',
        replace: 'database: this.database,',
      },
    ],
    foundBy: ['C20'],
    seedsMean: 6,
  }),
  seenByClients({
    name: 'stored-name-reaches-database',
    breaks: 'A client of database 0 reaches a key of an emulated database by its stored name.',
    edits: [{ file: PREFIX_LIMITS, find: '?? problemOfKeys(database, args, finder)', replace: '' }],
    foundBy: ['C20'],
    seedsMean: 2,
  }),
  seenByClients({
    name: 'move-leaves-emulation',
    breaks: 'MOVE takes a key to a database of the node, which no client of the proxy sees.',
    edits: [
      {
        file: PREFIX_LIMITS,
        find: "return 'MOVE cannot reach another database';",
        replace: 'return null;',
      },
    ],
    foundBy: ['C20'],
    seedsMean: 4,
  }),
  seenByClients({
    name: 'script-leaves-database',
    breaks: 'FLUSHDB in a script deletes the keys of all emulated databases.',
    edits: [
      {
        file: 'proxy-core/src/clients/command-runner.ts',
        find: 'isLoggedIn ? scriptCommandOf(args) : null',
        replace: 'null',
      },
    ],
    foundBy: ['C20'],
    seedsMean: 2,
  }),
  {
    name: 'final-save-is-skipped',
    source: 'rule Q9',
    breaks: 'A primary shuts down without saving its keys.',
    edits: [
      {
        file: 'server/src/shutdown.ts',
        find: '!this.saves(request) || persistence.isLoading',
        replace: "replication.role !== 'replica' || !this.saves(request) || persistence.isLoading",
      },
    ],
    options: { judge: 'durable', configured: true, faults: [], faultyMs: 500 },
    foundBy: ['Q9'],
    seedsMean: 3,
    seedsMax: 15,
  },
];
