// Mutants of a cluster that runs itself: docs/join.md.

import type { ActorSetting, SimulationOptions } from '../src/options.ts';
import type { Mutant } from './mutant.ts';

const RULES = 'operator/src/automation';
const NODE = 'server/src/features/automation';
const source = 'docs/self-managing.md';

const LOST_VOLUMES: ActorSetting = { name: 'lost-volume', everyMs: 1500, options: {} };
const SECOND_CLUSTER: ActorSetting = { name: 'second-cluster', everyMs: 1000, options: {} };

function runs(faults: readonly ActorSetting[], ...actions: string[]): Partial<SimulationOptions> {
  const operators = { actions, everyMs: 1000, stepMs: 1, interruption: 0 };
  return { join: true, nodes: 3, voters: 1, faultyMs: 6000, faults, operators };
}

export const AUTOMATION: readonly Mutant[] = [
  {
    name: 'silence-counts-as-blank',
    source: 'kubeblocks-addons#1253',
    breaks: 'Blank nodes found a cluster although a listed node has not answered.',
    edits: [
      {
        file: `${RULES}/founding.ts`,
        find: 'if (gaps.length > 0) return wait(gaps[0]);',
        replace: "if (!ours.some((one) => one.isListed)) return wait('a listed node');",
      },
    ],
    options: {
      ...runs([{ name: 'split-start', everyMs: 0, options: {} }]),
      ...{ nodes: 6, faultyMs: 12_000 },
    },
    foundBy: ['F1'],
    seedsMean: 4,
    seedsMax: 24,
  },
  {
    name: 'clusters-merge',
    source: 'redis#6174',
    breaks: 'A node accepts the MEET of a cluster with another id.',
    edits: [
      {
        file: 'gossip/src/messages/cluster-id.ts',
        find: 'return entry.node !== clusterId;',
        replace: 'return false;',
      },
    ],
    options: runs([SECOND_CLUSTER]),
    foundBy: ['F2'],
    seedsMean: 1,
    seedsMax: 8,
  },
  {
    name: 'blank-pod-is-ready',
    source,
    breaks: 'A new node passes its probe before it has a shard.',
    edits: [{ file: `${NODE}/automation.ts`, find: 'if (!isIn)', replace: 'if (false)' }],
    options: runs([LOST_VOLUMES]),
    foundBy: ['F3'],
    seedsMean: 2,
    seedsMax: 16,
  },
  {
    name: 'scale-ends-early',
    source: 'cockroach-operator#542',
    breaks: '`scale` lets nodes stop while they have the last copy of their slots.',
    edits: [
      {
        file: `${RULES}/orders.ts`,
        find: 'if (isEven && isStaffed && record.leaving.length === 0) return [];',
        replace: 'if (live.length > 0) return [];',
      },
    ],
    options: { ...runs([], 'scale'), nodes: 4, voters: 4 },
    foundBy: ['F4', 'F6'],
    seedsMean: 2,
    seedsMax: 24,
  },
  {
    name: 'founder-ignores-durable',
    source,
    breaks: 'A cluster that is founded with `--durable` serves without durable writes.',
    edits: [
      {
        file: `${RULES}/founding.ts`,
        find: 'replicas: record.replicas, durable: isDurable',
        replace: 'replicas: record.replicas, durable: false',
      },
    ],
    options: { ...runs([]), faultyMs: 2000 },
    foundBy: ['F5'],
    seedsMean: 1,
    seedsMax: 4,
  },
  {
    name: 'ghosts-stay',
    source: 'redpanda#13132',
    breaks: 'The steward never has a replaced node forgotten.',
    edits: [
      {
        file: `${RULES}/healing.ts`,
        find: 'const { absent, live, isStaffed } = situation;',
        replace:
          'const { live, isStaffed } = situation; const absent = situation.absent.slice(0, 0);',
      },
    ],
    options: runs([LOST_VOLUMES]),
    foundBy: ['F6'],
    seedsMean: 1,
    seedsMax: 8,
  },
];
