// What a seed decides in a run with imports. The options describe the cluster that imports; `Source` draws its own shape.

import { drawActor } from '../driver.ts';
import type { Fault } from '../faults/fault.ts';
import type { SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';
import type { Registry } from '../registry.ts';
import { importFaults } from './faults.ts';

/** Nodes and shards. */
// biome-ignore format: small ones are cheap
const SIZES = [[1, 1], [1, 1], [2, 1], [2, 1], [3, 1], [3, 1], [3, 1], [3, 1], [2, 2], [2, 2], [3, 3], [4, 2], [6, 3]] as const;
/** The share of the runs that have a fault. */
const SHARE = 0.17;
const OTHER_SHARES: Readonly<Record<string, number>> = {
  ...{
    ambush: 0.7,
    'go-back': 0.3,
    mapping: 0.3,
    'memory-limit': 0.08,
    'no-config': 0.07,
    file: 0.1,
  },
};

/** The general invariants know one cluster, and only their own clients. */
export function withImportRows({ faults, createWorld }: Registry): Registry {
  return {
    faults: importFaults(faults),
    operators: [],
    workloads: [],
    invariants: [],
    createWorld,
  };
}

/** Changes the options that a seed has drawn. */
export function forImport(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  registry: Registry,
): SimulationOptions {
  const { seed } = drawn;
  const dice = stream(seed, 'options/import');
  const size = dice.pick(SIZES);
  const nodes = given.nodes ?? size[0];
  const voters = Math.min(given.voters ?? size[1], nodes);
  const durable = given.durable ?? (dice.chance(0.6) && nodes >= Math.max(3, 2 * voters));
  const isDrawn = ({ name }: Fault): boolean =>
    stream(seed, `options/import has/${name}`).chance(OTHER_SHARES[name] ?? SHARE);
  const meanMs = dice.logarithmic(0.3, 4);
  return {
    ...drawn,
    ...{ nodes, voters, durable, configured: false, databases: 2, beyond: [], workloads: [] },
    ...((dice.chance(0.6) || durable) && {
      appendfsync: durable ? 'always' : dice.pick(['always', 'everysec'] as const),
    }),
    faultyMs: dice.between(800, voters === 1 ? 3500 : 2500),
    cluster: {
      ...{ nodeTimeoutMs: dice.between(1000, 1500), lease: true, blacklistTtlS: 60 },
      ...{ replicaValidityFactor: 0, manualFailoverTimeoutMs: 2000, allowReplicaMigration: false },
      requireFullCoverage: drawn.cluster.requireFullCoverage,
    },
    replication: {
      ...{ replicas: nodes - voters, saveEveryMs: dice.pick([0, 1000]), shutdownTimeoutMs: 1000 },
      machine: {
        ...{ disklessSync: dice.chance(0.7), disklessSyncDelayMs: 0 },
        ...{ backlogBytes: dice.pick([16_384, 65_536]), timeoutMs: 4000, pingPeriodMs: 1000 },
      },
    },
    // The rules compare expiry times with one clock.
    clockRate: { min: 1, max: 1 },
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    disk: { minMs: Math.min(drawn.disk.minMs, 2), meanMs: Math.min(drawn.disk.meanMs, 3) },
    faults: importFaults(registry.faults)
      .filter(isDrawn)
      .map((row) => drawActor(seed, 'fault', row)),
    operators: { ...drawn.operators, actions: [] },
    ...given,
    directives: { databases: '2', 'slotmesh-writable-delay-ms': '0', ...given.directives },
  };
}
