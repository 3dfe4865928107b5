// Writes docs/lost-writes.md: how many acknowledged writes are lost, by cause, with and without the write lease and the stall
// guard.

import type { ClusterOptions } from '@slotmesh/cluster-core';
import { getOrAdd } from '../collections.ts';
import type { SimulationOptions } from '../options.ts';
import { optionsWith } from '../settings.ts';
import type { RunResult } from '../simulation.ts';
import { COMMAND } from './arguments.ts';
import { type Context, SEEDS_DEFAULT } from './jobs.ts';
import { openOutput } from './output.ts';
import { runPool, tasksOf, threadsFor } from './pool.ts';
import { countsText, Totals } from './totals.ts';

const CUTS = ['isolate', 'halves', 'bridge', 'oneWay'];

/** Three primaries with a replica each are cut off, paused and killed while clients write to all of them. */
export const LOSSY: Partial<SimulationOptions> = {
  nodes: 6,
  voters: 3,
  start: 'files',
  faultyMs: 60_000,
  codec: false,
  cluster: { nodeTimeoutMs: 2000, lease: true, requireFullCoverage: false, blacklistTtlS: 60 },
  replication: {
    ...{ replicas: 3, saveEveryMs: 1000, shutdownTimeoutMs: 10_000 },
    machine: { backlogBytes: 1_048_576, disklessSyncDelayMs: 0, pingPeriodMs: 1000 },
  },
  delay: { minMs: 1, meanMs: 2 },
  clockRate: { min: 0.999, max: 1.001 },
  disk: { minMs: 2, meanMs: 3 },
  beyond: [],
  faults: [
    { name: 'partition', everyMs: 8000, options: { modes: CUTS, timeoutsMax: 4 } },
    { name: 'replication-cut', everyMs: 15_000, options: { modes: ['pair'], timeoutsMax: 2 } },
    { name: 'pause', everyMs: 5000, options: { nodesMax: 1, timeoutsMax: 5 } },
    { name: 'stall', everyMs: 0, options: { nodesMax: 3, everyMs: 4000, timeoutsMax: 1 } },
    { name: 'crash', everyMs: 15_000, options: { powerLoss: 0.5, nodesMax: 1, timeoutsMax: 3 } },
  ],
  operators: { actions: [], everyMs: 1000, stepMs: 100, interruption: 0 },
  workloads: [{ name: 'writes', everyMs: 20, options: { slots: 16 } }],
};

/** One way to run the seeds. */
type Variant = Pick<ClusterOptions, 'lease' | 'stallGuard'>;

export const VARIANTS: readonly Variant[] = [true, false].flatMap((lease) => {
  return [true, false].map((stallGuard) => ({ lease, stallGuard }));
});

/** The results of all seeds of a variant. */
interface Results {
  readonly variant: Variant;
  readonly results: RunResult[];
}

/** Returns whether there was no failure, which is always so: failures are a part of the page. */
export async function runLostWrites(
  { output, given, base }: Context,
  file: string,
): Promise<boolean> {
  const { settings, from = 1, seeds = SEEDS_DEFAULT } = given;
  const all = VARIANTS.map((variant): Results => ({ variant, results: [] }));
  const kinds = VARIANTS.map((variant) => {
    const cluster = { ...LOSSY.cluster, ...variant } as SimulationOptions['cluster'];
    return { settings, base: { ...LOSSY, ...base, cluster } };
  });
  optionsWith(from, settings, kinds[0]);
  const write = openOutput(file);
  let done = 0;
  const tasks = VARIANTS.length * seeds;
  await runPool({
    jobs: threadsFor(tasks, given.jobs),
    tasks: tasksOf(kinds, { from, seeds }),
    done: (result) => {
      all[done++ % VARIANTS.length].results.push(result);
      output.progress(() => `${done} of ${tasks} runs`);
      return true;
    },
  });
  write(lostWritesPage(all, { from, seeds }));
  output.print(...tableOf(all));
  return true;
}

const HEAD = `# Lost writes

What the write lease and the stall guard prevent: the same seeds in four variants, with and without each of them. Three
primaries with a replica each are cut off, paused and killed, while clients write to every node that they can reach. At the end
of a run, every acknowledged write that is missing has a cause:

- \`async\`: the write had not reached the replica that was elected. Only WAIT can tell a client.
- \`minority\`: the primary that acknowledged the write could not reach a majority any more, or had been replaced already.
- \`durability\`: a process ended before the write was on its disk, and started again before a replica was elected.

"Overlap": two nodes both acknowledged writes to one slot for some time. The column has the number of such runs, the sum of their
longest overlaps, and the longest of all. With the lease and the stall guard, an overlap is a failure (C5).

The stall guard is a part of the lease: replies from before a stall do not keep the lease. Without the lease it has no effect.

Lost writes are known only at the end of a run, so runs that break an invariant are in the last column only, with their seeds.
`;

export function lostWritesPage(
  all: readonly Results[],
  { from, seeds }: { readonly from: number; readonly seeds: number },
): string {
  const command = `${COMMAND} --lost-writes FILE --seeds ${seeds}${from === 1 ? '' : ` --from ${from}`}`;
  const last = `Seeds ${from} to ${from + seeds - 1}. To write this page again: \`${command}\`.`;
  return `${HEAD}\n${tableOf(all).join('\n')}\n\n${last}\n`;
}

function tableOf(all: readonly Results[]): string[] {
  const head = ['lease', 'stall guard', 'acknowledged', 'lost', 'by cause', 'overlap', 'failed'];
  const onOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
  const inS = (ms: number): string => (ms / 1000).toFixed(1);
  const sumOf = (numbers: Iterable<number>): number => [...numbers].reduce((a, b) => a + b, 0);
  const rows = all.map(({ variant, results }) => {
    const totals = new Totals();
    const failed = new Map<string, number[]>();
    for (const result of results) {
      const { failure, options } = result;
      if (failure === null) totals.add(result);
      else getOrAdd(failed, failure.invariant, () => []).push(options.seed);
    }
    const lost = sumOf(totals.lostWrites.values());
    const failures = [...failed].sort(([a], [b]) => (a < b ? -1 : 1));
    const overlapsMs = results.flatMap(({ failure, writeOverlapMs }) => {
      return failure === null && writeOverlapMs > 0 ? [writeOverlapMs] : [];
    });
    const overlaps = `${inS(sumOf(overlapsMs))} s, max ${inS(Math.max(...overlapsMs))} s`;
    return [
      ...[onOff(variant.lease), onOff(variant.stallGuard)],
      ...[totals.acknowledgedWrites.toLocaleString('en-US'), lost.toLocaleString('en-US')],
      countsText(totals.lostWrites),
      overlapsMs.length === 0 ? 'none' : `${overlapsMs.length} runs, ${overlaps}`,
      failures.map(([id, seeds]) => `${id} ${seeds.length} (${seeds.join(', ')})`).join('; ') ||
        'none',
    ];
  });
  const lines = [head, ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  lines.splice(1, 0, `|${'---|'.repeat(head.length)}`);
  return lines;
}
