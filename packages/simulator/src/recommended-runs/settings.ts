// What a seed decides in a run of a recommended setup. The nodes get the flags of docs/which-setup.md, and no drawn directive.

import { CACHE_FAULTS } from '../durable-writes/cache.ts';
import { DURABLE_FAULTS, shardFault, someOf } from '../durable-writes/faults.ts';
import { HARDWARE_FAULTS } from '../durable-writes/hardware.ts';
import { LEASE_RACES, READ_LEASE } from '../durable-writes/lease-race.ts';
import { REFUSALS } from '../durable-writes/refusals.ts';
import { type Fault, namesOf } from '../faults/fault.ts';
import { joinFault, withJoinRows } from '../join-runs/settings.ts';
import { isLive } from '../operators/operator.ts';
import type { SimulationOptions } from '../options.ts';
import { type Dice, stream } from '../random.ts';
import type { Registry } from '../registry.ts';
import { FULL_MEMORY_BYTES } from './filling.ts';
import { incidentsOf } from './incidents.ts';
import { PROXY_LINKS } from './one-server/link-faults.ts';
import { isOfOperator } from './operator/incidents.ts';

export const WORK_MS_MAX = 600_000;
const LONG_WORK_MS = 30_000;
/** The share of runs with room for a second incident that get one of the operator. */
const OPERATOR_CHANCE = 0.8;

const REWRITE: Fault = shardFault(
  'rewrite',
  'nodes of a store rewrite their append-only files',
  ({ dice, primary, replicas }) => {
    const nodes = someOf([primary, ...replicas], dice).filter(isLive);
    for (const node of nodes) node.send([['BGREWRITEAOF']]);
    return { what: namesOf(nodes) };
  },
);

const SHARD_FAULTS = [...DURABLE_FAULTS, ...REFUSALS, ...HARDWARE_FAULTS];

export function withRecommendedRows(registry: Registry, options?: SimulationOptions): Registry {
  const tables = withJoinRows(registry);
  const own = options ? faultsOfPreset(options.cache) : [...CACHE_FAULTS, REWRITE];
  return {
    ...tables,
    faults: [...tables.faults, ...SHARD_FAULTS, PROXY_LINKS, ...LEASE_RACES, ...own],
  };
}

function faultsOfPreset(isCache = false): readonly Fault[] {
  return isCache ? CACHE_FAULTS : [REWRITE];
}

/** Virtual time costs CPU time, so minutes are rare, and need a small cluster. */
function drawWorkMs(dice: Dice, shards: number): number {
  if (dice.chance(0.25)) return 0;
  const isLong = shards === 1 && dice.chance(0.03);
  return Math.round(
    isLong
      ? dice.logarithmic(LONG_WORK_MS, WORK_MS_MAX)
      : dice.logarithmic(500, LONG_WORK_MS / shards),
  );
}

/** Changes the options that a seed has drawn. */
export function forRecommended(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
  registry: Registry,
): SimulationOptions {
  const { seed } = drawn;
  const draw = (name: string): Dice => stream(seed, `options/recommended/${name}`);
  const some = <T>(name: string, rows: readonly T[], min: number, max: number): T[] => {
    const dice = draw(name);
    return dice.sample(rows, dice.between(min, max));
  };
  const namesFor = (isCache: boolean): string[] => incidentsOf(isCache).map(({ name }) => name);
  const mayBeCache = (given.incidents ?? []).every((name) => namesFor(true).includes(name));
  const {
    cache = mayBeCache && draw('preset').chance(0.3),
    voters = (given.fill ?? 'some') === 'some' && draw('shards').chance(0.1) ? 3 : 1,
    workMs = drawWorkMs(draw('work'), voters),
    fill = voters === 1 && draw('size').chance(0.25)
      ? draw('fill').pick(['slots', 'memory'] as const)
      : 'some',
  } = given;
  const { faults, operators } = withJoinRows(registry);
  const hasLease = given.faults === undefined && draw('read lease').chance(0.5);
  // The write lease allows no more.
  const spread = hasLease ? 0.009 : 0.001;
  const chosen = [
    ...some('pod faults', faults, 0, 3),
    ...some('shard faults', SHARD_FAULTS, 1, 3),
    ...some('preset faults', faultsOfPreset(cache), 0, 2),
    ...some('proxy faults', [PROXY_LINKS], 0, 1),
    ...(hasLease ? some('lease races', LEASE_RACES, 1, 2) : []),
  ];
  const incidents = some(
    'incidents',
    namesFor(cache).filter((name) => !isOfOperator(name)),
    1,
    workMs > 10_000 ? 1 : 2,
  );
  if (incidents.length === 1 && workMs <= 10_000 && draw('operator').chance(OPERATOR_CHANCE))
    incidents.push(...some('operator incidents', namesFor(cache).filter(isOfOperator), 1, 1));
  const dice = draw('cluster');
  const meanMs = dice.logarithmic(0.3, 8);
  return {
    ...drawn,
    ...{ cache, voters, workMs, fill, nodes: 3 * voters, singleShard: voters === 1 },
    ...{ durable: true, secret: true, http: true, configured: false, beyond: [], workloads: [] },
    incidents,
    // Faults also strike the work that earlier faults have caused.
    faultyMs: dice.between(4000, 12_000) + Math.min(workMs, 5000),
    // Faults and bounds read these. The nodes take them from the preset.
    ...(!cache && { appendfsync: 'always' }),
    cluster: { nodeTimeoutMs: 3000, lease: true, requireFullCoverage: true, blacklistTtlS: 60 },
    replication: { replicas: 2 * voters, saveEveryMs: 0, shutdownTimeoutMs: 10_000, machine: {} },
    clockRate: { min: 1 - spread, max: 1 + spread },
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    disk: { minMs: drawn.disk.minMs, meanMs: Math.min(drawn.disk.meanMs, 5) },
    faults: chosen.map((row) => joinFault(seed, row)),
    operators: {
      actions: some('actions', operators, 0, 2).map(({ name }) => name),
      everyMs: Math.round(dice.logarithmic(2000, 6000)),
      stepMs: 1,
      interruption: 0,
    },
    ...given,
    directives: {
      'slotmesh-preset': cache ? 'cache' : 'store',
      'slotmesh-memory-limit': '512mb',
      requirepass: 'the-password',
      ...(hasLease && READ_LEASE),
      ...(voters === 1 && draw('key events').chance(0.3) && { 'notify-keyspace-events': 'E$xe' }),
      ...(voters > 1 && { 'slotmesh-shards': `${voters}` }),
      ...(fill === 'memory' && { maxmemory: `${FULL_MEMORY_BYTES}` }),
      // With any delay, a replica keeps a small snapshot in a file, as it does a large one.
      ...(workMs > 0 && { 'key-load-delay': '1' }),
      ...given.directives,
    },
  };
}
