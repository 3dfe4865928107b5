// Mutants of the cluster tool: docs/tool.md. Each takes out one of its refusals.

import type { SimulationOptions } from '../src/options.ts';
import type { Mutant } from './mutant.ts';

const OPERATOR = 'operator/src';
const source = 'docs/cluster-tool.md, what the tool refuses';

/** One shard of three nodes, and an operator who runs the tool all the time. */
const RUNS: Partial<SimulationOptions> = {
  ...{ judge: 'durable', nodes: 3, voters: 1, beyond: [] },
  faults: [{ name: 'member-crash', everyMs: 4000, options: {} }],
  operators: { actions: ['tool'], everyMs: 100, stepMs: 1, interruption: 0 },
};

export const TOOL: readonly Mutant[] = [
  {
    name: 'tool-removes-needed-node',
    source,
    breaks: 'remove-node resets a node that a shard needs as a keeper or as a replica.',
    edits: [
      {
        file: `${OPERATOR}/admin/service-guards.ts`,
        find: 'if (!isRunning(node, all)) return null;',
        replace: 'return null;',
      },
    ],
    options: RUNS,
    foundBy: ['N13'],
    seedsMean: 8,
    seedsMax: 64,
  },
  {
    name: 'tool-founds-second-cluster',
    source,
    breaks: 'recover and fix give all slots to a node that knows no cluster.',
    edits: [
      {
        file: `${OPERATOR}/admin/no-cluster.ts`,
        find: 'return refuse(',
        replace: 'return String(',
      },
    ],
    options: RUNS,
    foundBy: ['N14'],
    seedsMean: 8,
    seedsMax: 64,
  },
];
