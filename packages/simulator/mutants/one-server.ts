// Mutants of the proxy's promise to be one server, and mutants just outside its exemptions: docs/recommended.md.

import type { Mutant, SearchedMutant } from './mutant.ts';
import { CALM_STORE } from './recommended.ts';

const ROWS: readonly Omit<SearchedMutant, 'source' | 'seedsMax'>[] = [
  {
    name: 'proxy-gives-up-early',
    breaks: 'A command waits for a quarter of `retry-seconds`.',
    edits: [
      {
        file: 'proxy-core/src/nodes/cluster.ts',
        find: 'patienceMs: retrySeconds * 1000,',
        replace: 'patienceMs: retrySeconds * 250,',
      },
    ],
    options: { incidents: ['power-failure'], workMs: 10_000 },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'cache-failover-leaves-doubt',
    breaks: 'The proxy ignores the receipts of a cache that has kept its data.',
    edits: [
      {
        file: 'proxy-core/src/nodes/receipt-rule.ts',
        find: 'if (receipts === null) return outcomes;',
        replace: 'if (receipts === null || sent.length > 0) return outcomes;',
      },
    ],
    options: { cache: true, incidents: ['crash', 'crash'] },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'first-cluster-counts-as-foreign',
    breaks: 'A new proxy takes its first cluster for another one, for 30 seconds.',
    edits: [
      {
        file: 'proxy-core/src/nodes/cluster-identity.ts',
        find: 'if (!answer.isForeign) return answer;',
        replace: 'if (!answer.isForeign && this.#nowMs > 30_000) return answer;',
      },
    ],
    options: { faultyMs: 2000 },
    foundBy: ['S8'],
    seedsMean: 6,
  },
  {
    name: 'one-silent-primary-is-blamed',
    breaks: 'A script fails after one silent primary.',
    edits: [
      {
        file: 'router/src/redirections/hazard.ts',
        find: "(hazard === 'crash' ? lossCount : stallCount) > 1",
        replace: "(hazard === 'crash' ? lossCount : stallCount) > 0",
      },
    ],
    options: { faultyMs: 12_000, faults: [{ name: 'paused-primary', everyMs: 3000, options: {} }] },
    foundBy: ['S8'],
    seedsMean: 2,
  },
  {
    name: 'proxy-leaves-its-worker',
    breaks: 'The proxy disconnects a blocked client that waits for its reply.',
    edits: [
      {
        file: 'proxy-core/src/clients/blocked-commands.ts',
        find: 'reply = yield* caller.sendBatch(batch);',
        replace: 'yield* caller.sendBatch(batch);',
      },
    ],
    options: { faultyMs: 4000 },
    foundBy: ['S8'],
    seedsMean: 1,
  },
  {
    name: 'cache-evicts-without-need',
    breaks: 'The preset `cache` evicts keys although it has room.',
    edits: [
      {
        file: 'commands/src/engine/dataset.ts',
        find: 'keyspace.ensureRoom(ports.clock.wallMs());',
        replace: `const limit = keyspace.memoryLimit;
          keyspace.memoryLimit = { ...limit, maxMemoryBytes: 1 };
          keyspace.ensureRoom(ports.clock.wallMs());
          keyspace.memoryLimit = limit;`,
      },
    ],
    options: { cache: true, faultyMs: 10_000 },
    foundBy: ['S9', 'N16'],
    seedsMean: 1,
  },
  {
    name: 'failover-is-a-gap',
    breaks:
      'A subscriber is disconnected at each failover, although the successor has its messages.',
    edits: [
      {
        file: 'commands/src/services/messages/numbered-messages.ts',
        find: 'if (index < 0 || from.number > end',
        replace: 'if (index < terms.length - 1 || from.number > end',
      },
    ],
    options: { incidents: ['crash'] },
    foundBy: ['S10'],
    seedsMean: 2,
  },
];

export const ONE_SERVER: readonly Mutant[] = ROWS.map((row) => ({
  ...row,
  source: 'docs/proxy.md',
  options: { ...CALM_STORE, ...row.options },
  seedsMax: 8 * row.seedsMean,
}));
