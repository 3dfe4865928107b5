// What all nodes of a cluster that runs itself store: its id, and the shape that it should have.
//
// An operator's change raises `version`, and the steward's raises `step`. So the steward never overwrites what an operator has ordered.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { KEEPER_COUNT } from './durable-state.ts';
import { refuse } from './errors.ts';
import { callTo, type Step } from './steps.ts';
import { isLive, type SurveyedNode } from './survey.ts';

/** How many shards and replicas a cluster has. */
export interface Shape {
  readonly shards: number;
  /** Of each shard, without its primary. */
  readonly replicas: number;
}

/** The id and the wanted shape of a cluster. */
export interface ClusterRecord extends Shape {
  readonly id: string;
  /** 0 while the cluster is being founded. It serves no client then, so it can be given up. */
  readonly version: number;
  readonly step: number;
  /** The last version that has asked for more nodes. Nodes that were retired before it may return. */
  readonly grownAt: number;
  readonly isPaused: boolean;
  /** The number of shards has changed, and the slots are not even yet. */
  readonly needsBalance: boolean;
  /** Durable writes still have to be turned on. */
  readonly needsDurable: boolean;
  /** The nodes that still have to be retired, by {@link lastingNameOf}. */
  readonly leaving: readonly string[];
}

/** Of one shard. A larger number is taken for a typing error. */
export const REPLICAS_MAX = 100;

const RECORD =
  /^([0-9a-z]{40})\/(\d{1,15})\/(\d{1,15})\/(\d{1,15})\/(\d{1,5})\/(\d{1,3})\/(p?b?d?)\/([\w.:+-]*)$/;
const RECORD_LENGTH_MAX = 1 << 20;

/** The record with which a founding begins. */
export function newRecord(id: string, { shards, replicas }: Shape): ClusterRecord {
  return {
    ...{ id, version: 0, step: 0, grownAt: 0, shards, replicas },
    ...{ isPaused: false, needsBalance: false, needsDurable: false, leaving: [] },
  };
}

/** One word: `id/version/step/grownAt/shards/replicas/flags/leaving`. nodes.conf has it, so the format must stay readable. */
export function formatRecord(record: ClusterRecord): string {
  const { id, version, step, grownAt, shards, replicas, leaving } = record;
  const flags = [record.isPaused && 'p', record.needsBalance && 'b', record.needsDurable && 'd'];
  const letters = flags.filter(Boolean).join('');
  return [id, version, step, grownAt, shards, replicas, letters, leaving.join('+')].join('/');
}

/** Null if the text is no record. */
export function parseRecord(text: string): ClusterRecord | null {
  const match = text.length > RECORD_LENGTH_MAX ? null : RECORD.exec(text);
  if (match === null) return null;
  const [version, step, grownAt, shards, replicas] = match.slice(2, 7).map(Number);
  if (shapeProblem({ shards, replicas }, false) !== null) return null;
  const [flags, leaving] = match.slice(7);
  return {
    ...{ id: match[1], version, step, grownAt, shards, replicas },
    isPaused: flags.includes('p'),
    needsBalance: flags.includes('b'),
    needsDurable: flags.includes('d'),
    leaving: leaving === '' ? [] : leaving.split('+'),
  };
}

/** A total order of the records of one cluster, so that all nodes keep the same one of two concurrent changes. */
export function isNewer(a: ClusterRecord, b: ClusterRecord): boolean {
  const lead =
    a.version - b.version ||
    Number(a.isPaused) - Number(b.isPaused) ||
    a.shards - b.shards ||
    a.replicas - b.replicas ||
    a.step - b.step;
  return lead === 0 ? formatRecord(a) > formatRecord(b) : lead > 0;
}

export function nodeCountOf({ shards, replicas }: Shape): number {
  return shards * (replicas + 1);
}

/** Why no cluster can have this shape; null if one can. */
export function shapeProblem(shape: Shape, isDurable: boolean): string | null {
  const isWithin = (value: number, min: number, max: number): boolean =>
    Number.isInteger(value) && value >= min && value <= max;
  if (!isWithin(shape.shards, 1, SLOT_COUNT)) return `a cluster has 1 to ${SLOT_COUNT} shards`;
  if (!isWithin(shape.replicas, 0, REPLICAS_MAX))
    return `a shard has 0 to ${REPLICAS_MAX} replicas`;
  if (!isDurable || nodeCountOf(shape) >= KEEPER_COUNT) return null;
  return `durable writes need ${KEEPER_COUNT} nodes, and this shape has ${nodeCountOf(shape)}`;
}

/** The name that a node shares with its successor after a lost volume. Without a host name, only its id is certain. */
export function lastingNameOf(node: Pick<SurveyedNode, 'id' | 'hostname' | 'port'>): string {
  return node.hostname ? `${node.hostname}:${node.port}` : node.id;
}

/** Orders names as people do: `pod-9` precedes `pod-10`. */
export function compareNames(a: string, b: string): number {
  const [x, y] = [a, b].map((name) => name.replace(/\d+/g, (digits) => digits.padStart(12, '0')));
  return Number(x > y) - Number(x < y);
}

function recordAt({ report }: SurveyedNode): ClusterRecord | null {
  return parseRecord(report?.info.get('cluster_record') ?? '');
}

/** Null if no node has a record. */
export function newestRecord(nodes: readonly SurveyedNode[]): ClusterRecord | null {
  const records = nodes.flatMap((node) => recordAt(node) ?? []);
  return records.length === 0 ? null : records.reduce((a, b) => (isNewer(b, a) ? b : a));
}

/** The words of a CLUSTER AUTOMATION command. */
export function automationOrder(...words: string[]): string[] {
  return ['CLUSTER', 'AUTOMATION', ...words];
}

/** The step that gives `record` to the nodes with `--join` that have an older one. */
export function recording(
  text: string,
  record: ClusterRecord,
  nodes: readonly SurveyedNode[],
): Step[] {
  const command = automationOrder('SET', formatRecord(record));
  const calls = nodes.filter(isLive).flatMap((node) => {
    const own = recordAt(node);
    const isBehind = own === null ? node.report.info.has('join_state') : isNewer(record, own);
    return isBehind ? [callTo(node, command)] : [];
  });
  return calls.length === 0 ? [] : [{ kind: 'send', text, calls, repeatMs: 0 }];
}

export function hasSteward(nodes: readonly SurveyedNode[]): boolean {
  return newestRecord(nodes)?.isPaused === false;
}

/** For commands that the steward would undo. @throws AdminError */
export function requireNoSteward(nodes: readonly SurveyedNode[]): void {
  if (!hasSteward(nodes)) return;
  refuse(
    "the cluster keeps its number of shards by itself. Use 'scale', or 'automation pause' first",
  );
}
