// Mutants that drop acknowledged writes in silence.

import type { Edit, Mutant, SearchedMutant } from './mutant.ts';

type Options = SearchedMutant['options'];

/** Forced failovers, while replicas lag. */
const FORCED: Options = {
  nodes: 3,
  voters: 1,
  start: 'files',
  configured: false,
  faultyMs: 6000,
  beyond: [],
  cluster: { nodeTimeoutMs: 1000, lease: true, requireFullCoverage: false, blacklistTtlS: 60 },
  replication: {
    replicas: 2,
    saveEveryMs: 60_000,
    shutdownTimeoutMs: 1000,
    machine: { disklessSyncDelayMs: 0, timeoutMs: 5000, pingPeriodMs: 1000 },
  },
  delay: { minMs: 30, meanMs: 20 },
  faults: [],
  operators: { actions: ['failover-forced'], everyMs: 1500, stepMs: 2, interruption: 0 },
  workloads: [{ name: 'writes', everyMs: 50, options: { slots: 4, groups: 0.4, elements: 0.3 } }],
};

function searched(name: string, breaks: string, edit: Edit, more: Options = {}): Mutant {
  const search = { options: { ...FORCED, ...more }, seedsMean: 1, seedsMax: 10 };
  return { name, source: 'rule W1', breaks, edits: [edit], foundBy: ['W1'], ...search };
}

function scripted(name: string, breaks: string, edit: Edit): Mutant {
  const script = 'writes-that-are-given-up';
  return { name, source: 'rule W1', breaks, edits: [edit], foundBy: ['W1'], script };
}

export const LOST_WRITES: readonly Mutant[] = [
  searched('diverged-is-behind', 'A copy counts as behind as soon as it lacks a write.', {
    file: 'replication/src/copies/position.ts',
    find: "lacksSome ? 'diverged' : 'ahead'",
    replace: "lacksSome ? 'behind' : 'ahead'",
  }),
  searched('fork-at-the-later-end', 'Two copies seem to share all of their last common history.', {
    file: 'replication/src/copies/position.ts',
    find: 'shared.offset < own.offset ? shared : own',
    replace: 'shared.offset < own.offset ? own : shared',
  }),
  searched(
    'saved-transaction-is-discarded',
    'A file of lost writes ends no transaction with EXEC.',
    {
      file: 'server/src/lost-writes/command-file.ts',
      find: "this.#endTransaction('EXEC');",
      replace: "this.#endTransaction('DISCARD');",
    },
  ),
  searched(
    'saved-file-gets-no-name',
    'A node reports its writes as saved, and removes the draft.',
    {
      file: 'server/src/lost-writes/lost-writes.ts',
      find: 'yield* draft.finish(this.#pathOf(name));',
      replace: 'draft.discard();',
    },
  ),
  searched(
    'sync-does-not-wait-for-the-file',
    'A full synchronization overtakes the file of lost writes.',
    {
      file: 'server/src/replication/write-rescue.ts',
      find: 'return outcome;',
      replace: "return 'saved';",
    },
    { disk: { minMs: 100, meanMs: 50 }, directives: { 'repl-diskless-load': 'swapdb' } },
  ),
  scripted('taken-slot-counts-as-migrated', 'The keys of a slot that was taken are just deleted.', {
    file: 'server/src/lost-slots.ts',
    find: 'exports.handedOver.has(slot)',
    replace: 'true',
  }),
  scripted('reset-drops-the-last-copy', 'A replica that is reset does not save its keys.', {
    file: 'server/src/role-changes.ts',
    find: 'keyspace.databases.some(({ size }) => size > 0)',
    replace: 'keyspace.databases.length === 0',
  }),
];
