// What a seed decides in a run that is judged by its clients. Such runs are short, and their clusters small: what counts is how often an
// operation meets a slot that moves, or a failover.

import { drawRenamed } from './configuration/draws.ts';
import { drawActor, rowOf } from './driver.ts';
import type { ActorSetting, ApplicationSetting, SimulationOptions } from './options.ts';
import { type Dice, stream } from './random.ts';
import type { JudgeSettings } from './registry.ts';
import { TYPES } from './workload/catalog.ts';
import { EXTENSION_TYPES } from './workload/extension-commands.ts';
import type { Mix } from './workload/operation-maker.ts';
import { SECRET_FAULT_NAMES } from './world/directives.ts';

export interface ClientSetting {
  /** Slots with keys. They are spread over the primaries. */
  readonly slots: number;
  readonly applications: number;
  readonly thinkMs: number;
  readonly mix: Mix & Pick<ApplicationSetting, 'proxied'>;
  /** Between two resets of connections of the applications or the proxy; 0 = there are none. */
  readonly resetEveryMs: number;
  readonly retrySeconds: number;
  readonly proxyConnections: number;
}

export function drawClients(options: SimulationOptions, dice: Dice): ClientSetting {
  const applications = dice.between(4, 8);
  // Streams have the most state, and with lists and sorted sets they have the commands that block.
  const types = dice.sample([...TYPES, 'stream', 'stream', 'list'] as const, dice.between(1, 3));
  const [slots, proxied] = [dice.between(1, 3), dice.between(0, applications)];
  const own = stream(options.seed, 'configuration/extensions');
  const usesExtensions = options.extensions ?? (options.configured && own.chance(0.25));
  return {
    slots,
    applications,
    thinkMs: dice.logarithmic(60, 250),
    mix: {
      proxied,
      types: [...new Set(types), ...(usesExtensions ? EXTENSION_TYPES : [])],
      transactions: dice.fraction() * 0.4,
      scripts: dice.fraction() * 0.6,
      slowScripts: dice.chance(0.3) ? dice.logarithmic(0.02, 0.1) : 0,
      slowMsMax: 0.6 * options.cluster.nodeTimeoutMs,
      sendsNewer:
        options.configured === true && stream(options.seed, 'configuration/commands').chance(0.25),
      ...options.applications,
      without: [...drawRenamed(options), ...(options.applications?.without ?? [])],
    },
    resetEveryMs: dice.chance(0.4) ? Math.round(dice.logarithmic(300, 3000)) : 0,
    retrySeconds: dice.pick([1, 1, 5]),
    proxyConnections: dice.between(1, 2),
  };
}

/** Faults and actions that lose no write, unless they last for long enough to cause an election. */
const GENTLE_FAULTS = [
  'delay',
  'clog',
  'late-connection',
  'reset',
  'half-open',
  'slow-replica',
  'replication-cut',
  'stall',
  'late-ticks',
  'slow-disk',
];
const GENTLE_ACTIONS = ['failover', 'reshard', 'migrate-slots', 'replicate'];
const HARSH_FAULTS = ['crash', 'pause', 'partition', 'oom', 'lost-data'];
const HARSH_ACTIONS = ['failover-forced', 'shutdown'];
const HARSH_CHANCE = 0.35;
const FAULTY_MS = 5000;
/** Faults strike more often than in longer runs. */
const FAULT_RATE = 6;

export const forClients: JudgeSettings = (drawn, given, registry, mayReplicate) => {
  const dice = stream(drawn.seed, 'options/clients');
  const shards = dice.pick([2, 3, 3]);
  const size = shards + dice.between(1, shards + 1);
  const nodes = given.nodes ?? size;
  const voters = Math.min(given.voters ?? shards, nodes);
  const isHarsh = dice.chance(HARSH_CHANCE);
  const some = (names: readonly string[], min: number, max: number): string[] =>
    dice.sample(names, dice.between(min, max));
  const faults = [...some(GENTLE_FAULTS, 0, 3), ...(isHarsh ? some(HARSH_FAULTS, 1, 2) : [])];
  const nodeTimeoutMs = Math.round(dice.logarithmic(isHarsh ? 1000 : 2000, isHarsh ? 2500 : 6000));
  const meanMs = dice.logarithmic(0.3, 10);
  const { replication, cluster } = drawn;
  const frequent = (name: string): ActorSetting => {
    const fault = drawActor(drawn.seed, 'fault', rowOf('fault', registry.faults, name));
    return { ...fault, everyMs: Math.round(fault.everyMs / FAULT_RATE) };
  };
  const ofSecret = drawn.faults.filter(({ name }) => SECRET_FAULT_NAMES.includes(name));
  const own = stream(drawn.seed, 'configuration/clients');
  return {
    ...drawn,
    ...(drawn.configured && own.chance(0.4) && { databases: 2 }),
    ...(drawn.configured && own.chance(0.4) && { appendfsync: 'everysec' }),
    nodes,
    voters,
    start: 'files',
    faultyMs: FAULTY_MS,
    codec: false,
    cluster: { ...cluster, nodeTimeoutMs, lease: true, stallGuard: true },
    replication: {
      ...replication,
      replicas: mayReplicate ? nodes - voters : 0,
      machine: { ...replication.machine, disklessSyncDelayMs: 0 },
    },
    busyThresholdMs: dice.pick([100, 5000]),
    delay: { minMs: Math.round(dice.fraction() * meanMs), meanMs },
    // Keys expire by the wall clocks, and the model has one.
    clockRate: { min: 1, max: 1 },
    disk: { minMs: drawn.disk.minMs, meanMs: Math.min(drawn.disk.meanMs, 10) },
    beyond: [],
    faults: [...faults.map(frequent), ...ofSecret],
    operators: {
      actions: [...some(GENTLE_ACTIONS, 1, 4), ...(isHarsh ? some(HARSH_ACTIONS, 0, 2) : [])],
      everyMs: Math.round(dice.logarithmic(250, 1000)),
      stepMs: Math.round(dice.logarithmic(2, 100)),
      interruption: dice.chance(0.8) ? 0 : 0.02,
    },
    workloads: [],
    ...given,
  };
};
