// Whether a cluster keeps what its preset promises in docs/which-setup.md.

import { databasesOf } from '@slotmesh/slot-migration/internal';
import { newestRecord } from '../admin/cluster-record.ts';
import { isDurable } from '../admin/durable-state.ts';
import { listOf } from '../admin/node-names.ts';
import {
  groupBy,
  isLive,
  isLoading,
  type LiveNode,
  ownersOf,
  presetOf,
  replicasOf,
  type SurveyedNode,
} from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

interface Requirement {
  readonly preset: string;
  readonly directive: string;
  /** The preset's value. */
  readonly value: string;
  /** The only value that breaks the promise. By default every other one does. */
  readonly wrong?: string;
  /** It applies only to shards that are meant to have this many replicas. */
  readonly replicasMin?: number;
  readonly harm: string;
}

const POWER = 'a power failure can lose acknowledged writes';

const REQUIREMENTS: readonly Requirement[] = [
  { preset: 'store', directive: 'appendonly', value: 'yes', harm: POWER },
  { preset: 'store', directive: 'appendfsync', value: 'always', harm: POWER },
  { preset: 'store', directive: 'no-appendfsync-on-rewrite', value: 'no', harm: POWER },
  {
    preset: 'store',
    directive: 'maxmemory-policy',
    value: 'noeviction',
    harm: 'keys are evicted when memory is full',
  },
  {
    preset: 'store',
    directive: 'min-replicas-to-write',
    value: '1',
    wrong: '0',
    replicasMin: 2,
    harm: 'an acknowledged write may be on one disk only',
  },
  {
    preset: 'cache',
    directive: 'maxmemory-policy',
    value: 'allkeys-lru',
    wrong: 'noeviction',
    harm: 'writes fail when memory is full',
  },
];

/** The replicas that each shard of a preset with `--join` should have. Null for other clusters. */
export function promisedReplicas(nodes: readonly SurveyedNode[]): number | null {
  return nodes.some(presetOf) ? (newestRecord(nodes)?.replicas ?? null) : null;
}

export function presetFindings(nodes: readonly SurveyedNode[]): Finding[] {
  const live = nodes.filter(isLive);
  const presets = new Set(live.flatMap((node) => presetOf(node) ?? []));
  if (presets.size === 0 || ownersOf(nodes).length === 0) return [];
  // Any node may become a primary, so a node that was started without the preset is judged too.
  const preset = presets.has('store') ? 'store' : 'cache';
  const replicas =
    promisedReplicas(nodes) ??
    Math.min(...ownersOf(nodes).map((one) => replicasOf(nodes, one).length));
  return [
    ...REQUIREMENTS.filter(
      (one) => one.preset === preset && replicas >= (one.replicasMin ?? 0),
    ).flatMap((one) => unmet(one, live)),
    ...withoutDurableWrites(preset, nodes),
  ];
}

/** Whether `--ignore-preset` hides a finding. While a cluster moves to a preset, the nodes that have it offer more databases. */
export function isAboutPreset(
  { code, nodes: ids }: Finding,
  nodes: readonly SurveyedNode[],
): boolean {
  if (code !== 'DATABASES_DIFFER') return code === 'PRESET_NOT_KEPT';
  const live = nodes.filter(isLive);
  const isMoving = live.every((node) => ids.includes(node.id) === (presetOf(node) === null));
  const fewest = Math.min(...live.map(({ report }) => report.databases ?? 1));
  const used = live.flatMap(({ report }) => [...databasesOf(report.info).keys()]);
  return isMoving && used.every((database) => database < fewest);
}

function unmet(
  { preset, directive, value, wrong, harm }: Requirement,
  live: readonly LiveNode[],
): Finding[] {
  return [...groupBy(live, ({ report }) => report.settings?.get(directive) ?? value)]
    .filter(([actual]) => (wrong === undefined ? actual !== value : actual === wrong))
    .map(([actual, nodes]) => ({
      code: 'PRESET_NOT_KEPT',
      severity: 'warning',
      nodes: nodes.map(({ id }) => id),
      message: `${directive} is ${actual} at ${listOf(nodes)}, so ${harm}. A ${preset} needs ${directive} ${value}.`,
      advice: ADVICE.presetOverridden,
    }));
}

function withoutDurableWrites(preset: string, nodes: readonly SurveyedNode[]): Finding[] {
  // The founding turns them on.
  if (newestRecord(nodes)?.version === 0) return [];
  const off = ownersOf(nodes).filter(
    (one) => isLive(one) && !isLoading(one) && !isDurable(one) && replicasOf(nodes, one).length > 0,
  );
  if (off.length === 0) return [];
  const harm = preset === 'store' ? 'lose acknowledged writes' : 'bring overwritten values back';
  return [
    {
      code: 'PRESET_NOT_KEPT',
      severity: 'warning',
      nodes: off.map(({ id }) => id),
      message: `Durable writes are off at ${listOf(off)}, so a failover of this ${preset} can ${harm}.`,
      advice: ADVICE.presetNotDurable,
    },
  ];
}
