// What a seed decides in a run with durable writes. Such runs are short, and most of their faults aim at one shard.

import { CLONES } from '../faults/clones.ts';
import type { Fault } from '../faults/fault.ts';
import { VOLUME } from '../faults/volumes.ts';
import { LASTING_FAULTS, mayPrecede } from '../lasting/faults.ts';
import type { ActorSetting, SimulationOptions } from '../options.ts';
import { type Dice, stream } from '../random.ts';
import type { Registry } from '../registry.ts';
import { SECRET_FAULT_NAMES } from '../world/directives.ts';
import { CACHE_FAULTS, cacheDirectives } from './cache.ts';
import { DURABLE_FAULTS, MOVE_AMBUSH } from './faults.ts';
import { HARDWARE_FAULTS } from './hardware.ts';
import { DURABLE_INVARIANTS } from './invariants.ts';
import { LEASE_RACES, LEASE_SPREAD_MAX, READ_LEASE } from './lease-race.ts';
import { MOVE_SLOTS } from './moves.ts';
import { DURABLE_OPERATORS } from './operators.ts';
import { REFUSALS } from './refusals.ts';
import { TOOL } from './tool.ts';

/** The faults last for this many node timeouts. */
const FAULTY_TIMEOUTS = 5;
const NODE_TIMEOUT_MS = 2000;
/**
 * Voters and replicas. With fewer replicas than voters, all belong to the first shard, and only that shard has durable writes. Most runs
 * are of that kind, because the cost of a run grows with the square of its nodes.
 */
// biome-ignore format: one kind a line
const SHAPES = [
  [3, 0], [3, 1], [3, 1], [3, 1], [3, 2], [3, 2], [3, 2], [3, 2], [3, 2],
  [1, 2], [1, 2], [1, 2], [1, 2], [1, 3], [2, 1], [2, 2], [2, 3], [2, 4],
  [3, 3], [3, 3], [3, 4], [3, 6],
] as const;
/** Of the runs in which several shards have the mode. */
const MOVES_CHANCE = 0.7;
/** Of the runs in which the first shard has a replica. */
const LASTING_CHANCE = 0.4;
/** Of the runs without lasting faults. */
const TOOL_CHANCE = 0.25;
/** They leave the cluster's shape and the mode as they are, so they may precede lasting faults. */
const MILD_ACTIONS = ['failover', 'shutdown', 'upkeep'];
const ACTIONS = [
  'failover',
  'failover-forced',
  'shutdown',
  ...DURABLE_OPERATORS.map(({ name }) => name),
];

/** The tables with the faults, actions and invariants of the mode. */
export function withDurableRows(registry: Registry): Registry {
  return {
    ...registry,
    faults: [
      ...registry.faults,
      ...DURABLE_FAULTS,
      ...REFUSALS,
      ...HARDWARE_FAULTS,
      MOVE_AMBUSH,
      ...LEASE_RACES,
      VOLUME,
      CLONES,
      ...LASTING_FAULTS,
      ...CACHE_FAULTS,
    ],
    operators: [...registry.operators, ...DURABLE_OPERATORS, MOVE_SLOTS, TOOL],
    invariants: [...registry.invariants, ...DURABLE_INVARIANTS],
  };
}

/** Any fault strikes a few times in a run. */
export function durableFault(seed: number, { name, everyMs, draw }: Fault): ActorSetting {
  const dice = stream(seed, `options/durable fault/${name}`);
  const meanMs = everyMs === null ? 0 : dice.logarithmic(everyMs.min, Math.min(everyMs.max, 6000));
  return { name, everyMs: Math.round(Math.min(meanMs, 6000)), options: draw(dice) };
}

/** Changes the options that a seed has drawn. */
export function forDurable(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  { faults, operators }: Registry,
): SimulationOptions {
  const { seed, replication } = drawn;
  const draw = (name: string): Dice => stream(seed, `options/durable/${name}`);
  const some = <T>(name: string, rows: readonly T[], min: number, max: number): T[] => {
    const dice = draw(name);
    return dice.sample(rows, dice.between(min, max));
  };
  const dice = draw('cluster');
  const shape = dice.pick(given.singleShard ? SHAPES.filter(([one]) => one === 1) : SHAPES);
  const nodes = given.nodes ?? shape[0] + shape[1];
  const voters = Math.min(given.voters ?? shape[0], nodes);
  const mayBeSingle = voters === 1 && (given.configured ?? drawn.configured) === true;
  const singleShard = given.singleShard ?? (mayBeSingle && draw('single shard').chance(0.5));
  // Forged messages of members, and disks that go back in time, are outside the promise.
  const general = faults.filter(({ name, breaks = 'tcp' }) => {
    return breaks === 'tcp' && (given.secret === true || !SECRET_FAULT_NAMES.includes(name));
  });
  const moves = draw('moves');
  const lasting = draw('lasting');
  const isLasting =
    !given.cache && given.faults === undefined && nodes > voters && lasting.chance(LASTING_CHANCE);
  const hasMoves = !isLasting && voters > 1 && nodes >= 2 * voters && moves.chance(MOVES_CHANCE);
  const hasLease = given.faults === undefined && draw('read lease').chance(0.5);
  const spread = Math.min(drawn.clockRate.max - 1, LEASE_SPREAD_MAX);
  const chosen = [
    ...some('general faults', general, 0, 3).filter((one) => !isLasting || mayPrecede(one)),
    ...some('faults', DURABLE_FAULTS, 1, 3),
    ...some('refusals', REFUSALS, 0, 2),
    ...some('hardware', HARDWARE_FAULTS, 0, 1),
    ...(hasMoves && moves.chance(0.7) ? [MOVE_AMBUSH] : []),
    ...(!given.cache && draw('volume').chance(0.2) ? [VOLUME] : []),
    ...(!given.cache && draw('clones').chance(0.15) ? [CLONES] : []),
    ...(isLasting ? some('lasting faults', LASTING_FAULTS, 1, 3) : []),
    ...(given.cache ? CACHE_FAULTS : []),
    ...(hasLease && !isLasting ? some('lease races', LEASE_RACES, 1, 2) : []),
  ];
  const others = operators
    .map(({ name }) => name)
    .filter((name) => !ACTIONS.includes(name) && name !== TOOL.name);
  const actions = [
    ...some('actions', ACTIONS, 0, 3),
    ...(hasMoves ? [MOVE_SLOTS.name] : []),
    ...(draw('tool').chance(TOOL_CHANCE) ? [TOOL.name] : []),
    ...(dice.chance(0.4) ? some('other actions', others, 1, 3) : []),
  ].filter((name) => !isLasting || MILD_ACTIONS.includes(name));
  const meanMs = dice.logarithmic(0.3, 20);
  const appendfsync = dice.pick([
    undefined,
    undefined,
    undefined,
    'always',
    'always',
    'everysec',
  ] as const);
  const machines = given.machines ?? (draw('machines').chance(0.5) ? 3 : undefined);
  const directives = {
    // Each node gets its name at its start, and the seed must not draw another.
    ...(machines && { 'cluster-announce-machine': '' }),
    'cluster-durable-timeout': `${Math.round(draw('timeout').logarithmic(200, 1000))}`,
    'min-replicas-to-write': nodes > voters && draw('minimum').chance(0.25) ? '1' : '0',
    'slotmesh-writable-delay-ms': '0',
    ...(singleShard && { 'slotmesh-single-shard': 'yes' }),
    ...(hasLease && READ_LEASE),
    ...(given.cache && cacheDirectives(draw('cache'))),
  };
  return {
    ...drawn,
    ...{ nodes, voters, start: 'files', durable: true },
    ...(singleShard && { singleShard }),
    ...(hasLease && { clockRate: { min: 1 - spread, max: 1 + spread } }),
    ...(appendfsync && !given.cache && { appendfsync }),
    // Runs with this directive have slow scripts.
    ...(draw('scripts').chance(0.15) && { busyThresholdMs: 100 }),
    ...(machines && { machines }),
    // Lasting faults also strike a cluster at rest.
    faultyMs: Math.round(
      (isLasting ? lasting.logarithmic(0.02, 1) : 1) * FAULTY_TIMEOUTS * NODE_TIMEOUT_MS,
    ),
    cluster: {
      ...drawn.cluster,
      nodeTimeoutMs: Math.round(dice.logarithmic(0.5, 1) * NODE_TIMEOUT_MS),
      requireFullCoverage: dice.chance(0.2),
      replicaValidityFactor: dice.pick([0, 10]),
      blacklistTtlS: 2,
      manualFailoverTimeoutMs: 2000,
    },
    replication: {
      ...replication,
      // The run adds the others.
      replicas: Math.min(nodes - voters, nodes < 2 * voters ? 1 : nodes),
      shutdownTimeoutMs: 1000,
      machine: {
        ...replication.machine,
        disklessSyncDelayMs: 0,
        timeoutMs: 4000,
        pingPeriodMs: 1000,
      },
    },
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    disk: { minMs: drawn.disk.minMs, meanMs: Math.min(drawn.disk.meanMs, 20) },
    beyond: chosen.flatMap(({ breaks }) => breaks ?? []),
    faults: chosen.map((fault) => durableFault(seed, fault)),
    operators: {
      actions,
      everyMs: Math.round(dice.logarithmic(1000, 5000) / (hasMoves ? 4 : 1)),
      stepMs: Math.round(dice.logarithmic(5, 300)),
      interruption: dice.chance(0.8) ? 0 : 0.05,
    },
    workloads: [],
    ...given,
    directives: { ...directives, ...given.directives },
  };
}
