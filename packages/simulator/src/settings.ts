// The options of a run. They are drawn from its seed, and some may be set by hand. Each run has some of the faults and not others, one
// frequent and another rare, because what all of them together hide, two of them alone may show. Each option is drawn from a stream of its
// own: setting one by hand leaves the others as they were. The command line can express all settings, so one command repeats any run.

import { readOptions } from '@slotmesh/machine/internal';
import { drawActor } from './driver.ts';
import { judgeOf } from './judges.ts';
import { type Assumption, OPTION_RULES, type SimulationOptions } from './options.ts';
import { type Dice, stream } from './random.ts';
import { incidentsOf } from './recommended-runs/incidents.ts';
import { isOfOperator } from './recommended-runs/operator/incidents.ts';
import { WORK_MS_MAX } from './recommended-runs/settings.ts';
import { REGISTRY, type Registry } from './registry.ts';
import { SECRET_FAULT_NAMES } from './world/directives.ts';
import { DAYS_MIN, YEAR_DAYS } from './year-runs/calendar.ts';

/** How long the faulty phase of a run lasts unless told otherwise: with it, a run has about 120 s. */
export const FAULTY_MS = 60_000;

const ASSUMPTIONS: readonly Assumption[] = ['tcp', 'disk', 'bus'];

/** The options of that seed, but for those that are given. `mayReplicate`: false = nobody has replicas in the beginning. */
export function optionsOf(
  seed: number,
  given: Partial<SimulationOptions> = {},
  registry: Registry = REGISTRY,
  mayReplicate = true,
): SimulationOptions {
  const overrides = readOverrides(given);
  const draw = (name: string): Dice => stream(seed, `options/${name}`);
  // Mostly small clusters: what goes wrong needs few nodes, and few are fast.
  const nodes = overrides.nodes ?? Math.round(draw('nodes').logarithmic(2, 16));
  const hasReplicas = mayReplicate && overrides.voters === undefined;
  const replicaDice = draw('replicas');
  const perPrimary = hasReplicas && !replicaDice.chance(0.3) ? replicaDice.pick([1, 1, 2]) : 0;
  const withReplicas = Math.max(1, Math.ceil(nodes / (1 + perPrimary)));
  const cluster = overrides.cluster ?? drawCluster(draw('cluster'));
  // Mostly nothing: the fewer checks a run leaves out, the more it is worth.
  const beyondDice = draw('beyond');
  const assumption = beyondDice.chance(0.15) ? [beyondDice.pick(ASSUMPTIONS)] : [];
  const allowed = overrides.beyond ?? assumption;
  const clockDice = draw('clockRate');
  const spread = clockDice.chance(0.5) ? 0.001 : clockDice.logarithmic(0.001, 0.1);
  // Few of the faults, or most of them.
  const share = draw('faults').logarithmic(0.05, 0.7);
  const faults = registry.faults
    .filter(({ name, breaks }) => {
      if (SECRET_FAULT_NAMES.includes(name)) return overrides.secret === true;
      if (!draw(`fault/${name}`).chance(share)) return false;
      return breaks === undefined || allowed.includes(breaks);
    })
    .map((fault) => drawActor(seed, 'fault', fault));
  // A drawn assumption costs its checks only if a fault of the run breaks it.
  const names = (overrides.faults ?? faults).map(({ name }) => name);
  const isBroken = registry.faults.some(({ name, breaks }) => breaks && names.includes(name));
  const beyond = overrides.beyond ?? (isBroken ? assumption : []);
  const drawn: SimulationOptions = {
    seed,
    nodes,
    cluster,
    voters:
      perPrimary > 0
        ? withReplicas
        : Math.max(1, nodes - (draw('voters').chance(0.3) ? draw('empty').below(nodes) : 0)),
    replication: drawReplication(draw('replication'), perPrimary > 0 ? nodes - withReplicas : 0),
    start: draw('start').chance(0.5) ? 'meet' : 'files',
    faultyMs: FAULTY_MS,
    // What a hostile sender says must be something that the wire can say.
    codec: draw('codec').chance(0.1) || beyond.includes('bus'),
    delay: drawDelay(draw('delay'), cluster.nodeTimeoutMs),
    clockRate: { min: 1 - spread, max: 1 + spread },
    disk: { minMs: draw('disk').between(0, 5), meanMs: draw('disk mean').logarithmic(0.5, 50) },
    beyond,
    faults,
    operators: drawOperators(draw('operators'), registry),
    workloads: registry.workloads
      .filter(({ name }) => draw(`workload/${name}`).chance(0.7))
      .map((workload) => drawActor(seed, 'workload', workload)),
    masked: [],
    // A run whose faults are composed by hand, such as a script or a benchmark, keeps the defaults.
    configured: overrides.configured ?? overrides.faults === undefined,
    inlineWrites: overrides.faults === undefined && draw('inline writes').chance(0.8),
  };
  return judgeOf(overrides).settings(drawn, overrides, registry, mayReplicate);
}

/** Times that let something happen within a run. */
function drawReplication(dice: Dice, replicas: number): SimulationOptions['replication'] {
  const timeoutMs = Math.round(dice.logarithmic(2000, 60_000));
  return {
    replicas,
    saveEveryMs: dice.chance(0.4) ? 0 : Math.round(dice.logarithmic(500, 20_000)),
    shutdownTimeoutMs: 10_000,
    machine: {
      backlogBytes: Math.round(dice.logarithmic(200, 1024 * 1024)),
      disklessSync: dice.chance(0.7),
      disklessSyncDelayMs: dice.chance(0.5) ? 0 : Math.round(dice.logarithmic(100, 5000)),
      disklessLoad: dice.chance(0.3),
      timeoutMs,
      pingPeriodMs: Math.round(dice.logarithmic(300, timeoutMs / 3)),
      outputHardBytesMax: dice.chance(0.3) ? Math.round(dice.logarithmic(1000, 100_000)) : 0,
      outputSoftBytesMax: 0,
      backlogTtlMs: dice.chance(0.3) ? Math.round(dice.logarithmic(1000, 60_000)) : 0,
    },
  };
}

function drawCluster(dice: Dice): SimulationOptions['cluster'] {
  return {
    nodeTimeoutMs: Math.round(dice.logarithmic(1000, 15_000)),
    lease: dice.chance(0.8),
    requireFullCoverage: dice.chance(0.7),
    blacklistTtlS: dice.between(5, 60),
    stallGuard: dice.chance(0.85),
    electionStrategy: dice.chance(0.5) ? 'redis' : 'valkey9',
    replicaValidityFactor: dice.pick([0, 1, 10, 10]),
    allowReplicaMigration: dice.chance(0.7),
    migrationBarrier: dice.between(0, 2),
    replPingPeriodMs: Math.round(dice.logarithmic(500, 10_000)),
  };
}

/** A round trip takes a small part of the node timeout, or the network itself is the fault. */
function drawDelay(dice: Dice, nodeTimeoutMs: number): SimulationOptions['delay'] {
  const meanMs = dice.logarithmic(0.2, nodeTimeoutMs / 100);
  return { minMs: Math.round(dice.fraction() * meanMs), meanMs };
}

function drawOperators(dice: Dice, { operators }: Registry): SimulationOptions['operators'] {
  const names = operators.filter((one) => one.isOnRequest !== true).map(({ name }) => name);
  return {
    actions: dice.chance(0.6) ? dice.sample(names, dice.between(1, names.length)) : [],
    everyMs: Math.round(dice.logarithmic(1000, 30_000)),
    stepMs: Math.round(dice.logarithmic(1, 2000)),
    interruption: dice.chance(0.5) ? 0 : dice.fraction() * 0.3,
  };
}

/** Plain data; what is left out is drawn from the seed. */
export interface Settings
  extends Partial<
    Pick<
      SimulationOptions,
      | 'judge'
      | 'join'
      | 'import'
      | 'year'
      | 'days'
      | 'recommended'
      | 'workMs'
      | 'fill'
      | 'incidents'
      | 'nodes'
      | 'voters'
      | 'faultyMs'
      | 'start'
      | 'codec'
      | 'secret'
      | 'masked'
      | 'databases'
      | 'durable'
      | 'singleShard'
      | 'cache'
      | 'http'
      | 'configured'
      | 'inlineWrites'
      | 'extensions'
    >
  > {
  readonly nodeTimeoutMs?: number;
  /** False: there are none, and nobody makes any. */
  readonly replicas?: boolean;
  /** Exactly these, each as strong as the seed draws it. */
  readonly faults?: readonly string[];
  readonly operators?: readonly string[];
  readonly workloads?: readonly string[];
}

/** There is no run with these settings. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly code = 'SETTINGS';
}

/** Actions of operators that give a cluster replicas. */
const MAKES_REPLICAS: ReadonlySet<string> = new Set(['replicate', 'add-replica']);

/** Most nodes of a run. */
export const NODES_MAX = 10_000;

export interface SettingsParts {
  readonly registry?: Registry;
  /** Options that replace drawn ones, and that settings replace. */
  readonly base?: Partial<SimulationOptions>;
}

/** The options of a seed with these settings. Throws {@link SettingsError}. */
export function optionsWith(
  seed: number,
  settings: Settings,
  { registry = REGISTRY, base = {} }: SettingsParts = {},
): SimulationOptions {
  const { voters, nodeTimeoutMs, codec, replicas = true, ...others } = settings;
  const { faults, operators, workloads, ...given } = others;
  checkRange('nodes', given.nodes, 1, NODES_MAX);
  checkRange('the node timeout', nodeTimeoutMs, 100, 600_000);
  checkRange('the faulty phase in ms', given.faultyMs, 0, 1e12);
  const cluster = nodeTimeoutMs && {
    cluster: { ...optionsOf(seed, { ...base, ...given }).cluster, nodeTimeoutMs },
  };
  // These judges make all other nodes replicas.
  const hasShards =
    given.judge === 'disk' ||
    given.judge === 'durable' ||
    given.join ||
    given.import ||
    given.year ||
    given.recommended;
  const shards = hasShards && voters !== undefined && { voters };
  const drawn = optionsOf(seed, { ...base, ...given, ...cluster, ...shards }, registry, replicas);
  checkRange('voters', voters, 1, drawn.nodes);
  checkRange('databases', given.databases, 1, 16);
  if (given.databases !== undefined && drawn.judge !== 'clients') {
    throw new SettingsError("only the judge 'clients' uses several databases");
  }
  checkYear(settings, drawn);
  checkRecommended(settings, drawn);
  if (drawn.join && (drawn.judge !== undefined || drawn.configured)) {
    throw new SettingsError("'join' has a judge of its own, and draws no configuration");
  }
  if (drawn.import && (drawn.judge !== undefined || drawn.join || drawn.configured)) {
    throw new SettingsError("'import' has a judge of its own, and draws no configuration");
  }
  const isDurable = drawn.judge === 'durable';
  if (given.durable !== undefined && !isDurable && !drawn.join) {
    throw new SettingsError("only the judge 'durable' and 'join' turn durable writes on or off");
  }
  if (given.http && (!isDurable || given.cache))
    throw new SettingsError("'http' needs the judge 'durable', without a cache");
  if (given.cache && !isDurable && !drawn.recommended)
    throw new SettingsError("a cache needs the judge 'durable'");
  if (given.singleShard && !(isDurable && drawn.voters === 1)) {
    throw new SettingsError("a single shard needs the judge 'durable', and one voter");
  }
  if (drawn.durable) checkRange('with durable writes, nodes', drawn.nodes, 3, NODES_MAX);
  const judge = judgeOf(drawn);
  const tables = judge.tables?.(registry, drawn) ?? registry;
  const those = faults && chosen('fault', tables.faults, faults);
  const broken = those?.flatMap(({ breaks }) => breaks ?? []) ?? [];
  const orders = operators && chosen("operator's action", tables.operators, operators);
  const actions = orders?.map(({ name }) => name) ?? drawn.operators.actions;
  const clients = workloads && chosen('workload', tables.workloads, workloads);
  return {
    ...drawn,
    voters: voters ?? drawn.voters,
    // A hostile sender is one on the wire.
    codec: codec === undefined ? drawn.codec : codec || drawn.beyond.includes('bus'),
    beyond: [...new Set([...drawn.beyond, ...broken])],
    faults:
      those?.map((one) => judge.drawFault?.(seed, one) ?? drawActor(seed, 'fault', one)) ??
      drawn.faults,
    operators: {
      ...drawn.operators,
      actions: actions.filter((name) => replicas || !MAKES_REPLICAS.has(name)),
    },
    workloads: clients?.map((one) => drawActor(seed, 'workload', one)) ?? drawn.workloads,
  };
}

/** The preset and the calendar decide what other settings would. */
function checkYear(settings: Settings, { year, days }: SimulationOptions): void {
  if (year === undefined) {
    if (days !== undefined) throw new SettingsError("'days' needs 'year'");
    return;
  }
  checkRange('days', days, DAYS_MIN, YEAR_DAYS);
  const allowed = ['year', 'days', 'voters', 'faults', 'codec'];
  const other = Object.entries(settings).find(
    ([name, value]) => value !== undefined && !allowed.includes(name),
  );
  if (other) throw new SettingsError(`'year' and '${other[0]}' exclude each other`);
}

/** The flags of the manual decide what other settings would. */
function checkRecommended(settings: Settings, drawn: SimulationOptions): void {
  const own = ['workMs', 'fill', 'incidents'];
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  if (!drawn.recommended) {
    const stray = given.find(([name]) => own.includes(name));
    if (stray) throw new SettingsError(`'${stray[0]}' needs 'recommended'`);
    return;
  }
  const actors = ['faults', 'operators', 'workloads', 'masked', 'faultyMs'];
  const allowed = ['recommended', 'cache', 'voters', 'codec', 'inlineWrites', ...own, ...actors];
  const other = given.find(([name]) => !allowed.includes(name));
  if (other) throw new SettingsError(`'recommended' and '${other[0]}' exclude each other`);
  checkRange('the time of slow work in ms', drawn.workMs, 0, WORK_MS_MAX);
  chosen('incident', incidentsOf(drawn.cache), drawn.incidents ?? []);
  const early = drawn.incidents?.slice(0, -1).find(isOfOperator);
  if (early) throw new SettingsError(`the incident '${early}' sets clocks, so it must be the last`);
  if (drawn.fill !== 'some' && drawn.voters > 1) {
    throw new SettingsError(`the fill '${drawn.fill}' needs one voter`);
  }
}

/** Those of these names, in the table's order. */
function chosen<T extends { readonly name: string }>(
  what: string,
  table: readonly T[],
  names: readonly string[],
): T[] {
  const known = table.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return table.filter(({ name }) => names.includes(name));
  throw new SettingsError(
    `there is no ${what} '${unknown}'; there are ${known.join(', ') || 'none'}`,
  );
}

function checkRange(what: string, value: number | undefined, min: number, max: number): void {
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return;
  throw new SettingsError(`${what} must be a whole number from ${min} to ${max}, not ${value}`);
}

/** Leaves out what is undefined, because it would replace a drawn option. */
function readOverrides(given: Partial<SimulationOptions>): Partial<SimulationOptions> {
  try {
    const entries = Object.entries(readOptions(OPTION_RULES, given));
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  } catch (error) {
    throw error instanceof TypeError ? new SettingsError(error.message) : error;
  }
}
