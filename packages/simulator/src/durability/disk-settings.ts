// What a seed decides in a run with append-only files. Most runs have one server, because those are cheap.

import type { SimulationOptions } from '../options.ts';
import { type Dice, stream } from '../random.ts';
import { DISK_STRIKES } from './strikes.ts';

const FAULTY_MS = 8000;
const CLUSTER_CHANCE = 0.35;

/** Changes the options that a seed has drawn. */
export function forDisk(
  drawn: SimulationOptions,
  given: Partial<SimulationOptions>,
): SimulationOptions {
  const dice = stream(drawn.seed, 'options/disk judge');
  const [shards, isCluster] = [dice.pick([2, 3, 3]), dice.chance(CLUSTER_CHANCE)];
  const replicas = dice.between(1, shards + 1);
  const nodes = given.nodes ?? (isCluster ? shards + replicas : 1);
  const voters = Math.min(given.voters ?? shards, nodes);
  const strikes = DISK_STRIKES.filter(({ only }) => only !== (nodes === 1 ? 'cluster' : 'single'));
  const names = strikes.filter(() => dice.chance(0.5)).map(({ name }) => name);
  return {
    ...drawn,
    nodes,
    voters,
    start: 'files',
    codec: true,
    faultyMs: FAULTY_MS,
    cluster: { ...drawn.cluster, nodeTimeoutMs: dice.pick([1000, 2000, 4000]), lease: true },
    delay: { minMs: dice.between(0, 3), meanMs: 0 },
    disk: { minMs: dice.between(0, 3), meanMs: dice.logarithmic(0.5, 30) },
    beyond: [],
    faults: (names.length > 0 ? names : ['power-loss']).map((name) => diskFault(drawn.seed, name)),
    operators: { ...drawn.operators, actions: [] },
    workloads: [],
    ...given,
  };
}

export function diskFault(seed: number, name: string): SimulationOptions['faults'][number] {
  const everyMs = Math.round(stream(seed, `options/disk fault/${name}`).logarithmic(1000, 6000));
  return { name, everyMs, options: {} };
}

/** The configuration of all servers of a run. */
export function drawDirectives(options: SimulationOptions, dice: Dice): Record<string, string> {
  const { nodes, cluster, appendfsync } = options;
  const either = (chance: number): string => (dice.chance(chance) ? 'yes' : 'no');
  const policy = dice.chance(0.1) ? 'no' : dice.pick(['always', 'everysec']);
  const common = {
    port: '7000',
    'protected-mode': 'no',
    save: '',
    'shutdown-timeout': '1',
    appendonly: 'yes',
    appendfsync: appendfsync ?? policy,
    'aof-use-rdb-preamble': either(0.6),
    'aof-timestamp-enabled': either(0.3),
    'auto-aof-rewrite-min-size': `${Math.round(dice.logarithmic(5000, 500_000))}`,
    'slotmesh-aof-history-seconds': dice.pick(['0', '0', '1']),
  };
  if (nodes === 1) return common;
  return {
    ...common,
    'cluster-enabled': 'yes',
    'cluster-node-timeout': `${cluster.nodeTimeoutMs}`,
    'cluster-require-full-coverage': 'no',
    'cluster-allow-replica-migration': 'no',
    'slotmesh-writable-delay-ms': '0',
    'slotmesh-election-strategy': dice.pick(['redis', 'valkey9']),
    'repl-diskless-sync-delay': '0',
    'repl-diskless-load': dice.pick(['disabled', 'on-empty-db']),
    'repl-ping-replica-period': dice.pick(['1', '10']),
    'repl-timeout': '12',
    // So small that a restart often needs a full synchronization.
    ...(dice.chance(0.25) && { 'repl-backlog-size': '1000' }),
  };
}
