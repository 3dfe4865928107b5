// What a seed decides in a run with `--join`. The faults begin before the cluster exists.

import { DURABLE_INVARIANTS } from '../durable-writes/invariants.ts';
import type { Fault } from '../faults/fault.ts';
import type { ActorSetting, SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';
import type { Registry } from '../registry.ts';
import { POD_FAULTS } from './faults.ts';
import { JOIN_OPERATORS } from './operators.ts';

/** Nodes and shards. A node that is left over is a spare one. */
// biome-ignore format: small ones are cheap
const SIZES = [[3, 1], [3, 1], [3, 1], [3, 1], [4, 1], [6, 1], [4, 2], [4, 2], [5, 2], [3, 3], [6, 3], [6, 3], [7, 3]] as const;
/** None of them destroys files. */
const GENERAL_FAULTS = [
  'partition',
  'crash',
  'pause',
  'clog',
  'reset',
  'half-open',
  'replication-cut',
];
/** The others need to be told what operators do, and here the nodes do it. */
const GENERAL_INVARIANTS = ['A8', 'A9'];

export function withJoinRows({ faults, operators, invariants, createWorld }: Registry): Registry {
  return {
    faults: [...faults.filter(({ name }) => GENERAL_FAULTS.includes(name)), ...POD_FAULTS],
    operators: [...operators.filter(({ name }) => name === 'shutdown'), ...JOIN_OPERATORS],
    workloads: [],
    invariants: [
      ...invariants.filter(({ id }) => GENERAL_INVARIANTS.includes(id)),
      ...DURABLE_INVARIANTS,
    ],
    createWorld: (parts) => createWorld({ ...parts, keepsLeases: false }),
  };
}

/** The steward waits while nodes are missing, so faults must leave it time. */
export function joinFault(seed: number, row: Fault): ActorSetting {
  const dice = stream(seed, `options/join fault/${row.name}`);
  const range = POD_FAULTS.includes(row) ? row.everyMs : { min: 2000, max: 12_000 };
  const everyMs = range === null ? 0 : Math.round(dice.logarithmic(range.min, range.max));
  return { name: row.name, everyMs, options: row.draw(dice) };
}

/** Changes the options that a seed has drawn. */
export function forJoin(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  registry: Registry,
): SimulationOptions {
  const { seed, replication } = drawn;
  const { faults, operators } = withJoinRows(registry);
  const dice = stream(seed, 'options/join');
  // Without durable writes, fewer than three shards cannot replace a primary.
  const size = dice.pick(SIZES.filter(([, shards]) => given.durable !== false || shards >= 3));
  const nodes = given.nodes ?? size[0];
  const voters = Math.min(given.voters ?? size[1], nodes);
  const isCommon = (row: Fault): boolean => POD_FAULTS.includes(row) || row.name === 'partition';
  const chosen = faults.filter((row) => dice.chance(isCommon(row) ? 0.5 : 0.2));
  const meanMs = dice.logarithmic(0.3, 8);
  return {
    ...drawn,
    ...{ nodes, voters, configured: false, appendfsync: 'always', beyond: [], workloads: [] },
    durable: (dice.chance(0.5) || voters < 3) && nodes >= 3,
    ...(dice.chance(0.4) && { machines: 3 }),
    faultyMs: dice.between(6000, 16_000),
    cluster: {
      ...drawn.cluster,
      nodeTimeoutMs: dice.between(1000, 1500),
      // With a limit, a replica that was cut off for long would need `recover`.
      replicaValidityFactor: 0,
      blacklistTtlS: dice.pick([2, 60]),
      manualFailoverTimeoutMs: 2000,
    },
    replication: {
      ...replication,
      ...{ replicas: nodes - voters, saveEveryMs: 0, shutdownTimeoutMs: 1000 },
      machine: {
        disklessSyncDelayMs: dice.pick([0, 0, 1000]),
        timeoutMs: 4000,
        pingPeriodMs: 1000,
      },
    },
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    disk: { minMs: drawn.disk.minMs, meanMs: Math.min(drawn.disk.meanMs, 5) },
    faults: chosen.map((row) => joinFault(seed, row)),
    operators: {
      actions: operators.map(({ name }) => name).filter(() => dice.chance(0.5)),
      everyMs: Math.round(dice.logarithmic(1500, 5000)),
      stepMs: 1,
      interruption: 0,
    },
    ...given,
    directives: {
      'slotmesh-join-patience': `${dice.between(2, 6)}`,
      'slotmesh-writable-delay-ms': '0',
      ...given.directives,
    },
  };
}
