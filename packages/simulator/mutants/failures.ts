// Mutants of failure detection: who counts, for how long, and when it is over.

import type { Mutant } from './mutant.ts';
import { CUT, CUT_WITH_EMPTY } from './settings.ts';

export const FAILURES: readonly Mutant[] = [
  {
    name: 'empty-primary-counts-itself',
    source: 'S16, valkey#634',
    breaks: 'A primary without slots counts its own word towards fail, and is not in the quorum.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: 'const own = topology.isVoter(topology.self) ? 1 : 0;',
        replace: 'const own = topology.isPrimary(topology.self) ? 1 : 0;',
      },
    ],
    options: CUT_WITH_EMPTY,
    foundBy: ['A15'],
    seedsMean: 1.4,
    seedsMax: 10,
  },
  {
    name: 'reports-of-empty-primaries',
    source: 'S16, valkey#634',
    breaks: 'Reports of primaries without slots count towards fail.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: 'if (!topology.isVoter(reporter)) return;',
        replace: 'if (!topology.isPrimary(reporter)) return;',
      },
      {
        file: 'topology/src/topology.ts',
        find: 'if (!this.isVoter(reporter)) reports.delete(reporter);',
        replace: 'if (!this.isPrimary(reporter)) reports.delete(reporter);',
      },
    ],
    options: CUT_WITH_EMPTY,
    foundBy: ['A15'],
    seedsMean: 1.2,
    seedsMax: 10,
  },
  {
    name: 'half-is-a-majority',
    source: 'safety rule A15: quorum of an even number of voters',
    breaks: 'With four voters, two of them make a node failed: both halves of a cut do.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: '+ own < topology.census.majority) return;',
        replace: '+ own < Math.ceil(topology.census.voters / 2)) return;',
      },
    ],
    options: CUT,
    foundBy: ['A15'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'fail-by-one-voice',
    source: 'specification, "Failure detection"',
    breaks: 'One report is enough to make a node failed.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: '+ own < topology.census.majority) return;',
        replace: '+ own < Math.min(topology.census.majority, 2)) return;',
      },
    ],
    options: CUT,
    foundBy: ['A15'],
    seedsMean: 1,
    seedsMax: 10,
  },
  {
    name: 'reports-never-expire',
    source: 'S14, redis#2285',
    breaks: 'Outdated failure reports still count, so a healthy node is marked as failed.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: 'nodeTimeoutMs * REPORT_VALIDITY_MULTIPLIER',
        replace: 'nodeTimeoutMs * 1e9',
      },
      {
        file: 'failover/src/authority.ts',
        find: 'nodeTimeoutMs * REPORT_VALIDITY_MULTIPLIER',
        replace: 'nodeTimeoutMs * 1e9',
      },
    ],
    script: 'old-reports',
    foundBy: ['A15'],
  },
  {
    name: 'successor-is-not-told',
    source: 'rule N12',
    breaks: 'A node that is cut off from the successor of a failed primary stays down.',
    edits: [
      {
        file: 'gossip/src/slots/unheard-successor.ts',
        find: 'sendUpdate(context, peer, successor);',
        replace: 'if (peer === NO_NODE) sendUpdate(context, peer, successor);',
      },
    ],
    script: 'successor-behind-a-cut',
  },
  {
    name: 'fail-never-cleared',
    source: 'S23, redis#8057',
    breaks: 'A failed primary that is back, and that nobody replaced, stays failed for ever.',
    edits: [
      {
        file: 'gossip/src/failure.ts',
        find: 'if (!isDurable && topology.isVoter(node) && sinceMs <= undoMs) return;',
        replace: 'if (topology.isVoter(node)) return;',
      },
    ],
    options: CUT,
    foundBy: ['L1'],
    seedsMean: 1.2,
    seedsMax: 10,
  },
  {
    name: 'pfail-and-fail',
    source: 'S24, valkey#2012',
    breaks: 'A node that becomes failed stays pfail: both flags are shown.',
    edits: [
      {
        file: 'topology/src/topology.ts',
        find: 'this.setStatus(node, StatusBit.pfail, false);\n    if (this.setStatus(node, StatusBit.fail, true))',
        replace: 'if (this.setStatus(node, StatusBit.fail, true))',
      },
    ],
    options: CUT,
    foundBy: ['A9'],
    seedsMean: 1.2,
    seedsMax: 10,
  },
];
