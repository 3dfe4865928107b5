// What new values of shared directives would do to this cluster, as it is now. A directive without a rule here is harmless at any value
// that the nodes accept: it may make the cluster slow, but the cluster serves, and `config` can undo it.

import { fieldsOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, count, isFailure } from '@slotmesh/slot-migration/internal';
import { isDurable } from './durable-state.ts';
import { refuse } from './errors.ts';
import { isRunning } from './service-guards.ts';
import { isLive, type LiveNode, ownersOf, replicasOf, type SurveyedNode } from './survey.ts';

export type SettingPairs = readonly (readonly [name: string, value: string])[];

/** Each is the start of a sentence for operators. */
export interface Hazards {
  readonly outages: readonly string[];
  readonly deletions: readonly string[];
}

/** The values of the directives at one node. */
type Values = ReadonlyMap<string, string>;

interface Scene {
  readonly node: LiveNode;
  readonly all: readonly SurveyedNode[];
  readonly before: Values;
}

/** Returns the harm that these values do at a node, or null. */
type Rule = (values: Values, scene: Scene) => string | null;

const ALIASES: ReadonlyMap<string, string> = new Map([
  ['min-slaves-to-write', 'min-replicas-to-write'],
  ['min-slaves-max-lag', 'min-replicas-max-lag'],
  ['repl-ping-slave-period', 'repl-ping-replica-period'],
]);
const OUTPUT_LIMIT = 'client-output-buffer-limit';
const HISTORY_SECONDS = 'slotmesh-aof-history-seconds';
const HISTORY_PERCENT = 'slotmesh-aof-history-disk-percent';
const NAMES = [
  ...[...ALIASES.values(), 'repl-timeout', 'cluster-node-timeout', 'maxclients', OUTPUT_LIMIT],
  ...['cluster-require-full-coverage', 'maxmemory-policy', 'stop-writes-on-bgsave-error'],
  ...[HISTORY_SECONDS, HISTORY_PERCENT],
];

/** Beside those that are open: for the next run of the tool, and for a node that connects again. */
const SPARE_CONNECTIONS = 2;
/** What the tool reads in one batch, beside the code of the libraries. */
const SURVEY_BYTES: number = 32 * 1024;
const SURVEY_BYTES_PER_NODE = 256;
/** Nodes look at their links ten times a second, so a lease of less than two such beats keeps running out. */
const NODE_TIMEOUT_MS_MIN = 200;
/** Eviction keeps the memory just below `maxmemory`. */
const FULL_SHARE = 0.99;
const UNITS: ReadonlyMap<string, number> = new Map(
  Object.entries({ '': 1, b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 }),
);

/** NaN for a value that the node will refuse, so that no rule applies and the node names the mistake. */
function numberIn(values: Values, name: string): number {
  const text = values.get(name) ?? '';
  return /^\d+$/.test(text) ? Number(text) : Number.NaN;
}

function factOf({ report }: LiveNode, name: string): number {
  return Number(report.info.get(name) ?? 0);
}

/** The hard limit for normal clients. NaN if the value does not name that class. */
function replyBytesMax(values: Values): number {
  const classes = [...(values.get(OUTPUT_LIMIT) ?? '').matchAll(/\bnormal (\d+)([a-z]*) /g)];
  const [, digits, unit = ''] = classes.at(-1) ?? [];
  const bytes = Number(digits) * Number(UNITS.get(unit));
  return bytes === 0 ? Number.POSITIVE_INFINITY : bytes;
}

const LOCK_OUTS: readonly Rule[] = [
  (values, { node, before }) => {
    const limit = numberIn(values, 'maxclients');
    const open = ['connected_clients', 'connected_slaves', 'cluster_connections']
      .map((name) => factOf(node, name))
      .reduce((a, b) => a + b);
    if (!(limit < open + SPARE_CONNECTIONS && limit < numberIn(before, 'maxclients'))) return null;
    return `${node.name} has ${open} connections with those of other nodes, so maxclients must be at least ${open + SPARE_CONNECTIONS}`;
  },
  (values, { node, all, before }) => {
    const limit = replyBytesMax(values);
    const needed = [...(node.report.libraries?.values() ?? [])].reduce(
      (sum, code) => sum + code.length,
      SURVEY_BYTES + SURVEY_BYTES_PER_NODE * all.length,
    );
    if (!(limit < needed && limit < replyBytesMax(before))) return null;
    return `it reads up to ${needed} bytes at once, so the ${OUTPUT_LIMIT} of normal clients must be at least that`;
  },
];

/** They are asked about the primaries. */
const OUTAGES: readonly Rule[] = [
  (values, { node, all }) => {
    const needed = numberIn(values, 'min-replicas-to-write');
    const running = replicasOf(all, node).filter((one) => isRunning(one, all)).length;
    const isOn = numberIn(values, 'min-replicas-max-lag') > 0 || isDurable(node);
    if (!(isOn && needed > running)) return null;
    return `${node.name} has ${count(running, 'running replica')}, and min-replicas-to-write would be ${needed}`;
  },
  (values, { node, all }) => {
    const [timeout, period] = ['repl-timeout', 'repl-ping-replica-period'].map((name) =>
      numberIn(values, name),
    );
    // The members of a durable shard send each other heartbeats of their own.
    const needsReplicas = numberIn(values, 'min-replicas-to-write') > 0 && !isDurable(node);
    if (!(needsReplicas && timeout <= period && replicasOf(all, node).length > 0)) return null;
    return `the replicas that ${node.name} needs for writes would keep losing their links, because repl-timeout (${timeout}) is not above repl-ping-replica-period (${period})`;
  },
  (values, { all }) => {
    const isShort = numberIn(values, 'cluster-node-timeout') < NODE_TIMEOUT_MS_MIN;
    if (!isShort || all.length === 1) return null;
    return `cluster-node-timeout is in milliseconds, and below ${NODE_TIMEOUT_MS_MIN} the nodes take each other for failed`;
  },
  (values, { node }) => {
    const served = ['ok', 'pfail'].map((state) => factOf(node, `cluster_slots_${state}`));
    const missing = 16_384 - served[0] - served[1];
    if (values.get('cluster-require-full-coverage') !== 'yes' || missing === 0) return null;
    return `cluster-require-full-coverage needs all slots, and no node serves ${missing} of them`;
  },
  (values, { node }) => {
    const limit = factOf(node, 'maxmemory');
    const used = factOf(node, 'used_memory') - factOf(node, 'mem_not_counted_for_evict');
    const isFull = limit > 0 && used >= FULL_SHARE * limit;
    if (values.get('maxmemory-policy') !== 'noeviction' || !isFull) return null;
    return `the memory of ${node.name} is full, so with noeviction it refuses writes`;
  },
  (values, { node }) => {
    const hasFailed = node.report.info.get('rdb_last_bgsave_status') === 'err';
    if (values.get('stop-writes-on-bgsave-error') !== 'yes' || !hasFailed) return null;
    return `the last save of ${node.name} has failed, so with stop-writes-on-bgsave-error it refuses writes`;
  },
];

const DELETIONS: readonly Rule[] = [
  (values, { node, before }) => {
    const [seconds, former] = [values, before].map((one) => numberIn(one, HISTORY_SECONDS));
    const reach = Number(node.report.info.get('aof_history_seconds'));
    if (!(seconds < former && seconds <= reach)) return null;
    return seconds === 0
      ? 'This deletes the whole history'
      : `This deletes the history that is older than ${count(seconds, 'second')}`;
  },
  (values, { node, before }) => {
    const [percent, former] = [values, before].map((one) => numberIn(one, HISTORY_PERCENT));
    if (!(percent < former && factOf(node, 'aof_history_bytes') > 0)) return null;
    return `This deletes the oldest history of a node where it takes more than ${percent}% of the disk`;
  },
];

/** An outage that the cluster has already is not the fault of these values. @throws AdminError if they would lock the tool out */
export function* hazardsOf(
  cluster: ClusterAccess,
  all: readonly SurveyedNode[],
  pairs: SettingPairs,
): ClusterTask<Hazards> {
  const wanted = pairs
    .map(([name, value]) => [name.toLowerCase(), value.toLowerCase()])
    .map(([name, value]) => [ALIASES.get(name) ?? name, value] as const)
    .filter(([name]) => NAMES.includes(name));
  const live = wanted.length === 0 ? [] : all.filter(isLive);
  const commands = [['CONFIG', 'GET', ...NAMES]];
  const replies = yield* cluster.exchange(live.map(({ id }) => ({ node: id, commands })));
  const scenes = live.map((node, i): Scene => {
    const fields = isFailure(replies[i]) ? [] : [...fieldsOf(replies[i])];
    return { node, all, before: new Map(fields.map(([name, value]) => [name, textOf(value)])) };
  });
  /** The first node's sentence for each rule. */
  const harms = (rules: readonly Rule[], among: readonly Scene[]): string[] =>
    rules.flatMap((rule) =>
      among
        .filter((scene) => rule(scene.before, scene) === null)
        .flatMap((scene) => rule(new Map([...scene.before, ...wanted]), scene) ?? [])
        .slice(0, 1),
    );
  const [lockOut] = harms(LOCK_OUTS, scenes);
  if (lockOut !== undefined) refuse(`that would lock this tool out: ${lockOut}`);
  const owners = ownersOf(live);
  const ofOwners = scenes.filter(({ node }) => owners.includes(node));
  return { outages: harms(OUTAGES, ofOwners), deletions: harms(DELETIONS, scenes) };
}

/** Lines for a plan. */
export function warningsOf({ outages, deletions }: Hazards): string[] {
  return [
    ...outages.map((outage) => `Warning: This stops the store: ${outage}.`),
    ...deletions.map((deletion) => `Warning: ${deletion}. No rewind reaches it afterwards.`),
  ];
}
