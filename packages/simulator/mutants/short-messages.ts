// Mutants of short frames, digests, turns and warnings.

import type { Mutant } from './mutant.ts';
import { CUT, type Options, operated, WRITTEN } from './settings.ts';

/** Nodes meet, and nothing goes wrong. */
const MEETING: Options = { ...CUT, start: 'meet', faults: [], faultyMs: 1000 };

/** A long node timeout and a quick network, so that the age of a lease depends on the PINGs alone. */
const CALM: Options = {
  ...MEETING,
  start: 'files',
  nodes: 16,
  voters: 16,
  cluster: { nodeTimeoutMs: 15_000, lease: true, requireFullCoverage: false, blacklistTtlS: 5 },
  delay: { minMs: 1, meanMs: 1 },
  disk: { minMs: 1, meanMs: 1 },
};

export const SHORT_MESSAGES: readonly Mutant[] = [
  {
    name: 'question-is-answer',
    source: 'rule A10: only answers extend the lease',
    breaks: "A voter's PING extends the lease as its answer does.",
    edits: [
      {
        file: 'gossip/src/links/turns.ts',
        find: 'topology.setPongReceived(node, nowMs);',
        replace: 'topology.setPongReceived(node, nowMs); topology.setPingAnswered(node, nowMs);',
      },
    ],
    options: WRITTEN,
    foundBy: ['A10', 'A11', 'B3'],
    seedsMean: 1,
    seedsMax: 20,
  },
  {
    name: 'short-frame-keeps-old-epoch',
    source: 'rule L1',
    breaks: 'A short frame leaves out a new config epoch if the role is the same.',
    edits: [
      {
        file: 'cluster-bus/src/short/short-encoder.ts',
        find: 'if (a.configEpoch !== b.configEpoch || a.replicaOf !== b.replicaOf)',
        replace: 'if (a.replicaOf !== b.replicaOf)',
      },
    ],
    options: { ...operated(1000, 'bumpepoch'), faults: [], codec: true },
    foundBy: ['L1'],
    seedsMean: 1,
    seedsMax: 20,
  },
  {
    name: 'digest-without-members',
    source: 'rule L6',
    breaks: 'Nodes agree although they know different members, so they never gossip about them.',
    edits: [
      {
        file: 'gossip/src/state/view-digest.ts',
        find: 'idHashes[node] ||= hashOf(topology.idOf(node));',
        replace: '',
      },
    ],
    options: MEETING,
    foundBy: ['L6'],
    seedsMean: 1,
    seedsMax: 20,
  },
  {
    name: 'digest-of-rows',
    source: 'rule B2',
    breaks: 'The digest depends on the order of the table, so equal tables do not agree.',
    edits: [
      {
        file: 'gossip/src/state/view-digest.ts',
        find: 'idHashes[node] ||= hashOf(topology.idOf(node));',
        replace: 'idHashes[node] ||= hashOf(topology.idOf(node), node);',
      },
    ],
    options: MEETING,
    foundBy: ['B2'],
    seedsMean: 1,
    seedsMax: 20,
  },
  {
    name: 'warning-is-report',
    source: 'rule A15: a report follows a whole node timeout',
    breaks: 'A warning of a late answer counts as a failure report.',
    edits: [
      {
        file: 'gossip/src/links/warnings.ts',
        find: 'context.warned.set(node, topology.pingSentMs(node));',
        replace:
          'context.warned.set(node, topology.pingSentMs(node)); for (const voter of topology.nodes()) topology.addFailureReport(node, voter, context.nowMs);',
      },
    ],
    options: CUT,
    foundBy: ['A15'],
    seedsMean: 1,
    seedsMax: 20,
  },
  {
    name: 'turns-without-lease',
    source: 'rule B3',
    breaks: 'A primary that takes turns pings the voters no more often than other members.',
    edits: [
      {
        file: 'gossip/src/links/turns.ts',
        find: 'if (!isForLease && !mayVoteSoon) return isSilent;',
        replace: 'if (context) return isSilent;',
      },
    ],
    options: CALM,
    foundBy: ['B3'],
    seedsMean: 1,
    seedsMax: 10,
  },
];
