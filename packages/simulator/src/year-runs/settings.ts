// What a seed decides in a year. The nodes run with their preset, and with none of the directives that other runs draw.

import { joinFault, withJoinRows } from '../join-runs/settings.ts';
import type { SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';
import type { Registry } from '../registry.ts';

/** These limits are scaled down like the traffic, so that a node reaches them within days. */
export const REWRITE_BYTES_MIN: number = 16 * 1024;
const BACKLOG_BYTES = 16 * 1024;
export const CACHE_BYTES: number = 4 * 1024 * 1024;

/** The calendar has all other faults. */
export function withYearRows(registry: Registry): Registry {
  const tables = withJoinRows(registry);
  return { ...tables, faults: tables.faults.filter(({ name }) => name === 'dns'), operators: [] };
}

/** Changes the options that a seed has drawn. */
export function forYear(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  registry: Registry,
): SimulationOptions {
  const { seed } = drawn;
  const { year = 'store', voters = 1 } = given;
  const dice = stream(seed, 'options/year');
  const meanMs = dice.logarithmic(0.3, 4);
  const singleShard = voters === 1 && seed % 2 === 1;
  return {
    ...drawn,
    ...{ nodes: 3 * voters, voters, singleShard, durable: true, configured: false },
    ...{ faultyMs: 0, beyond: [], workloads: [] },
    // Only for the report: the nodes take it from the preset.
    cluster: { ...drawn.cluster, nodeTimeoutMs: 3000 },
    // Up to a second a day.
    clockRate: { min: 1 - 1e-5, max: 1 + 1e-5 },
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    disk: { minMs: drawn.disk.minMs, meanMs: Math.min(drawn.disk.meanMs, 5) },
    faults: withYearRows(registry)
      .faults.filter(() => dice.chance(0.3))
      .map((row) => joinFault(seed, row)),
    operators: { ...drawn.operators, actions: [] },
    ...given,
    directives: {
      'slotmesh-preset': year,
      'slotmesh-memory-limit': '512mb',
      'auto-aof-rewrite-min-size': `${REWRITE_BYTES_MIN}`,
      'repl-backlog-size': `${BACKLOG_BYTES}`,
      ...(year === 'cache' && { maxmemory: `${CACHE_BYTES}` }),
      ...(!singleShard && { 'slotmesh-shards': `${voters}`, 'slotmesh-single-shard': 'no' }),
      ...given.directives,
    },
  };
}
