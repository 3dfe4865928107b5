// What a seed decides in a run with append-only files. Half of the runs have one server, because those are cheap.

import type { Fault } from '../faults/fault.ts';
import type { ActorSetting, SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';
import type { JudgeSettings, Registry } from '../registry.ts';
import { diskFaults, NETWORK_TROUBLES } from './strikes.ts';

const FAULTY_MS = 8000;

/** The judge has its own operator and clients. A single server has no cluster for the invariants to look at. */
export function withDiskRows(registry: Registry, options?: SimulationOptions): Registry {
  const faults = diskFaults(registry.faults, options?.standalone);
  const invariants = options?.standalone ? [] : registry.invariants;
  return { ...registry, faults, invariants, operators: [], workloads: [] };
}

export const forDisk: JudgeSettings = (drawn, given, registry, mayReplicate) => {
  const dice = stream(drawn.seed, 'options/disk judge');
  const either = (chance: number): string => (dice.chance(chance) ? 'yes' : 'no');
  const [shards, isCluster] = [dice.pick([2, 3, 3, 3, 3]), dice.chance(0.5)];
  const replicas = dice.between(1, shards + 1);
  const nodes = given.nodes ?? (isCluster ? shards + replicas : 1);
  const voters = mayReplicate ? Math.min(given.voters ?? shards, nodes) : nodes;
  const standalone = nodes === 1;
  const rows = diskFaults(registry.faults, standalone);
  const faults = rows.filter(({ name }) => {
    // An election needs two primaries that stay up, so a cluster has fewer of the other faults.
    const chance = NETWORK_TROUBLES.includes(name) ? 0.15 : standalone ? 0.5 : 0.4;
    return stream(drawn.seed, `options/disk/${name}`).chance(name === 'outage' ? 0.8 : chance);
  });
  return {
    ...drawn,
    nodes,
    voters,
    standalone,
    start: 'files',
    faultyMs: FAULTY_MS,
    appendfsync: dice.chance(0.1) ? 'no' : dice.pick(['always', 'everysec'] as const),
    cluster: {
      nodeTimeoutMs: dice.pick([1000, 1000, 1000, 2000, 4000]),
      electionStrategy: dice.pick(['redis', 'valkey9'] as const),
      lease: true,
      requireFullCoverage: false,
      allowReplicaMigration: false,
      blacklistTtlS: 60,
    },
    replication: {
      replicas: nodes - voters,
      saveEveryMs: 0,
      shutdownTimeoutMs: 1000,
      machine: {
        disklessSyncDelayMs: 0,
        disklessLoad: dice.chance(0.5),
        pingPeriodMs: dice.pick([1000, 10_000]),
        timeoutMs: 12_000,
      },
    },
    // P3 measures by the clocks of the clients.
    delay: { minMs: dice.between(0, 3), meanMs: dice.fraction() },
    clockRate: { min: 1, max: 1 },
    disk: { minMs: dice.between(0, 3), meanMs: dice.logarithmic(0.5, 30) },
    beyond: [],
    faults: (faults.length > 0 ? faults : [rows[0]]).map((row) => diskFault(drawn.seed, row)),
    operators: { ...drawn.operators, actions: [] },
    workloads: [],
    ...given,
    directives: {
      'cluster-enabled': standalone ? 'no' : 'yes',
      // The books of a single server are in two databases.
      databases: '2',
      'aof-use-rdb-preamble': either(0.6),
      'aof-timestamp-enabled': either(0.3),
      'auto-aof-rewrite-min-size': `${Math.round(dice.logarithmic(5000, 500_000))}`,
      'slotmesh-aof-history-seconds': dice.pick(['0', '0', '1']),
      'slotmesh-writable-delay-ms': '0',
      // With the small one, a restart often needs a full synchronization.
      'repl-backlog-size': dice.chance(0.25) ? '1000' : '10000000',
      ...given.directives,
    },
  };
};

export function diskFault(seed: number, { name, draw }: Fault): ActorSetting {
  const dice = stream(seed, `options/disk fault/${name}`);
  return { name, everyMs: Math.round(dice.logarithmic(1000, 6000)), options: draw(dice) };
}
